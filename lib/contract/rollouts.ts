/** Plans, states and timings of staged rollouts, which the API, its clients and the state machine share. */
import { MAX_UNAVAILABLE_DEFAULT, type MaxUnavailable } from './instances.ts';
import { type PolicyOf, type RolloutRule, policiesOfKeys } from './policy.ts';

export const ROLLOUT_STATES = ['running', 'paused', 'published', 'rolled-back'] as const;
export type RolloutState = (typeof ROLLOUT_STATES)[number];

/** Reports that end the selection of an instance. They are stored in the log. */
export const FINAL_STATUSES = ['rejected', 'unaffected', 'left'] as const;
export type FinalStatus = (typeof FINAL_STATUSES)[number];
export const LIVE_STATUSES = ['applying', 'accepted'] as const;
export type LiveStatus = (typeof LIVE_STATUSES)[number];

/** Reasons are codes, because an error message may quote a secret. */
export const REJECTION_REASONS = ['invalid', 'exited', 'command-failed', 'unhealthy'] as const;
export type RejectionReason = (typeof REJECTION_REASONS)[number];

/** Why a rollout was rolled back or paused. */
export const ROLLOUT_CAUSES = [
  'manual',
  'rejected',
  'silent',
  'timeout',
  'unhealthy',
  'overwritten',
  'edited',
  'closed',
  'changes-requested',
  'expired',
  'restored',
  'no-instances',
  'unaffected',
  'left',
  'not-allowed',
  'metric',
  'no-data',
  'preempted',
] as const;
export type RolloutCause = (typeof ROLLOUT_CAUSES)[number];

/** Why a request is published without its rollout: its namespace has had no working instance yet, or it is an undo and none works now. */
export const NOT_TESTED_REASONS = ['new-namespace', 'down'] as const;
export type NotTestedReason = (typeof NOT_TESTED_REASONS)[number];

/** Audit events store these texts, so a change needs a new command level. */
export const NOT_TESTED_TEXTS: Readonly<Record<NotTestedReason | 'unaffected', string>> = {
  'new-namespace': 'not tested, because the namespace is new and has had no working instance',
  down: 'not tested, because no instance had worked for 60 s',
  unaffected: 'not tested, because no instance uses its keys',
};

/** Why an approved rollout has not started: others go first, its group has too many, the plan is not met, or storage is full. */
export const WAIT_CAUSES = ['rollout', 'queue', 'limit', 'no-instances', 'health-check-required', 'unhealthy', 'storage-full'] as const;

/** What is special about the request that goes first: its instances return from its rollback, or it is an undo. */
export const WAIT_KINDS = ['returning', 'undo'] as const;

export interface DirectWait {
  readonly cause: (typeof WAIT_CAUSES)[number];
  /** The namespace that has the request which goes first, or that lacks instances. */
  readonly namespace: string;
  /** Number of that request, or of the required instances; null if it is unknown, or the cause has none. */
  readonly number: number | null;
  readonly kind?: (typeof WAIT_KINDS)[number] | undefined;
}

export interface Wait extends DirectWait {
  /** With the cause `queue`: what the requests in front wait for. */
  readonly first?: DirectWait | undefined;
}

export function isSameCause(a: DirectWait | null | undefined, b: DirectWait | null | undefined): boolean {
  return a?.cause === b?.cause && a?.namespace === b?.namespace && a?.number === b?.number && a?.kind === b?.kind;
}

export function isSameWait(a: Wait | null | undefined, b: Wait | null | undefined): boolean {
  return isSameCause(a, b) && isSameCause(a?.first, b?.first);
}

export const ROLLOUT_ACTIONS = ['pause', 'resume', 'advance', 'rollback'] as const;
export type RolloutAction = (typeof ROLLOUT_ACTIONS)[number];

export const INSTANCE_HEADER = 'x-confman-instance';
/** Comes with the report `left` of an instance that has accepted the candidate, and works with it. */
export const ACCEPTED_HEADER = 'x-confman-accepted';
/** Interval of an instance's reports and health checks. */
export const REPORT_MS = 5_000;
export const SILENT_MS = 30_000;
/** Consecutive failed health checks, or values beyond a metric's limit, that end a rollout. */
export const HEALTH_FAILURES_MAX = 3;
export const METRIC_INTERVAL_MS = 10_000;
/** A change needs a new command level. */
export const SELECTED_MAX = 10_000;
/** Maximum number of active rollouts in a group. A change needs a new command level. */
export const ACTIVE_MAX = 100;
/** How often a rollout resumes by itself. */
export const RESUMES_MAX = 3;

export type Metric = NonNullable<RolloutRule['metrics']>[number];

export interface Plan {
  readonly stages: readonly number[];
  /** A duration, or `manual`. */
  readonly bake: string;
  readonly timeout: string;
  readonly maxSilent: number;
  readonly healthUrl?: string | undefined;
  readonly metrics?: Metric[] | undefined;
  /** A rollout that started below command level 7 has none. It is not paced, and counts all instances as one service. */
  readonly maxUnavailable?: MaxUnavailable | undefined;
  readonly minInstances?: number | undefined;
  readonly requireHealthCheck?: boolean | undefined;
}

const PLAN_FIELDS = [
  'stages',
  'bake',
  'timeout',
  'maxSilent',
  'healthUrl',
  'metrics',
  'maxUnavailable',
  'minInstances',
  'requireHealthCheck',
] as const;

const DEFAULT_PLAN: Plan = { stages: [1, 10, 50, 100], bake: '2m', timeout: '5m', maxSilent: 5 };

export function isActive(state: RolloutState | undefined): boolean {
  return state === 'running' || state === 'paused';
}

/** Milliseconds of a duration such as `90s` or `1h30m`. Anything else, such as `manual`, is infinite. */
export function planMs(text: string): number {
  const match = /^(?:(\d{1,5})h)?(?:(\d{1,5})m)?(?:(\d{1,5})s)?$/.exec(text);
  return match === null ? Infinity : ((Number(match[1] ?? 0) * 60 + Number(match[2] ?? 0)) * 60 + Number(match[3] ?? 0)) * 1000;
}

export function completePlan(overrides: { readonly [K in keyof Plan]?: Plan[K] | undefined }, base: Plan = DEFAULT_PLAN): Plan {
  const fields = PLAN_FIELDS.map((field) => [field, overrides[field] ?? base[field]] as const);
  return { ...base, ...Object.fromEntries(fields.filter(([, value]) => value !== undefined)) };
}

function fingerprint({ stages, bake, timeout, maxSilent, healthUrl, ...plan }: Plan): string {
  const { maxUnavailable = MAX_UNAVAILABLE_DEFAULT, minInstances = 1, requireHealthCheck = false } = plan;
  return JSON.stringify([stages, planMs(bake), planMs(timeout), maxSilent, healthUrl, maxUnavailable, minInstances, requireHealthCheck]);
}

export function isSamePlan(a: Plan, b: Plan): boolean {
  return fingerprint(a) === fingerprint(b) && hasMetricsOf(a, b) && hasMetricsOf(b, a);
}

export function includesMetric(metrics: readonly Metric[] | undefined, metric: Metric): boolean {
  const textOf = ({ name, query, min, max, except = [] }: Metric): string => JSON.stringify([name, query, min, max, except]);
  return metrics?.some((one) => textOf(one) === textOf(metric)) === true;
}

export function hasMetricsOf(plan: Pick<Plan, 'metrics'>, { metrics = [] }: Pick<Plan, 'metrics'>): boolean {
  return metrics.every((one) => includesMetric(plan.metrics, one));
}

/** Whether an advance lets the stage end without data of its metrics. The advance that ends a manual bake does not. */
export function waivesMetrics({ plan, advanced }: { readonly plan: Plan; readonly advanced: boolean }): boolean {
  return (plan.metrics ?? []).length > 0 && (plan.bake !== 'manual' || advanced);
}

export interface RolloutInForce {
  readonly plan: Plan;
  /** Path of the policy that makes the plan binding; null if it is only the default. */
  readonly requiredBy: string | null;
}

/** The outermost required plan, or else the nearest one. @param keys those that change; by default the namespace as a whole */
export function rolloutInForce(namespace: string, policyOf: PolicyOf, keys?: readonly string[]): RolloutInForce {
  let found: RolloutInForce | null = null;
  for (const { value: policy, from } of policiesOfKeys(namespace, policyOf, keys)) {
    if (policy.rollout === undefined) continue;
    if (policy.rollout.required === true) found = { plan: completePlan(policy.rollout), requiredBy: from };
    else found ??= { plan: completePlan(policy.rollout), requiredBy: null };
  }
  return found ?? { plan: DEFAULT_PLAN, requiredBy: null };
}

/** The limit of the outermost policy that paces direct writes; null if none does. @param keys as for `rolloutInForce` */
export function pacingInForce(namespace: string, policyOf: PolicyOf, keys?: readonly string[]): MaxUnavailable | null {
  const rule = policiesOfKeys(namespace, policyOf, keys).findLast(({ value }) => value.rollout?.paceWrites === true)?.value.rollout;
  return rule === undefined ? null : (rule.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT);
}
