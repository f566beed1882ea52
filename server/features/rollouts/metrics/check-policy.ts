/** Runs the metrics of a policy when it is saved, so that a mistake shows before a rollout depends on it. */
import type { RolloutRule } from '../../../../lib/contract/policy.ts';
import { type Metric, completePlan, includesMetric, metricText, planMs, rolloutInForce } from '../../../../lib/contract/rollouts.ts';
import type { Call } from '../../../services/call.ts';
import { ServiceError } from '../../../services/errors.ts';
import { policyName } from '../../../services/rules/policy-names.ts';
import type { RolloutServices } from '../runtime.ts';
import { readMetric } from './prometheus.ts';

const TIMEOUT_MS = 3_000;

/** @returns warnings. @throws ServiceError if a new metric cannot work. One that is already saved does not block other edits */
export async function checkMetrics(
  services: RolloutServices,
  call: Call,
  path: string,
  rollout: RolloutRule = {},
): Promise<readonly string[]> {
  const { rules, settings } = services;
  const { metrics = [], bake } = completePlan(rollout);
  if (metrics.length === 0) return [];
  const { connected } = await services.instances.census(call, { namespace: path, id: null });
  const instances = connected.length === 0 ? null : connected.map(({ name }) => name);
  const inForce = rolloutInForce(path, (one) => (one === path ? { rollout } : rules.policyOf(one)));
  const check = async (metric: Metric, at: number): Promise<readonly string[]> => {
    const { name, query, max } = metric;
    const read = async (others: null | []) => readMetric(settings.prometheus, metric, { instances, others }, TIMEOUT_MS);
    const [now, alone] = await Promise.all([read(null), query.includes('$others') ? read([]) : null]);
    if (now.value === null && now.isMistake === true && !includesMetric(rules.policyOf(path)?.rollout?.metrics, metric))
      throw new ServiceError('invalid-body', `the metric ${name} cannot work`, {
        errors: [{ pointer: `/rollout/metrics/${at}`, detail: now.problem }],
      });
    const current = `the metric ${metricText(metric, now.value ?? now.problem)}`;
    const example = instances === null ? '' : `. $instances has names such as ${instances[0]}`;
    const window = query.match(/(?<=\[)(?:\d+[hms])+(?=[\]:])/g)?.find((one) => planMs(one) >= planMs(bake));
    const findings = {
      [`${current}, so a rollout would pause${example}`]: now.value === null,
      [`${current}, so a rollout would be rolled back`]: (now.value ?? max) > max,
      [`the metric ${name} has no data without $others, so the last stage would pause: add a fallback with "or"`]:
        now.value !== null && alone?.value === null,
      [`a bake of ${bake} does not outlast the window of ${name}, ${window}, so data from before the candidate counts`]:
        window !== undefined,
      [`the metric ${name} has no effect, because ${policyName(inForce.requiredBy ?? path)} prescribes the plan`]: !includesMetric(
        inForce.plan.metrics,
        metric,
      ),
    };
    return Object.keys(findings).filter((text) => findings[text]);
  };
  return (await Promise.all(metrics.map(check))).flat();
}
