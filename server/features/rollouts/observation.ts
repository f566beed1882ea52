/** What the driver of a rollout sees, remembers and decides. */
import type { Failure } from '../../../lib/contract/instances.ts';
import type { UnavailableState } from '../../../lib/contract/restarts.ts';
import type { LiveStatus, RolloutCause } from '../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { MonotonicMs, WallMs } from '../../clock/clock.ts';
import type { InstanceRow, PublishBody, RolloutHead, RolloutStep } from '../../state/types.ts';
import type { MetricState } from './metrics/samples.ts';
import type { Claim } from './permits/messages.ts';

const BLAMED_MAX = 100;

/** What the coordinator of permits knows about a process. */
export interface Condition {
  readonly process: string;
  readonly name: string;
  readonly service: string;
  readonly namespace: string;
  /** What it switches for in that namespace. */
  readonly kind: Claim['kind'];
  readonly state: UnavailableState | 'waiting';
  readonly forMs: number;
  readonly failure?: Failure | undefined;
}

export interface ConnectedInstance extends Pick<InstanceRow, 'instance' | 'name' | 'caller'> {
  readonly callerId: string;
  readonly service: string;
  /** Whether it has a health check; undefined for a client that declares nothing about itself. */
  readonly checked?: boolean | undefined;
  readonly canary?: boolean | undefined;
  /** Whether it has the namespace as a source. */
  readonly inherits?: boolean | undefined;
  /** With `inherits`: the namespace that it follows. */
  readonly consumer?: string | undefined;
  /** The id under which it requests permits, if it has sent `X-Confman-Process`. */
  readonly process?: string | undefined;
  /** When its stream was opened, by the wall clock of its node. */
  readonly connectedMs?: number | undefined;
  readonly condition?: Condition | undefined;
}

export interface Report {
  readonly status: LiveStatus;
  /** The report arrived no earlier than this. */
  readonly atMs: number;
  /** The check that is failing. */
  readonly failure?: Failure | undefined;
}

/** How many instances of a consumer have to take part in the rollout of its source. */
export interface Minimum {
  readonly consumer: string;
  readonly instances: number;
}

export interface Observation {
  readonly head: RolloutHead;
  readonly minimums?: readonly Minimum[] | undefined;
  readonly instances: ReadonlyMap<string, InstanceRow>;
  readonly connected: readonly ConnectedInstance[];
  /** The conditions of all processes, also of killed ones that still count against `maxUnavailable`. */
  readonly conditions?: readonly Condition[] | undefined;
  /** `Timers.excused` of the previous driver. */
  readonly excused?: ReadonlySet<string> | undefined;
  /** Instances that have lately shut down cleanly. */
  readonly departed?: readonly string[] | undefined;
  /** Instances whose streams have lately ended without a clean shutdown. */
  readonly disconnected?: readonly ConnectedInstance[] | undefined;
  readonly reports: ReadonlyMap<string, Report>;
  /** Nodes that did not respond. */
  readonly missing: readonly string[];
  /** Nodes that shed or delay connections. Meanwhile, silence and absence say nothing about an instance. */
  readonly overloaded: readonly string[];
  /** Consecutive failures of `healthUrl`; null before the first result. */
  readonly healthFailures: number | null;
  /** Why the latest check of `healthUrl` failed. */
  readonly healthError?: string;
  readonly metrics: readonly MetricState[];
  /** The services that run the candidate, and that the metrics of a required plan have to cover, but do not. */
  readonly uncovered?: readonly string[] | undefined;
  /** Set for an undo that is published once no instance has worked for a while. */
  readonly needsNoInstance?: boolean | undefined;
  /** Returns the instances that have the candidates of other namespaces. */
  readonly elsewhere?: (() => ReadonlySet<string>) | undefined;
  readonly history: string;
  /** Monotonic time, as all times here except `wallMs`. */
  readonly nowMs: MonotonicMs;
  readonly wallMs: WallMs;
}

export interface TrackedInstance {
  readonly instance: string;
  /** When it was first seen selected, or last seen accepted, plus the duration of overloads since then. */
  readonly sinceMs: number;
  /** When it was first seen selected, or last reported, plus the duration of overloads since then. */
  readonly lastSeenMs: number;
  readonly report: Report | undefined;
  /** Whether it has accepted since it last switched. A failed check does not undo that. */
  readonly hasAccepted: boolean;
  /** Whether it has left the candidate after accepting it, so that it has to switch twice. */
  readonly hasRevoked: boolean;
}

/** What a driver remembers. Losing it only delays the rollout. */
export interface Timers {
  readonly id: string;
  readonly stageSequence: number;
  readonly observedMs: number;
  /** The selected instances without a final report. */
  readonly active: ReadonlyMap<string, TrackedInstance>;
  readonly silent: ReadonlySet<string>;
  /** Selected instances that have been failing since before their candidate, or shut down before it came. They are not `active`: neither awaited nor blamed. */
  readonly excused: ReadonlySet<string>;
  /** How far the rollout has got, and when that last changed or an instance was last seen switching. */
  readonly progress: { readonly position: string; readonly atMs: number };
  /** When the bake ends unless another instance accepts. */
  readonly dueMs: number;
  /** Like `dueMs`, but null while an instance has yet to accept. */
  readonly bakeEndMs: number | null;
  /** Nodes whose instances have been waited for, the latest last. */
  readonly missing: readonly string[];
  /** Until then, instances may be between two nodes, and their number is unreliable. */
  readonly countableMs: number;
  /** Each service's share of this stage. Newcomers do not raise it, or a fleet that keeps growing would never finish a stage. */
  readonly quotas: ReadonlyMap<string, number>;
  /** Since when the stage waits for an instance of a service whose canaries have all left. */
  readonly desertedMs: number | null;
  /** Since when the cause of a pause has been gone. */
  readonly clearedMs?: number | undefined;
  /** Whether a bake of this rollout has ended. */
  readonly hasBaked?: boolean;
  /** Those of the last observation, for the status. */
  readonly metrics?: readonly MetricState[];
  /** What the last decision was waiting for, as the status prints it. */
  readonly waiting?: string | undefined;
}

export type Control = Extract<RolloutStep, { kind: 'rollout-control' }>;
export type Decision =
  | Control
  | Extract<RolloutStep, { kind: 'rollout-stage' }>
  | ({ readonly kind: 'publish'; readonly silent: readonly string[] } & Pick<
      PublishBody,
      'metricWarning' | 'untested' | 'unaffected' | 'downServices' | 'notTested'
    >);

export function stopDecision(
  { id, sequence }: RolloutHead,
  action: 'pause' | 'rollback',
  cause: RolloutCause,
  text: string,
  blamed: readonly string[] = [],
): Control {
  return { kind: 'rollout-control', id, sequence, action, cause, text, blamed: blamed.slice(0, BLAMED_MAX) };
}

/** Whether a report says that the program fails. One that has yet to fetch its candidate is only late. */
export function isFailedCheck(failure: Failure | undefined): boolean {
  return failure !== undefined && failure.source !== 'fetch';
}

/** A process that follows a namespace both directly and as a source, or for several consumers, counts once. */
export function processCount(connected: readonly ConnectedInstance[]): number {
  return new Set(connected.map(({ process, instance }) => process ?? instance)).size;
}

export function unmetMinimums(minimums: readonly Minimum[], instances: readonly ConnectedInstance[]): readonly Minimum[] {
  if (minimums.length === 0) return minimums;
  const byConsumer = groupBy(instances, ({ consumer }) => consumer);
  return minimums.filter((one) => processCount(byConsumer.get(one.consumer) ?? []) < one.instances);
}

/** Such as "web-1 and 2 more". */
export function nameAndMore(name: string | undefined, count: number): string {
  return `${name}${count > 1 ? ` and ${count - 1} more` : ''}`;
}
