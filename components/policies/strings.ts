import type { Plan } from '../../lib/contract/rollouts.ts';

export function planText({ stages, bake, maxUnavailable, minInstances, requireHealthCheck }: Plan): string {
  return [
    `Stages: ${stages.join('%, ')}%. Bake time per stage: ${bake}.`,
    maxUnavailable === undefined ? [] : `Maximum unavailable per service: ${maxUnavailable}.`,
    minInstances === undefined ? [] : `Minimum of instances: ${minInstances}.`,
    requireHealthCheck === true ? 'Every instance needs a health check.' : [],
  ]
    .flat()
    .join(' ');
}
