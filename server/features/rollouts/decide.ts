/** The decisions of a rollout, as a pure state machine: from the replicated state, the reports and the time to at most one command. */
import {
  HEALTH_FAILURES_MAX,
  type LiveStatus,
  type RolloutCause,
  SELECTED_MAX,
  SILENT_MS,
  planMs,
} from '../../../lib/contract/rollouts.ts';
import type { InstanceName, InstanceRow, RolloutHead, RolloutStep } from '../../state/types.ts';

const LIFETIME_MS = 7 * 86_400_000;
/** A longer gap between two observations is an outage, after which all timers start over. */
const GAP_MS = 10_000;
/** Time that instances get to reconnect after a change of the driver. */
const RECONNECT_MS = 10_000;
/** Most instances in one command, which every log store has to accept. */
const STEP_INSTANCES_MAX = 1000;
const BLAMED_MAX = 100;

export interface Connected extends InstanceName {
  readonly callerId: string;
}

export interface Report {
  readonly status: LiveStatus;
  /** The report arrived no earlier than this. */
  readonly atMs: number;
}

export interface Observation {
  readonly head: RolloutHead;
  readonly instances: ReadonlyMap<string, InstanceRow>;
  readonly connected: readonly Connected[];
  readonly reports: ReadonlyMap<string, Report>;
  /** Nodes that did not respond. */
  readonly missing: readonly string[];
  /** Consecutive failures of `healthUrl`; null before the first result. */
  readonly healthFailures: number | null;
  readonly history: string;
  /** Monotonic time, as all times here except `wallMs`. */
  readonly nowMs: number;
  readonly wallMs: number;
}

interface Tracked {
  readonly instance: string;
  /** When it was first seen selected, or last seen accepted. */
  readonly sinceMs: number;
  readonly report: Report | undefined;
}

/** What a driver remembers. Losing it only delays the rollout. */
export interface Timers {
  readonly id: string;
  readonly stageSequence: number;
  readonly observedMs: number;
  /** The selected instances without a final report. */
  readonly active: ReadonlyMap<string, Tracked>;
  readonly silent: ReadonlySet<string>;
  /** Null while an instance has yet to accept. */
  readonly bakeEndMs: number | null;
  readonly missing: readonly string[];
  /** Until then, instances may be between two nodes, and their number says nothing. */
  readonly countableMs: number;
}

export type Decision =
  | Extract<RolloutStep, { kind: 'rollout-stage' | 'rollout-control' }>
  | { readonly kind: 'publish'; readonly silent: readonly string[] };

export function decide(before: Timers | null, seen: Observation): readonly [Timers, Decision | null] {
  const timers = observe(before?.id === seen.head.id && seen.nowMs - before.observedMs <= GAP_MS ? before : null, seen);
  return [timers, failure(timers, seen) ?? (seen.head.state === 'running' ? progress(timers, seen) : null)];
}

function track(before: Timers | null, { instances, reports, nowMs }: Observation): Pick<Timers, 'active' | 'silent'> {
  const active = new Map<string, Tracked>();
  const silent = new Set<string>();
  for (const { instance, status } of instances.values()) {
    if (status !== null) continue;
    const { sinceMs = nowMs, report: old } = before?.active.get(instance) ?? {};
    const latest = reports.get(instance);
    const report = old === undefined || (latest !== undefined && latest.atMs >= old.atMs) ? latest : old;
    const heardMs = Math.max(sinceMs, report?.atMs ?? sinceMs);
    active.set(instance, { instance, sinceMs: report?.status === 'accepted' ? heardMs : sinceMs, report });
    if (nowMs - heardMs >= SILENT_MS) silent.add(instance);
  }
  return { active, silent };
}

function observe(before: Timers | null, seen: Observation): Timers {
  const { head, missing, nowMs } = seen;
  const { id, stageSequence } = head;
  const { active, silent } = track(before, seen);
  const all = [...active.values()];
  const bakes =
    head.state === 'running' &&
    all.length > 0 &&
    all.every(({ instance, report }) => silent.has(instance) || report?.status === 'accepted');
  const isSameBake = before?.stageSequence === stageSequence && all.every(({ instance }) => before.active.has(instance));
  const endMs = (isSameBake ? before.bakeEndMs : null) ?? nowMs + planMs(head.plan.bake);
  const bakeEndMs = bakes ? Math.min(endMs, head.advanced ? nowMs : Infinity) : null;
  const hasLostNode = missing.some((node) => before?.missing.includes(node) !== true);
  const countableMs = hasLostNode ? nowMs + SILENT_MS : (before?.countableMs ?? nowMs + (head.selected > 0 ? RECONNECT_MS : 0));
  return { id, stageSequence, observedMs: nowMs, active, silent, bakeEndMs, missing, countableMs };
}

export function stop(
  { id, sequence }: RolloutHead,
  action: 'pause' | 'rollback',
  cause: RolloutCause,
  text: string,
  blamed: readonly string[] = [],
): Decision {
  return { kind: 'rollout-control', id, sequence, action, cause, text, blamed: blamed.slice(0, BLAMED_MAX) };
}

function failure({ active, silent }: Timers, { head, instances, history, healthFailures, wallMs }: Observation): Decision | null {
  const { plan } = head;
  const blame = (cause: RolloutCause, ids: readonly string[], text: string): Decision =>
    stop(
      head,
      'rollback',
      cause,
      `${instances.get(ids[0] ?? '')?.name}${ids.length > 1 ? ` and ${ids.length - 1} more` : ''} ${text}`,
      ids,
    );
  if (history !== head.history) return stop(head, 'rollback', 'restored', 'the cluster was restored');
  if (wallMs - head.startedMs >= LIFETIME_MS) return stop(head, 'rollback', 'expired', 'the rollout did not end within 7 days');
  if ((healthFailures ?? 0) >= HEALTH_FAILURES_MAX)
    return stop(head, 'rollback', 'unhealthy', `the health URL failed ${HEALTH_FAILURES_MAX} times in a row`);
  if (silent.size * 100 > active.size * plan.maxSilent) return blame('silent', [...silent], `sent no report for ${SILENT_MS / 1000} s`);
  const timeoutMs = planMs(plan.timeout);
  // Only a report from after the deadline proves that the instance is still applying.
  const late = [...active.values()].filter(({ sinceMs, report }) => report?.status === 'applying' && report.atMs - sinceMs >= timeoutMs);
  return late.length === 0
    ? null
    : blame(
        'timeout',
        late.map(({ instance }) => instance),
        `did not accept within ${plan.timeout}`,
      );
}

/** Takes instances from each API key or workload in turn, continuing from those that earlier stages took. */
function pick({ connected, instances }: Observation, count: number): readonly InstanceName[] {
  const taken = new Map<string, number>();
  const rankOf = ({ callerId }: Connected): number => taken.set(callerId, (taken.get(callerId) ?? 0) + 1).get(callerId) ?? 0;
  for (const one of connected) if (instances.has(one.instance)) rankOf(one);
  return connected
    .filter(({ instance }) => !instances.has(instance))
    .toSorted((a, b) => (a.instance < b.instance ? -1 : 1))
    .map((one) => ({ one, rank: rankOf(one) }))
    .toSorted((a, b) => a.rank - b.rank)
    .slice(0, Math.min(count, STEP_INSTANCES_MAX))
    .map(({ one: { instance, name, caller } }) => ({ instance, name, caller }));
}

function isBaked({ active, silent, bakeEndMs }: Timers, { head, healthFailures }: Observation): boolean {
  if (bakeEndMs === null || (head.plan.healthUrl !== undefined && healthFailures !== 0)) return false;
  return [...active.values()].every(({ instance, report }) => silent.has(instance) || (report !== undefined && report.atMs > bakeEndMs));
}

function withoutInstances({ head, instances, connected }: Observation): Decision {
  const isUnaffected = connected.length > 0 && connected.every(({ instance }) => instances.get(instance)?.status === 'unaffected');
  if (!isUnaffected) return stop(head, 'pause', 'no-instances', 'no affected instance is connected');
  return head.advanced
    ? { kind: 'publish', silent: [] }
    : stop(head, 'pause', 'unaffected', 'no instance uses the changed keys; advance publishes them');
}

function progress(timers: Timers, seen: Observation): Decision | null {
  const { head, instances, connected, nowMs } = seen;
  const { id, sequence, plan, leftInStage } = head;
  const active = timers.active.size;
  const total = active + connected.filter(({ instance }) => !instances.has(instance)).length;
  const quotaOf = (stage: number): number =>
    Math.max(active, Math.min(Math.ceil(((plan.stages[stage - 1] ?? 0) * total) / 100), active + SELECTED_MAX - head.selected));
  const select = (stage: number, quota: number): Decision => ({
    kind: 'rollout-stage',
    id,
    sequence,
    stage,
    quota,
    total,
    instances: pick(seen, quota - active),
  });

  if (leftInStage > active) return stop(head, 'pause', 'left', 'more than half of the selected instances shut down during this stage');
  // Unaffected instances are replaced. Newcomers do not raise the quota, or a fleet that keeps growing would never finish a stage.
  const quota = Math.min(quotaOf(head.stage), (head.quota ?? Infinity) - leftInStage);
  if (quota > (head.quota === null ? 0 : active)) return select(head.stage, quota);
  if (nowMs < timers.countableMs) return null;
  if (active === 0) return withoutInstances(seen);
  if (!isBaked(timers, seen)) return null;
  const next = plan.stages.findIndex((_, at) => at >= head.stage && quotaOf(at + 1) > active) + 1;
  return next === 0 ? { kind: 'publish', silent: [...timers.silent] } : select(next, quotaOf(next));
}
