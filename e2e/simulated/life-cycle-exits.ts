/** Checks what a writing command has reported against the model of stops. */
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { PIPELINE, SOURCE, isTrueExit, nameOf } from './life-cycle-rules.ts';
import {
  type Moment,
  type StopModel,
  type Value,
  contradicts,
  isPublished,
  isSame,
  stopsOf,
  textOf,
  valuesOf,
} from './life-cycle-stops.ts';

export const WAIT_S = 30;
/** A command has made its plan and opened its requests by then, also if it has met a node that had just restarted. */
const PLANNING_MS = 3000;
const KEY_QUEUED = /change request (\d+) (?:is rolling out|waits to roll out) another change of (\S+):.*? rollback (\S+) /g;

export interface Write {
  readonly user: string;
  readonly line: string;
  /** What its files or arguments contain. */
  readonly values: readonly Value[];
  readonly startedMs: number;
  readonly endedMs: number;
  readonly code: number | null;
  readonly err: string;
  /** The names of the requests that it has printed. */
  readonly requests: readonly string[];
  /** The namespaces that it has left alone. */
  readonly skipped: readonly string[];
}

const isEmergency = ({ line }: Write): boolean => line.includes('--emergency');
const isWaiting = ({ line }: Write): boolean => line.includes('--wait');

function seenBy({ startedMs, endedMs }: Write, model: StopModel): readonly Moment[] {
  return model.between(startedMs, Math.min(endedMs, startedMs + PLANNING_MS));
}

/** The causes of the users' stops that a pipeline's run has met for certain. */
export function causesMet(write: Write, model: StopModel): readonly string[] {
  const seen = seenBy(write, model);
  const stopped = write.user === PIPELINE ? write.values.filter((value) => seen.every((one) => stopsOf(one, value).length > 0)) : [];
  return [...new Set(stopped.flatMap((value) => stopsOf(seen[0]!, value).map(({ cause }) => cause)))];
}

/** `key-queued` has to name a queued request with another value of the key. A pipeline supersedes its earlier ones instead. */
function* queueFaults(write: Write, model: StopModel): Generator<string> {
  for (const [, number, key, namespace] of write.err.matchAll(KEY_QUEUED)) {
    const isRival = (rival: ChangeRequest): boolean =>
      nameOf(rival) === `${namespace} #${number}` &&
      (write.user !== PIPELINE || rival.author.name !== PIPELINE || Date.parse(rival.createdAt) >= write.startedMs) &&
      valuesOf(rival).some((theirs) => theirs.key === key && write.values.some((ours) => contradicts(theirs, ours)));
    if (isEmergency(write) || !seenBy(write, model).some(({ underWay }) => [...underWay.keys()].some(isRival)))
      yield `${namespace} #${number} was not in its way`;
  }
}

/** If a commit changes a key of the source, a consumer's new entry for that key comes first, and the deletion of one last. */
function orderOf(moment: Moment, values: readonly Value[]): readonly [first: string, second: string] | readonly [] {
  const changes = values.filter((one) => !isPublished(moment, one));
  const own = changes.find(
    ({ namespace, key }) => namespace !== SOURCE && changes.some((one) => one.namespace === SOURCE && one.key === key),
  );
  if (own?.value === null) return [SOURCE, own.namespace];
  return own !== undefined && isPublished(moment, { ...own, value: null }) ? [own.namespace, SOURCE] : [];
}

/** A pipeline leaves alone exactly the namespaces with a stopped key and their dependents, and then fails. */
function* skipFaults(write: Write, model: StopModel, own: readonly ChangeRequest[]): Generator<string> {
  const { user, values, skipped, code, startedMs } = write;
  const seen = seenBy(write, model);
  const isStoppedIn = (moment: Moment, value: Value): boolean => user === PIPELINE && stopsOf(moment, value, isEmergency(write)).length > 0;
  const mayBeStopped = values.filter((value) => seen.some((one) => isStoppedIn(one, value)));
  const stopped = values.filter((value) => seen.every((one) => isStoppedIn(one, value)));
  for (const value of stopped) if (!skipped.includes(value.namespace)) yield `it has not heeded the stop of ${textOf(value)}`;
  const orders = seen.map((one) => orderOf(one, values));
  const [first, second] = orders[0] ?? [];
  if (first !== undefined && orders.every(([one]) => one === first) && skipped.includes(first) && !skipped.includes(second!))
    yield `it has changed ${second} without ${first}`;
  for (const namespace of skipped) {
    const causes = [namespace, ...orders.flatMap(([earlier, later]) => (later === namespace ? earlier : []))];
    if (!mayBeStopped.some((one) => causes.includes(one.namespace))) yield `nothing of it is stopped in ${namespace}`;
    if (own.some((one) => one.namespace === namespace && Date.parse(one.createdAt) >= startedMs)) yield `it has changed ${namespace}`;
  }
  if (skipped.length > 0 && code !== 7) yield 'it has skipped a commit';
}

function* exitFaults(write: Write, model: StopModel, own: readonly ChangeRequest[]): Generator<string> {
  const { user, values, code, err, skipped, startedMs, endedMs } = write;
  if (own.some(({ author }) => author.name !== user)) yield "it has printed another user's request";
  if (code === 0 && (isWaiting(write) || isEmergency(write))) {
    const during = model.between(startedMs, endedMs);
    for (const value of values) if (!during.some((one) => isPublished(one, value))) yield `${textOf(value)} was not published`;
  }
  if (code === 0 && !isWaiting(write)) {
    const isLeft = (value: Value): boolean =>
      !own.some((request) => valuesOf(request).some((one) => isSame(one, value))) &&
      !seenBy(write, model).some((one) => isPublished(one, value));
    for (const value of values.filter(isLeft)) yield `${textOf(value)} is neither published nor proposed`;
    return;
  }
  if (code === 7 && skipped.length > 0) return;
  // The server has refused a failed request, or one whose key was stopped after the plan.
  const isRefused = (moment: Moment): boolean => values.some((value) => stopsOf(moment, value, true).length > 0);
  if (code === 7 && err.includes('was left alone') && model.between(startedMs, endedMs).some(isRefused)) return;
  if (code === 4 && (err.includes('no-instances') || err.search(KEY_QUEUED) >= 0)) return;
  if (!isWaiting(write) || !isTrueExit(code, own, startedMs, endedMs, startedMs + WAIT_S * 1000)) yield 'that is untrue of its requests';
}

export function writeViolations(write: Write, model: StopModel, requests: readonly ChangeRequest[]): string[] {
  const own = requests.filter((one) => write.requests.includes(nameOf(one)));
  const subject = `${write.line} at ${new Date(write.startedMs).toISOString()} exits with ${write.code}`;
  const faults = [...queueFaults(write, model), ...skipFaults(write, model, own), ...exitFaults(write, model, own)];
  return faults.map((fault) => `${subject}, but ${fault}: ${write.err}`);
}

/** A stop ends without a user only during a run whose files have the published value. */
export function agreementViolations(writes: readonly Write[], { agreements }: StopModel): string[] {
  const isOf = (agreement: StopModel['agreements'][number], { user, values, startedMs, endedMs }: Write): boolean =>
    user === PIPELINE && startedMs <= agreement.timeMs && agreement.timeMs <= endedMs && values.some((one) => isSame(one, agreement));
  return agreements.flatMap((one) => (writes.some((write) => isOf(one, write)) ? [] : `no files had ${textOf(one)}, whose stop has ended`));
}
