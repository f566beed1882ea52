/** Finds the running and waiting rollouts of a timeline, however much has happened since they began. */
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { fanOut } from '../../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../../services/lists/needed-groups.ts';
import { withRestricted } from '../../../services/reveal-permission.ts';
import type { RequestRow } from '../../../state/types.ts';
import { automaticRequests, scanRequests, sortKeyOf } from '../../change-requests/read.ts';
import { waitText } from '../../change-requests/waits.ts';
import { EventReader, type EventRow } from './events.ts';
import { CONCURRENCY, describeRollouts, isEditor, proposedKeys } from './rollouts.ts';
import { NOW, type Subject, mayRead } from './subject.ts';
import { type Write, newestFirst, writesOf } from './writes.ts';

const PAGE_ROWS = 200;
/** Number of pinned changes that fit into a cursor. Any further running rollouts stand at the time of their start. */
const PINS_MAX = 100;

async function eventsAt(subject: Subject, namespace: string, action: EventRow['action'], fromMs: number): Promise<readonly EventRow[]> {
  const range = { namespace, subtree: false, fromMs, end: NOW };
  return new EventReader(subject, [range], { action, toMs: fromMs + 1 }, NOW, PINS_MAX).next();
}

async function readRunning(subject: Subject, namespace: string): Promise<readonly Write[]> {
  const query = { type: 'changeRequests', namespace, scope: null, among: 'active', before: null, rowsMax: 1000 } as const;
  const { rows } = (await subject.services.reads.scan(namespace, query, subject.call)).data;
  const startedMs = rows.find(({ rollout }) => isActive(rollout?.state))?.rollout?.startedMs;
  if (startedMs === undefined) return [];
  const starts = await eventsAt(subject, namespace, 'rollout.started', startedMs);
  return describeRollouts(subject, writesOf(subject, starts.slice(0, 1)));
}

/** A waiting rollout stands as the event that began its wait. Its author is the user who has scheduled it, as for a start. */
async function readWaiting(subject: Subject, { namespace, number }: RequestRow): Promise<readonly Write[]> {
  const { services, call, isOwn } = subject;
  const query = { type: 'changeRequest', namespace, number, detail: 'changes' } as const;
  const { data: request } = await services.reads.read(namespace, query, withRestricted(call, 'omit'));
  if (request?.waiting === undefined || request.whenApproved === null) return [];
  const { waiting, whenApproved, change, iteration, title } = request;
  const event = (await eventsAt(subject, namespace, 'rollout.waiting', waiting.sinceMs)).findLast((one) => one.request === number);
  if (event === undefined) return [];
  const part: TimelinePart = {
    kind: 'rollout',
    namespace,
    version: event.version,
    time: event.time,
    inherited: !isOwn(namespace),
    consumers: [],
    keys: proposedKeys(request.changes),
    links: null,
    request: { number, rollout: true, emergency: false },
    rollout: { state: 'waiting', id: null, iteration, reason: '', waitsFor: waitText(call.principal, namespace, waiting) },
  };
  const message = isEditor(subject, namespace) ? title : '';
  return [{ event: { ...event, change, actor: whenApproved.name }, part, message, altered: new Set() }];
}

async function waitingRequests(
  { services, call }: Subject,
  among: GroupsOfNamespaces,
  isCovered: (namespace: string) => boolean,
): Promise<readonly RequestRow[]> {
  const waiting: RequestRow[] = [];
  let last: RequestRow | undefined;
  do {
    const page = await scanRequests(services, call, automaticRequests(last === undefined ? null : sortKeyOf(last), PAGE_ROWS), among);
    waiting.push(...page.rows.filter((row) => row.waiting !== undefined && isCovered(row.namespace)));
    last = page.more ? page.rows.at(-1) : undefined;
  } while (last !== undefined && waiting.length < PINS_MAX);
  return waiting;
}

/** Newest first. If there are too many, waiting ones are left out first. */
export async function readUnfinished(subject: Subject): Promise<readonly Write[]> {
  const { services, call, ranges, include, isOwn } = subject;
  const names = ranges.filter(({ end }) => end === NOW).map(({ namespace }) => namespace);
  const prefixes = ranges.filter(({ subtree }) => subtree).map(({ namespace }) => `${namespace}/`);
  const among = new GroupsOfNamespaces(services.map, names, prefixes);
  const isCovered = (namespace: string): boolean => isOwn(namespace) || (names.includes(namespace) && mayRead(call, namespace));
  const reads = include.includes('rollouts')
    ? await fanOut(services, call, () => ({ type: 'activeRollouts' }) as const, { settled: false, among })
    : [];
  const rolling = [...new Set(reads.flatMap(({ data }) => data.map(({ namespace }) => namespace)))].filter(isCovered);
  const running = (await mapConcurrently(rolling, CONCURRENCY, async (namespace) => readRunning(subject, namespace))).flat();
  const requests = include.includes('waiting') ? await waitingRequests(subject, among, isCovered) : [];
  const waiting = await mapConcurrently(requests.slice(0, PINS_MAX), CONCURRENCY, async (row) => readWaiting(subject, row));
  return [...running.toSorted(newestFirst), ...waiting.flat()].slice(0, PINS_MAX).toSorted(newestFirst);
}
