/** What the rollout of an undo leaves out. An undo is needed when a service is ill, so it must not require a healthy one. */
import { isFailing } from '../../../lib/contract/rollout-metrics.ts';
import type { Metric, Plan } from '../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Services } from '../../services/context.ts';
import type { RolloutHead } from '../../state/types.ts';
import { usesInstances } from './metrics/query.ts';
import { roundReader } from './metrics/reader.ts';
import type { ConnectedInstance } from './observation.ts';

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
