/** Limits and windows of the metrics of a rollout plan. */
import { queryWindow } from './query-window.ts';
import { type Metric, type Plan, planMs } from './rollouts.ts';

const DAY_MS = 86_400_000;

export type Limits = Pick<Metric, 'min' | 'max'>;

/** How far a value lies beyond its limits; 0 or less if it passes. */
export function excessOf({ min = -Infinity, max = Infinity }: Limits, value: number): number {
  return Math.max(value - max, min - value);
}

/** Missing data neither fails nor passes. */
export function isFailing(limits: Limits, value: number | null): boolean {
  return value !== null && excessOf(limits, value) > 0;
}

/** Whether every value that passes the first limits also passes the second. */
export function isAsStrict({ min = -Infinity, max = Infinity }: Limits, other: Limits): boolean {
  return min >= (other.min ?? -Infinity) && max <= (other.max ?? Infinity);
}

/** Whether a metric does not measure a service. `web` also stands for `web@shop/prod`, an instance that inherits the values. */
export function leavesOut({ except = [] }: Pick<Metric, 'except'>, service: string): boolean {
  return except.some((name) => service === name || service.startsWith(`${name}@`));
}

/** Such as "0.01" for a maximum, "at least 5" or "5 to 9". */
export function limitText({ min, max }: Limits): string {
  if (min === undefined) return String(max);
  return max === undefined ? `at least ${min}` : `${min} to ${max}`;
}

export function metricsText(metrics: readonly Metric[]): string {
  return metrics
    .map(
      (one) =>
        `${one.name} ${one.min === undefined ? 'up to ' : ''}${limitText(one)}${one.except?.length ? ` except for ${one.except.join(' and ')}` : ''}`,
    )
    .join(', ');
}

/** @param value a number, or why there is none */
export function metricText(metric: Metric, value: number | string): string {
  const { name, min = -Infinity, max = Infinity } = metric;
  if (typeof value === 'string') return `${name} (limit ${limitText(metric)}) has no data: ${value}`;
  const sideOf = (one: number): string => (one > max ? 'above' : one < min ? 'below' : 'within');
  const rounded = Number(value.toPrecision(3));
  return `${name} is ${sideOf(rounded) === sideOf(value) ? rounded : value}, ${sideOf(value)} its limit of ${limitText(metric)}`;
}

/** As a plan writes it, such as `1m15s`. */
function planDuration(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  const parts = [`${Math.floor(seconds / 3600)}h`, `${Math.floor(seconds / 60) % 60}m`, `${seconds % 60}s`];
  return parts.filter((part) => !part.startsWith('0')).join('');
}

export function windowText({ query }: Metric): string {
  return planDuration(queryWindow(query).ms);
}

/** How long a stage really bakes: within its window, a query still sees the time before the candidate. */
export function effectiveBake({ bake, metrics = [] }: Pick<Plan, 'bake' | 'metrics'>): string {
  const windowMs = Math.max(0, ...metrics.map(({ query }) => queryWindow(query).ms));
  return windowMs > planMs(bake) ? planDuration(windowMs) : bake;
}

/** Why no bake is known to cover all that a metric looks at; undefined if one is. */
export function windowGap({ name, query }: Metric): string | undefined {
  const { hasRange, isUnbounded } = queryWindow(query);
  if (hasRange && !isUnbounded) return undefined;
  const cause = isUnbounded
    ? 'has a window of unknown length, as with @ or a computed duration'
    : 'has no range in h, m or s, such as [3m]';
  return `${name} ${cause}, so samples from before the candidate may decide`;
}

/** Names the metrics that look back further than a stage waits. */
export function windowWarnings(metrics: readonly Metric[] = []): readonly string[] {
  return metrics.flatMap((metric) => {
    const baseline = `${metric.name} looks back for days, which no stage waits for: that part is only a baseline`;
    const warning = windowGap(metric) ?? (queryWindow(metric.query).hasBaseline ? baseline : undefined);
    return warning === undefined ? [] : `the metric ${warning}`;
  });
}

/** What to say about the windows of a plan's metrics, where it is saved and where a rollout starts. */
export function windowLines(plan: Pick<Plan, 'bake' | 'metrics'>): readonly string[] {
  const bake = effectiveBake(plan);
  const longer = `each stage bakes for ${bake} instead of ${plan.bake}, to cover the window of its metrics`;
  if (bake === plan.bake) return windowWarnings(plan.metrics);
  const advice = planMs(bake) >= DAY_MS ? '. Write a baseline in days, such as offset 1d, and no stage waits for it' : '';
  return [...windowWarnings(plan.metrics), longer + advice];
}
