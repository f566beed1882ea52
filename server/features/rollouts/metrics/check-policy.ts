/** Runs the metrics of a policy when it is saved, so that a mistake shows before a rollout depends on it. */
import { isFailing, metricText, windowLines } from '../../../../lib/contract/rollout-metrics.ts';
import type { PolicyContent, PolicyOf } from '../../../../lib/contract/policy.ts';
import { finding, findingsOf } from '../../../../lib/contract/policy-findings.ts';
import { type Metric, completePlan, includesMetric, rolloutInForce } from '../../../../lib/contract/rollouts.ts';
import type { PolicyFinding } from '../../../../lib/contract/schemas/policies.ts';
import type { Call } from '../../../services/call.ts';
import { ServiceError } from '../../../services/errors.ts';
import { requireCommandLevel } from '../../../services/levels.ts';
import { REPAIRS_LEVEL } from '../../../../lib/contract/command-levels.ts';
import { policyName } from '../../../services/rules/policy-names.ts';
import { lostMetrics } from '../policy.ts';
import type { RolloutServices } from '../runtime.ts';
import { PROVES_NOTHING } from './findings.ts';
import { type Reading, isAbsent, isPassing, readMetric } from './prometheus.ts';
import { NOBODY, usesInstances } from './query.ts';

const TIMEOUT_MS = 3_000;

/** Plans are not merged, so one can hide the metrics of a policy above or below it. */
export function displacedMetrics({ rules }: RolloutServices, path: string, policyOf: PolicyOf): readonly string[] {
  const below = rules.paths().filter((one) => one !== path && rules.policyOf(one)?.rollout?.metrics !== undefined);
  return [...(rules.policyOf(path)?.rollout === undefined ? [path] : []), ...below].flatMap((where) => {
    const lost = lostMetrics(rules.rollout(where).plan, rolloutInForce(where, policyOf).plan).map(({ name }) => name);
    return lost.length === 0 ? [] : `rollouts in ${where} would not be judged by ${lost.join(', ')} as before: only one plan applies there`;
  });
}

/** Warns of a query that cannot single out a canary. `control` is its reading for no instance; null if it has no `$instances`. */
function queryWarnings(metric: Metric, control: Reading | null): string[] {
  const { name, query } = metric;
  const warnings: string[] = [];
  if (control !== null && isPassing(metric, control))
    warnings.push(`the metric ${name} ${PROVES_NOTHING}: let it have no data then, without a final "or vector(0)"`);
  if (!/=~\s*["'`][^"'`]*\$instances\b/.test(query))
    warnings.push(`the metric ${name} has no matcher such as pod=~"$instances", so one canary may not show in it`);
  return warnings;
}

interface TrialReadings {
  readonly path: string;
  /** Names of the instances that are connected to `path`; null if there are none. */
  readonly instances: readonly string[] | null;
  readonly now: Reading;
  /** The reading with empty `$others`, as in the last stage; null if the query has no `$others`. */
  readonly alone: Reading | null;
}

/** Warns of what the current readings would do to a rollout. */
function readingWarnings(metric: Metric, { path, instances, now, alone }: TrialReadings): readonly PolicyFinding[] {
  const { name, query } = metric;
  const result = metricText(metric, now.value ?? now.problem);
  const matchesAll = instances === null && usesInstances(query);
  const failsNow = isFailing(metric, now.value);
  const warnings: PolicyFinding[] = [];
  const warn = (outcome: string, text: string): void =>
    void warnings.push(finding('metric-doubtful', text, { subjects: [`${name} ${outcome}`] }));
  if (now.value === null) {
    const example = instances === null ? '' : `. $instances has names such as ${instances[0]}`;
    const hint = isAbsent(now) ? `${example}. A range has to span at least two scrape intervals, which are 1m by default` : '';
    warn('no-data', `the metric ${result}, so a rollout would pause${hint}`);
  }
  if (failsNow && !matchesAll) warn('failing', `the metric ${result}, so a rollout would be rolled back unless it fixes that`);
  if (isFailing(metric, alone?.value ?? null) && !(matchesAll && failsNow))
    warn('failing-alone', `the metric ${name} exceeds its limit without $others, so the last stage would be rolled back`);
  if (matchesAll && now.value !== null)
    warn(
      'no-instances',
      `no instance is connected to ${path || 'the cluster'} itself, so $instances matched every name, even of other services: ${result}`,
    );
  if (now.value !== null && alone?.value === null)
    warn('no-data-alone', `the metric ${name} has no data without $others, so the last stage would pause: add a fallback with "or"`);
  return warnings;
}

/** @returns warnings. @throws ServiceError if a new metric cannot work. One that is already saved does not block other edits */
export async function checkMetrics(
  services: RolloutServices,
  call: Call,
  path: string,
  policy: PolicyContent,
): Promise<readonly PolicyFinding[]> {
  const { rules, settings } = services;
  const { metrics = [], bake } = completePlan(policy.rollout ?? {});
  const policyOf: PolicyOf = (one) => (one === path ? policy : rules.policyOf(one));
  if (metrics.length === 0) return [];
  if (metrics.some(({ except }) => except !== undefined)) await requireCommandLevel(services, call, REPAIRS_LEVEL);
  const { connected } = await services.instances.census(call, { namespace: path, id: null });
  const instances = connected.length === 0 ? null : connected.map(({ name }) => name);
  const inForce = rolloutInForce(path, policyOf);
  const check = async (metric: Metric, at: number): Promise<readonly PolicyFinding[]> => {
    const { name, query } = metric;
    const read = async (others: null | []) => readMetric(settings.prometheus, metric, { instances, others }, TIMEOUT_MS);
    const [now, alone, control] = await Promise.all([
      read(null),
      query.includes('$others') ? read([]) : null,
      usesInstances(query) ? readMetric(settings.prometheus, metric, NOBODY, TIMEOUT_MS) : null,
    ]);
    if (now.value === null && now.kind === 'mistake' && !includesMetric(rules.policyOf(path)?.rollout?.metrics, metric))
      throw new ServiceError('invalid-body', `the metric ${name} cannot work`, {
        errors: [{ pointer: `/rollout/metrics/${at}`, detail: now.problem }],
      });
    const warnings = queryWarnings(metric, control);
    if (inForce.requiredBy !== null && metrics.length === 1 && control !== null && isPassing(metric, control))
      warnings.push(`the metric ${name} covers no service, so a required rollout would pause`);
    if (inForce.requiredBy === null && (policy.inherits ?? []).length > 0)
      warnings.push(`rollouts of a source ignore the metric ${name}, unless you set rollout.required`);
    if (!includesMetric(inForce.plan.metrics, metric))
      warnings.push(`the metric ${name} has no effect, because ${policyName(inForce.requiredBy ?? path)} prescribes the plan`);
    return [...findingsOf('metric-doubtful', warnings), ...readingWarnings(metric, { path, instances, now, alone })];
  };
  return [...(await Promise.all(metrics.map(check))).flat(), ...findingsOf('metric-doubtful', windowLines({ bake, metrics }))];
}
