/** Reads the fields of a rollout plan as people type them. The API validates the result. */
import { effectiveBake, metricsText } from '../../lib/contract/rollout-metrics.ts';
import type { Plan } from '../../lib/contract/rollouts.ts';

/** Accepts `50%, 100%` as well as `50 100`. @throws Error if a stage is not a whole number */
export function parseStages(text: string): number[] {
  const stages = text.split(/[\s,%]+/).filter(Boolean);
  if (stages.length === 0 || !stages.every((stage) => /^\d{1,3}$/.test(stage)))
    throw new Error('Enter whole percentages, such as 10%, 50%, 100%');
  return stages.map(Number);
}

/** A number of instances, or a percentage. */
export function parseLimit(text: string): number | string {
  return /^\d+$/.test(text) ? Number(text) : text.replaceAll(' ', '');
}

export function planText(plan: Plan, skipsBake = false): string {
  return `Stages: ${plan.stages.join('%, ')}%. ${planRulesText(plan, skipsBake)}`;
}

/** A plan without its stages. A rollout that skips its bake times skips its metrics too. */
export function planRulesText(
  { bake, maxUnavailable, minInstances, requireHealthCheck, healthUrl, metrics = [] }: Plan,
  skipsBake = false,
): string {
  return [
    skipsBake ? [] : `Bake time per stage: ${effectiveBake({ bake, metrics })}.`,
    maxUnavailable === undefined ? [] : `Maximum unavailable per service: ${maxUnavailable}.`,
    minInstances === undefined ? [] : `Minimum instances: ${minInstances}.`,
    requireHealthCheck === true ? 'Every instance needs a health check.' : [],
    healthUrl === undefined ? [] : `Health URL: ${healthUrl}.`,
    skipsBake || metrics.length === 0 ? [] : `Metrics: ${metricsText(metrics)}.`,
  ]
    .flat()
    .join(' ');
}
