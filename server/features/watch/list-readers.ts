/** Lists and counts the readers of namespaces on all nodes. */
import { CLIENT_STATUSES } from '../../../lib/contract/client-status.ts';
import { nameFilter } from '../../../lib/contract/name-order.ts';
import { keyError, namespaceError } from '../../../lib/contract/names.ts';
import type { ReaderList, ReaderRow } from '../../../lib/contract/schemas/readers.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { toEntry } from '../../services/rows.ts';
import { type KnownSubscriber, type Subscribers, mergeSubscribers } from '../../services/streams/subscribers.ts';
import { getEntry } from '../entries/get-entry.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';
import { type Layers, countStatuses, describeClients, gatherTroubles, instanceCount } from './client-status.ts';
import {
  type ReadersSelection,
  type RelayedLayers,
  type NodeResponse,
  fetchFromOthers,
  toCountedRow,
  toRelayedRow,
  toSubscriber,
} from './relayed-readers.ts';

const ROWS_MAX = 1_000;

type Revision = Pick<ReaderList, 'revision' | 'changed'>;

export interface ReadersInput extends ReadersSelection {
  /** Words that the names of the listed readers contain. */
  readonly search?: string | undefined;
}

export async function listReaders(services: RolloutServices, readers: Subscribers, call: Call, input: ReadersInput): Promise<ReaderList> {
  const { namespace, key, totalsOf } = input;
  checkInput(call, input);
  const layersOf = (name: string, ofKey: string | null, parts: readonly RelayedLayers[]): Layers =>
    mergeLayers(readers, name, ofKey, ofKey === null ? services.rules.sources(name) : [], parts);
  const namesOf = (set: readonly string[]): readonly string[] => set.flatMap((one) => readers.followersOf(one)).map(({ name }) => name);
  const empty = { namespace, key, version: null, entryRevision: null, stalled: 0, counts: { has: 0, told: 0, behind: 0 }, statuses: {} };
  // A caller's request that is relayed always has a maximum wait, and `fetchFromOthers` sends none.
  if (call.relayed && call.consistency.maxWaitMs === null)
    return {
      ...empty,
      ...(namespace === null ? { readers: [] } : toRelayedLayers(layersOf(namespace, key, []), toRelayedRow)),
      missing: [],
      ...revisionOf(readers, call, input.since, []),
      totals: totalsOf?.map((set) => {
        const [only, names] = [onlyOf(set), [...new Set(namesOf(set))]];
        return {
          count: names.length,
          names,
          ...(only === undefined ? { inherited: [] } : toRelayedLayers(layersOf(only, null, []), toCountedRow)),
        };
      }),
    };

  const [troubles, entry, responses] = await Promise.all([
    gatherTroubles(services, [namespace ?? [], ...(totalsOf ?? []).map((set) => onlyOf(set) ?? [])].flat()),
    namespace === null || key === null ? null : getEntry(services, withRestricted(call, 'omit'), { namespace, key }),
    fetchFromOthers(services, call, input),
  ]);
  const lists = responses.flatMap(({ list }) => list ?? []);
  // Read with the readers, so that a change during the comparison gives another revision.
  const revision = revisionOf(readers, call, input.since, responses);
  const current = entry === null ? null : toEntry(entry.group, entry.data);
  const clients = namespace === null ? null : await describeClients(services, call, layersOf(namespace, key, lists), troubles, current);
  const countSet = async (set: readonly string[], at: number): Promise<NonNullable<ReaderList['totals']>[number]> => {
    const [only, parts] = [onlyOf(set), lists.flatMap((list) => list.totals?.[at] ?? [])];
    // A reader that several nodes know counts once.
    const { size } = new Set([...namesOf(set), ...parts.flatMap(({ names }) => names)]);
    if (only === undefined) return { count: size };
    const layers = layersOf(only, null, parts);
    const count = layers.readers.reduce((sum, reader) => sum + instanceCount(reader) - 1, size);
    try {
      const { rows, states, rollouts, sources } = await describeClients(services, call, layers, troubles, null);
      return { count, states, statuses: states && countStatuses(rows), rollouts, sources };
    } catch (error) {
      // The other namespaces and the count do not depend on this one's group.
      if (error instanceof ServiceError) return { count };
      throw error;
    }
  };
  const rows = clients?.rows ?? [];
  const matches = nameFilter(input.search ?? '');
  const count = (state: ReaderRow['state']): number => rows.filter((row) => row.state === state).length;
  const order = ({ status }: ReaderRow): number => CLIENT_STATUSES.indexOf(status);
  return {
    ...empty,
    version: current?.version ?? null,
    entryRevision: entry?.data.revision ?? null,
    stalled: rows.filter(({ stalled }) => stalled).length,
    counts: { has: count('has'), told: count('told'), behind: count('behind') },
    statuses: countStatuses(rows),
    sources: clients?.sources,
    rollouts: clients?.rollouts,
    readers: rows
      .filter(({ name }) => matches(name))
      .toSorted((a, b) => order(a) - order(b) || (a.name < b.name ? -1 : 1))
      .slice(0, ROWS_MAX),
    missing: responses.filter(({ node, list }) => list === null || troubles.missing.includes(node)).map(({ node }) => node),
    ...revision,
    totals: totalsOf && (await Promise.all(totalsOf.map(countSet))),
  };
}

/** Whether any list has changed since an earlier revision, and which. */
export async function readersRevision(services: Services, readers: Subscribers, call: Call, since: string): Promise<Revision> {
  requireRight(call.principal, 'read');
  return revisionOf(readers, call, since, await fetchFromOthers(services, call, { namespace: null, key: null, since }));
}

function onlyOf(set: readonly string[]): string | undefined {
  return set.length === 1 ? set[0] : undefined;
}

/** Joins the readers of this node with those of others. */
function mergeLayers(
  readers: Subscribers,
  namespace: string,
  key: string | null,
  sources: readonly string[],
  parts: readonly RelayedLayers[],
): Layers {
  const own = mergeSubscribers([...readers.followersOf(namespace, key), ...parts.flatMap((part) => part.readers ?? []).map(toSubscriber)]);
  const names = new Set(own.map(({ name }) => name));
  const inherited = sources.map((source) => {
    const local = names.size === 0 ? [] : readers.followersOf(source).filter(({ name }) => names.has(name));
    const remote = parts.flatMap((part) => part.inherited?.find((one) => one.source === source)?.readers ?? []);
    return { source, readers: mergeSubscribers([...local, ...remote.map(toSubscriber)]) };
  });
  return { namespace, readers: own, inherited };
}

function toRelayedLayers(layers: Layers, encode: (reader: KnownSubscriber) => ReaderRow): Pick<ReaderList, 'readers' | 'inherited'> {
  return {
    readers: layers.readers.map(encode),
    inherited: layers.inherited.map(({ source, readers }) => ({ source, readers: readers.map(toCountedRow) })),
  };
}

/** `changed` is undefined if one node does not know it, or if other nodes respond than before. */
function revisionOf(readers: Subscribers, call: Call, since: string | undefined, responses: readonly NodeResponse[]): Revision {
  const revision = [readers.revision, ...responses.map(({ list }) => list?.revision ?? '')].join();
  if (since === undefined) return { revision };
  const earlier = since.split(',');
  const remote = responses.map(({ list }, at) => (list === null && earlier[at + 1] === '' ? [] : list?.changed));
  const parts = [readers.changes.since(earlier, call.principal.scope), ...remote];
  return { revision, changed: parts.every((part) => part !== undefined) ? [...new Set(parts.flat())] : undefined };
}

function checkInput(call: Call, { namespace, key, totalsOf = [] }: ReadersInput): void {
  for (const counted of totalsOf.flat()) requireNamespace(call.principal, 'read', counted);
  if (namespace === null) requireRight(call.principal, 'read');
  else checkNames(call, namespace, key);
}

function checkNames(call: Call, namespace: string, key: string | null): void {
  const errors = [
    { parameter: 'namespace', detail: namespaceError(namespace) },
    { parameter: 'key', detail: key === null ? null : keyError(key) },
  ].flatMap(({ parameter, detail }) => (detail === null ? [] : [{ parameter, detail }]));
  if (errors[0] !== undefined) throw new ServiceError('invalid-name', errors[0].detail, { errors });
  requireNamespace(call.principal, 'read', namespace);
}
