/**
 * Follows the values of a reverted change that its own edits and rollbacks do not reach. A later commit may have superseded its request
 * and proposed them again, a canary may have rejected them, or a write may have replaced them. Their keys are stopped all the same.
 */
import type { StoppedValue } from '../../../lib/contract/schemas/stops.ts';
import type { UndoRequest, UndoStop } from '../../../lib/contract/schemas/undo.ts';
import { compareValues } from '../../../lib/contract/compare-values.ts';
import { isFailure, isOrdinary } from '../../../lib/contract/stops.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { cliCommand, sentence } from '../../../lib/contract/sentence.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { QueryResult, RequestChangeRow } from '../../state/types.ts';
import { stopsOfKeys } from '../stops/read.ts';
import { requestsToEnd } from '../stops/record.ts';
import { NOW, isAfter } from './past.ts';
import { type Planner, type Step, entryId, isKeepRequested, isKeyWanted, may } from './planner.ts';
import { type ChangeEvent, type RevertTarget, type Reverted, eventsOfWrite, isInScope, writesEntries } from './revert-goals.ts';
import { isSame } from './steps.ts';

const NAMED_MAX = 5;

type Request = NonNullable<QueryResult<'changeRequest'>>;
type Named = { readonly namespace: string; readonly value: StoppedValue };

export interface Unpublished {
  /** The writes by which later runs of `apply` have published values of the change. */
  readonly events: readonly ChangeEvent[];
  readonly values: readonly Named[];
}

async function readRequest(
  { services, past }: Planner,
  namespace: string,
  number: number,
  detail: 'head' | 'changes',
): Promise<Request | null> {
  const { call } = await past.layer(namespace);
  return (await services.reads.read(namespace, { type: 'changeRequest', namespace, number, detail }, withRestricted(call, 'compare'))).data;
}

/** The version at which an entry became as a request had proposed it: null if it is different, and empty if it was so before. */
async function versionWith({ past }: Planner, namespace: string, change: RequestChangeRow): Promise<string | null> {
  const [head] = await past.history(namespace, change.key, NOW);
  const row = head === undefined ? null : await past.revision(namespace, change.key, head.revision);
  if (row === null) return change.op === 'delete' ? '' : null;
  if (compareValues(change, { ...row, op: row.deleted ? 'delete' : 'put' }) !== 'equal') return null;
  return row.revision === change.revision ? '' : formatVersion(row.group, row.position);
}

/** The events of a write, if it is the publication of a later run of `apply`. */
async function eventsOfSuccessor(planner: Planner, { namespace, number }: Request, version: string): Promise<readonly ChangeEvent[]> {
  const events = await eventsOfWrite(planner, { namespace, version }, 0);
  const later = events.find(writesEntries)?.request ?? 0;
  const isSuccessor = later > number && (await readRequest(planner, namespace, later, 'head'))?.origin === 'apply';
  return isSuccessor ? events.filter(writesEntries).map((event) => ({ ...event, namespace })) : [];
}

/** @param ending what the plan does to open requests */
export async function findUnpublished(
  planner: Planner,
  target: RevertTarget,
  { requests, events: own }: Reverted,
  ending: readonly UndoRequest[],
): Promise<Unpublished> {
  const found = { events: [] as ChangeEvent[], values: [] as Named[] };
  const written = new Set(own.filter(writesEntries).map(({ namespace, key }) => entryId({ namespace, key: key ?? '' })));
  // The end of a rollout stops all its keys by itself. If the user has left out some keys, the stop has to end it instead.
  const isPartial = planner.keys !== undefined || planner.keep.some(({ key }) => key !== undefined);
  const rollouts = isPartial ? [] : ending.filter((one) => one.rollout !== null || one.waiting === true);
  const seen = new Set(rollouts.map(({ namespace, number }) => `${namespace} ${number}`));
  for (const { namespace, number } of requests) {
    if (seen.has(`${namespace} ${number}`) || !isInScope(target, namespace) || !may(planner, 'write', namespace)) continue;
    seen.add(`${namespace} ${number}`);
    const request = await readRequest(planner, namespace, number, 'changes');
    if (request === null || request.state === 'published' || request.isPrivate || request.isUndo === true) continue;
    const keysByVersion = new Map<string, Set<string>>();
    for (const change of request.changes) {
      const { op, key } = change;
      const isLeft = !isKeyWanted(planner, key) || isKeepRequested(planner, { namespace, key }) || written.has(entryId({ namespace, key }));
      if (op === 'describe' || change.purged === true || isLeft) continue;
      const version = await versionWith(planner, namespace, change);
      if (version === null) found.values.push({ namespace, value: { key, request: number } });
      else if (version !== '') keysByVersion.set(version, (keysByVersion.get(version) ?? new Set<string>()).add(key));
    }
    for (const [version, keys] of keysByVersion) {
      const events = request.superseded === true ? await eventsOfSuccessor(planner, request, version) : [];
      found.events.push(...events.filter(({ key }) => keys.has(key ?? '')));
      const names = joinTruncated([...keys], NAMED_MAX);
      if (events.length === 0)
        planner.notes.add(
          sentence`another write has published ${names} as ${namespace} #${number} proposed: ${cliCommand(`revert ${namespace} ${version}`)} undoes it`,
        );
    }
  }
  return found;
}

/** The revisions of the change that later writes have replaced. */
async function replacedValues(planner: Planner, steps: readonly Step[]): Promise<readonly Named[]> {
  const { past } = planner;
  const values: Named[] = [];
  for (const { namespace, key, state, revision: goal, written, writtenAt, before } of steps) {
    if (state === 'ready' || goal === undefined || written === undefined || writtenAt === undefined) continue;
    if (!may(planner, 'write', namespace) || written === (before?.revision ?? 0)) continue;
    const value = await past.value(namespace, key, written);
    const revision = (await past.history(namespace, key, writtenAt)).find((one) => !isAfter(one, writtenAt))?.revision;
    if (revision !== undefined && typeof value !== 'string' && !isSame(before, value)) values.push({ namespace, value: { key, revision } });
  }
  return values;
}

/** Leaves out what a user has stopped already, so that a second run finds nothing to do. */
export async function planStops(planner: Planner, { values }: Unpublished, steps: readonly Step[]): Promise<UndoStop[]> {
  const { services, past } = planner;
  const stops: UndoStop[] = [];
  for (const [namespace, some] of groupBy([...values, ...(await replacedValues(planner, steps))], (one) => one.namespace)) {
    const { call } = await past.layer(namespace);
    const keys = some.map(({ value }) => value.key);
    const known = new Set<string>();
    for (const { key, number, cause } of (await stopsOfKeys(services, call, namespace, keys)).data)
      // `--overwrite` lifts the stop of an ordinary write, so that does not replace one of an undo.
      if (!isFailure(cause) && !isOrdinary({ cause, request: number || undefined })) known.add(`${number} ${key}`);
    const missing = some.map(({ value }) => value).filter((value) => !known.has(`${'request' in value ? value.request : 0} ${value.key}`));
    if (missing.length === 0) continue;
    const own = new Set(missing.flatMap((value) => ('request' in value ? value.request : [])));
    const ends = (await requestsToEnd(services, call, namespace, missing)).flatMap(({ number }) => (own.has(number) ? [] : number));
    const names = joinTruncated([...new Set(missing.map(({ key }) => key))], NAMED_MAX);
    const others = ends.length === 0 ? '' : `, and ends ${ends.map((number) => `#${number}`).join(', ')}, which would change it`;
    stops.push({ namespace, values: missing, ends, detail: `Stops ${names} in ${namespace} for pipelines${others}` });
  }
  return stops;
}
