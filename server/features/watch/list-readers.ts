/** Lists the readers of a namespace on all nodes, and compares each with the present value of an entry. */
import { keyError, namespaceError } from '../../../lib/contract/names.ts';
import { type Token, formatToken, parseToken } from '../../../lib/contract/token.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import type { ReaderList, ReaderRow, ReaderStates } from '../../../lib/contract/schemas/readers.ts';
import { relayJson } from '../../services/routing/node-call.ts';
import { encodePrincipal } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { entryHistory } from '../entries/entry-history.ts';
import type { Restarts } from '../../../lib/contract/schemas/restarts.ts';
import { getEntry } from '../entries/get-entry.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { toEntry } from '../../services/rows.ts';
import { type KnownSubscriber, type Subscribers, mergeSubscribers } from '../../services/streams/subscribers.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { Query, QueryResult } from '../../state/types.ts';
import { nameFilter } from '../../../lib/contract/name-order.ts';

/** Longest time that another node may take to respond. Nodes that take longer are named in the result. */
const RELAY_TIMEOUT_MS = 1_000;
const ROWS_MAX = 1_000;
/** Time that a reader has to confirm a revision. */
const STALLED_MS = 30_000;
/** Number of revisions among which that of a reader is looked up. */
const REVISIONS_MAX = 20;

export interface ReadersInput {
  /** Namespace whose readers are listed; null to get only the revision. */
  readonly namespace: string | null;
  readonly key: string | null;
  /** An earlier revision, to learn what has changed since. */
  readonly since?: string | undefined;
  /** Words that the names of the listed readers contain. */
  readonly search?: string | undefined;
  /** Sets of namespaces whose readers are only counted. */
  readonly totalsOf?: readonly (readonly string[])[] | undefined;
  /** Finds the instances that do not run the current values. */
  readonly restarts?: ((namespace: string) => Promise<Pick<Restarts, 'instances'>>) | undefined;
}

/** A reader as one node sends it to another. */
interface RelayedRow extends ReaderRow {
  readonly reports: NonNullable<ReaderRow['reports']>;
  readonly unaffected: boolean;
}

/** What another node contributes to a list. */
interface RelayedList extends Pick<ReaderList, 'revision' | 'changed'> {
  readonly readers: readonly RelayedRow[];
  readonly totals?: readonly {
    readonly names: readonly string[];
    /** Only for a set of one namespace. */
    readonly readers?: readonly RelayedRow[];
    readonly inherited: readonly { readonly source: string; readonly readers: readonly RelayedRow[] }[];
  }[];
}

export async function listReaders(services: Services, readers: Subscribers, call: Call, input: ReadersInput): Promise<ReaderList> {
  const { namespace, key } = input;
  checkInput(call, input);
  // A caller's request that is relayed always has a maximum wait, and `fetchFromNode` sends none.
  const isPeerRequest = call.relayed && call.consistency.maxWaitMs === null;
  const otherNodes = isPeerRequest ? [] : services.engine.members().filter(({ node }) => node !== services.engine.nodeId);
  const [restarts, entry, ...responses] = await Promise.all([
    namespace === null || isPeerRequest ? null : input.restarts?.(namespace),
    namespace === null || key === null || isPeerRequest ? null : getEntry(services, withRestricted(call, 'omit'), { namespace, key }),
    ...otherNodes.map(async ({ node }) => ({ node, list: await fetchFromNode(services, call, node, input) })),
  ]);
  const local = namespace === null ? [] : readers.followersOf(namespace, key);
  const remote = responses.flatMap(({ list }) => (list === null ? [] : list.readers.map(toSubscriber)));
  const current = entry === null ? null : toEntry(entry.group, entry.data);
  const version = current?.version ?? null;
  const all = mergeSubscribers([...local, ...remote]);
  const affected = all.filter(({ unaffected }) => !unaffected);
  const latest = current ?? (namespace === null || isPeerRequest ? null : await latestChange(services, call, namespace));
  // Of several conditions under one name, the first counts.
  const conditions = new Map(restarts?.instances.toReversed().map(({ name, condition, failure }) => [name, { condition, failure }]));
  const compared = latest === null ? all.map(toRelayedRow) : await compareReaders(services, call, latest, affected);
  const rows = compared.map((row): ReaderRow => ({ ...row, ...conditions.get(row.name) }));
  const totals = input.totalsOf && (await countSets(services, readers, call, input.totalsOf, isPeerRequest ? null : responses));
  const matches = nameFilter(input.search ?? '');
  const count = (state: ReaderRow['state']): number => rows.filter((row) => row.state === state).length;
  const order = (row: ReaderRow): number =>
    row.stalled || row.lockedOut === true || row.condition === 'fallback' || row.rejected !== undefined
      ? -1
      : ['behind', 'told', 'has'].indexOf(row.state ?? 'has');
  return {
    namespace,
    key,
    version,
    entryRevision: entry?.data.revision ?? null,
    stalled: rows.filter(({ stalled }) => stalled).length,
    counts: { has: count('has'), told: count('told'), behind: count('behind') },
    // The node that collects the parts truncates the whole list to its limit.
    readers: rows
      .filter(({ name }) => matches(name))
      .toSorted((a, b) => order(a) - order(b) || (a.name < b.name ? -1 : 1))
      .slice(0, isPeerRequest ? rows.length : ROWS_MAX),
    missing: responses.filter(({ list }) => list === null).map(({ node }) => node),
    revision: [readers.revision, ...responses.map(({ list }) => list?.revision ?? '')].join(),
    changed: input.since === undefined ? undefined : changedPaths(readers, call, input.since, responses),
    totals,
  };
}

/**
 * A reader that several nodes know counts once, so the nodes send each other names, and for a set of one namespace also rows.
 *
 * @param responses null if this node only contributes to the response of another one
 */
async function countSets(
  services: Services,
  readers: Subscribers,
  call: Call,
  sets: readonly (readonly string[])[],
  responses: readonly { readonly list: RelayedList | null }[] | null,
): Promise<ReaderList['totals']> {
  return Promise.all(
    sets.map(async (namespaces, at) => {
      const only = namespaces.length === 1 ? namespaces[0] : undefined;
      const local = namespaces.flatMap((namespace) => readers.followersOf(namespace));
      const parts = responses?.flatMap(({ list }) => list?.totals?.[at] ?? []) ?? [];
      const names = new Set([...local.map(({ name }) => name), ...parts.flatMap((part) => part.names)]);
      const sources = only === undefined ? [] : services.rules.sources(only);
      const localOf = (source: string): readonly KnownSubscriber[] =>
        names.size === 0 ? [] : readers.followersOf(source).filter(({ name }) => names.has(name));
      if (responses === null) {
        const inherited = sources.map((source) => ({ source, readers: localOf(source).map(toCountedRow) }));
        return { count: names.size, names: [...names], readers: only === undefined ? undefined : local.map(toCountedRow), inherited };
      }
      if (only === undefined) return { count: names.size };
      const own = mergeSubscribers([...local, ...parts.flatMap((part) => part.readers ?? []).map(toSubscriber)]);
      const remote = parts.flatMap((part) => part.inherited);
      const layers = sources.map((source): Layer => {
        const rows = remote.flatMap((one) => (one.source === source ? one.readers : []));
        return [source, mergeSubscribers([...localOf(source), ...rows.map(toSubscriber)])];
      });
      const states = await statesOf(services, call, [[only, own], ...layers]);
      return { count: names.size, states, sources: sources.length === 0 ? undefined : [...sources] };
    }),
  );
}

/** Of a reader's reports, only the first decides whether it has stalled. */
function toCountedRow(reader: KnownSubscriber): ReaderRow {
  return toRelayedRow({ ...reader, reports: reader.reports.slice(0, 1) });
}

type Layer = readonly [namespace: string, readers: readonly KnownSubscriber[]];

const WORST_FIRST = ['stuck', 'disconnected', 'behind', 'told', 'has'] as const;

/**
 * Counts each reader in its worst state among a namespace and its sources.
 *
 * @returns undefined if a group cannot serve the read. The other namespaces and the count do not depend on it
 */
async function statesOf(services: Services, call: Call, layers: readonly Layer[]): Promise<ReaderStates | undefined> {
  const worst = new Map<string, keyof ReaderStates>();
  try {
    for (const [at, [namespace, all]] of layers.entries()) {
      // The readers of a consumer may be unable to read its sources.
      const scope = at === 0 ? call.principal.scope : null;
      const rows = all.length === 0 ? [] : await compareReaders(services, call, await latestChange(services, call, namespace, scope), all);
      for (const { name, stalled, lockedOut, rejected, connected, state } of rows) {
        const found = stalled || lockedOut === true || rejected !== undefined ? 'stuck' : connected ? (state ?? 'behind') : 'disconnected';
        if (WORST_FIRST.indexOf(found) <= WORST_FIRST.indexOf(worst.get(name) ?? 'has')) worst.set(name, found);
      }
    }
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
  const states = { stuck: 0, disconnected: 0, behind: 0, told: 0, has: 0 };
  for (const state of worst.values()) states[state] += 1;
  return states;
}

/** Merges what has changed on each node; undefined if one does not know, or if other nodes respond than before. */
function changedPaths(
  readers: Subscribers,
  call: Call,
  since: string,
  responses: readonly { readonly list: RelayedList | null }[],
): string[] | undefined {
  const earlier = since.split(',');
  const remote = responses.map(({ list }, at) => (list === null && earlier[at + 1] === '' ? [] : list?.changed));
  const parts = [readers.changes.since(earlier, call.principal.scope), ...remote];
  return parts.every((part) => part !== undefined) ? [...new Set(parts.flat())] : undefined;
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

async function fetchFromNode(
  services: Services,
  call: Call,
  node: string,
  { namespace, key, since, totalsOf }: ReadersInput,
): Promise<RelayedList | null> {
  const query = new URLSearchParams({ ...(namespace === null ? {} : { namespace }), ...(key === null ? {} : { key }) });
  if (since !== undefined) query.set('since', since);
  if (totalsOf !== undefined) query.set('totalsOf', totalsOf.map((set) => set.join(' ')).join());
  const url = `/api/v1/readers?${query.toString()}`;
  const headers = { accept: 'application/json', 'x-request-id': call.requestId };
  const request = { method: 'GET', url, headers, body: null, principal: encodePrincipal(call.principal) };
  return relayJson(services.engine, node, request, { timeoutMs: RELAY_TIMEOUT_MS, signal: call.disconnectSignal() });
}

function toSubscriber({ name, told, has, reports, reportedAt, connected, unaffected, lockedOut, rejected }: RelayedRow): KnownSubscriber {
  return {
    name,
    told: told === null ? [] : parseToken(told),
    has: has === null ? [] : parseToken(has),
    reports: reports.map(({ version, at }) => ({ state: parseToken(version), atMs: Date.parse(at) })),
    reportedAtMs: reportedAt === null ? null : Date.parse(reportedAt),
    connected,
    unaffected,
    lockedOut,
    rejected,
  };
}

function toRow({ name, told, has, reportedAtMs, connected, lockedOut, rejected }: KnownSubscriber): ReaderRow {
  return {
    name,
    state: null,
    told: told.length === 0 ? null : formatToken(told),
    has: has.length === 0 ? null : formatToken(has),
    revision: null,
    since: null,
    reportedAt: timeOrNull(reportedAtMs),
    connected,
    stalled: false,
    lockedOut: lockedOut === true || undefined,
    rejected,
  };
}

function toRelayedRow(reader: KnownSubscriber): RelayedRow {
  const reports = reader.reports.map(({ state, atMs }) => ({ version: formatToken(state), at: new Date(atMs).toISOString() }));
  return { ...toRow(reader), reports, unaffected: reader.unaffected };
}

/** What readers are compared with: an entry, or the latest change of any entry in a namespace. */
type LatestChange = Pick<Entry, 'namespace' | 'version' | 'updatedAt'> & Partial<Pick<Entry, 'key' | 'revision'>>;

/** The first page that has events. Without the search index, empty pages can come before it. */
async function firstEvents(
  services: Services,
  call: Call,
  query: Query<'audit'> & { readonly namespace: string },
): Promise<QueryResult<'audit'>> {
  const { data } = await services.reads.scan<'audit'>(query.namespace, query, call);
  return data.rows.length > 0 || data.next === null ? data : firstEvents(services, call, { ...query, before: data.next });
}

async function latestChange(services: Services, call: Call, namespace: string, scope = call.principal.scope): Promise<LatestChange> {
  const unfiltered = { key: null, actor: null, action: null, search: null, fromMs: null, toMs: null, before: null, asOf: null };
  const query = { type: 'audit', scope, namespace, subtree: false, rowsMax: REVISIONS_MAX, ...unfiltered } as const;
  const { rows, more } = await firstEvents(services, call, query);
  const actions = ['config.created', 'config.updated', 'config.deleted', 'config.restored'];
  let event = rows.find(({ action }) => actions.includes(action));
  // Other events, such as reads of restricted values, can fill the page.
  if (event === undefined && more) {
    const reads = await Promise.all(actions.map(async (action) => firstEvents(services, call, { ...query, action, rowsMax: 1 })));
    [event] = reads.flatMap((page) => page.rows).toSorted((a, b) => b.index - a.index);
  }
  // If the audit of the group has no such change, every confirmed version is current.
  return { namespace, version: event?.version ?? '0:0', updatedAt: event?.time ?? new Date(0).toISOString() };
}

/** Finds the state of each reader, and the revision of the entry that it runs. */
async function compareReaders(
  services: Services,
  call: Call,
  entry: LatestChange,
  readers: readonly KnownSubscriber[],
): Promise<readonly ReaderRow[]> {
  const { namespace, key } = entry;
  // After a move, a position in the new group includes all that the namespace had in the old one.
  const reaches = (token: Token, group: string, index: number): boolean =>
    token.some((element) => element.group === group && element.index >= index) ||
    services.map.movesOutOf(group, namespace).some((move) => index <= move.fromFinalIndex && reaches(token, move.to, move.toStartIndex));
  const covers = (token: Token, { version }: Pick<Entry, 'version'>): boolean =>
    token.length > 0 && parseToken(version).every(({ group, index }) => index === 0n || reaches(token, group, Number(index)));
  const olderRevisions =
    key !== undefined && readers.some(({ has }) => has.length > 0 && !covers(has, entry))
      ? (await entryHistory(services, withRestricted(call, 'omit'), { namespace, key, limit: REVISIONS_MAX, cursor: null })).data.items
      : [];
  const isRejected = ({ rejected }: KnownSubscriber): boolean =>
    rejected !== undefined && covers(parseToken(entry.version), { version: rejected.first });
  const wallMs = services.sources.wallMs();
  return readers.map((reader): ReaderRow => {
    const { has, told, reports } = reader;
    const state = covers(has, entry) ? 'has' : covers(told, entry) ? 'told' : 'behind';
    const running = state === 'has' ? entry : olderRevisions.find((revision) => covers(has, revision));
    const first = has.length === 0 ? undefined : reports.find((report) => covers(report.state, running ?? { version: formatToken(has) }));
    const dueMs = Math.max(Date.parse(entry.updatedAt), reports[0]?.atMs ?? Infinity) + STALLED_MS;
    const stalled = state !== 'has' && wallMs > dueMs;
    // A rejection does not concern a key that the reader had before.
    const rejected = key !== undefined && state === 'has' && !isRejected(reader) ? undefined : reader.rejected;
    return { ...toRow(reader), state, revision: running?.revision ?? null, since: timeOrNull(first?.atMs ?? null), stalled, rejected };
  });
}

function timeOrNull(ms: number | null): string | null {
  return ms === null ? null : new Date(ms).toISOString();
}
