/** What the rollout of an undo leaves out. An undo is needed when a service is ill, so it must not require a healthy one. */
import { isFailing } from '../../../lib/contract/rollout-metrics.ts';
import { HEALTH_FAILURES_MAX, type Metric, type Plan } from '../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Services } from '../../services/context.ts';
import type { RolloutHead } from '../../state/types.ts';
import { usesInstances } from './metrics/query.ts';
import { roundReader } from './metrics/reader.ts';
import type { ConnectedInstance, Observation } from './observation.ts';
import { type Outages, DOWN_MS, downServices } from './outages.ts';

/** A process in a crash loop may be killed before it can switch, which would look like the undo's fault. So a new one is not selected. */
const STARTING_MS = 15_000;

/** The names of the metrics that fail now, for any service. Missing data is no failure. */
export async function failingMetrics(
  { settings }: Services,
  { metrics = [] }: Plan,
  connected: readonly ConnectedInstance[],
): Promise<readonly string[]> {
  const read = roundReader(settings.prometheus);
  const services = [...groupBy(connected, ({ service }) => service).values()];
  const failsNow = async (metric: Metric): Promise<boolean> => {
    const fleets = usesInstances(metric.query) ? services.map((members) => members.map(({ name }) => name)) : [null];
    const readings = await Promise.all(fleets.map(async (instances) => read(metric, { instances, others: null })));
    return readings.some(({ value }) => isFailing(metric, value));
  };
  return (await Promise.all(metrics.map(async (metric) => ((await failsNow(metric)) ? metric.name : [])))).flat();
}

/** The plan that the driver follows. A metric needs a bake, so it goes with that. */
export function planInEffect({ plan, excused, skipsBake }: RolloutHead): Plan {
  const metrics = skipsBake === true ? undefined : plan.metrics?.filter(({ name }) => excused?.metrics.includes(name) !== true);
  return {
    ...plan,
    metrics,
    bake: skipsBake === true ? '0s' : plan.bake,
    healthUrl: excused?.healthUrl === true ? undefined : plan.healthUrl,
  };
}

/**
 * What the driver of an undo decides on. The services that are down are left out, and with them the requirements that they would have to
 * meet. Until then, a crash loop on the published values must not roll the undo back.
 */
export function withoutOutages(observation: Observation, outages: Outages): Observation {
  const { head, instances, connected, departed = [], disconnected = [], minimums = [], healthFailures, wallMs } = observation;
  const { crashing, proven, observedMs, sinceMs } = outages;
  const down = new Set<string | undefined>(downServices(outages));
  const isStarting = (one: ConnectedInstance): boolean =>
    one.condition === undefined &&
    !proven.has(one.instance) &&
    !instances.has(one.instance) &&
    (crashing.has(one.service) || wallMs - (one.connectedMs ?? -Infinity) < STARTING_MS);
  const mayFailHealthUrl = down.size + crashing.size === 0 && instances.size > 0;
  const asUnready = (one: ConnectedInstance): ConnectedInstance => {
    const { name, service, process = '' } = one;
    return { ...one, condition: { process, name, service, namespace: '', kind: 'unchanged', state: 'unready', forMs: 0 } };
  };
  const remaining = connected.filter(({ service }) => !down.has(service)).map((one) => (isStarting(one) ? asUnready(one) : one));
  const present = new Set(connected.map(({ instance }) => instance));
  const consumers = new Set(remaining.map(({ consumer }) => consumer));
  const isLeftOut = (consumer: string): boolean =>
    [...down].some((service) => service?.endsWith(`@${consumer}`)) || (observedMs - sinceMs >= DOWN_MS && !consumers.has(consumer));
  return {
    ...observation,
    needsNoInstance: true,
    head: down.size === 0 ? head : { ...head, plan: { ...head.plan, minInstances: undefined, healthUrl: undefined } },
    instances: new Map([...instances].filter(([, { service }]) => !down.has(service))),
    connected: remaining,
    disconnected: disconnected.filter(({ service }) => !down.has(service)),
    // An instance that is gone before its first report has never had the candidate.
    departed: [...departed, ...[...instances.keys()].filter((instance) => !present.has(instance))],
    minimums: minimums.filter(({ consumer }) => !isLeftOut(consumer)),
    healthFailures: mayFailHealthUrl ? healthFailures : healthFailures && Math.min(healthFailures, HEALTH_FAILURES_MAX - 1),
  };
}
