/** A command for everything that level 11 adds. */
import type { CommandBody } from '../types.ts';
import { LEVEL_4_SAMPLES } from './samples.ts';

const wait = { cause: 'rollout', namespace: 'shared', number: 2 } as const;

export const LEVEL_11_SAMPLES: readonly CommandBody[] = LEVEL_4_SAMPLES.flatMap((body): CommandBody | CommandBody[] => {
  if (body.type === 'publish-change' && body.silent !== undefined) return { ...body, untested: { names: ['pay'], count: 2 } };
  if (body.type !== 'step-change') return [];
  if (body.step.kind === 'rollout-control') return { ...body, step: { ...body.step, automatic: true } };
  if (body.step.kind !== 'auto-publish' || body.step.plan === undefined) return [];
  return [
    { ...body, step: { ...body.step, wait } },
    { ...body, step: { kind: 'rollout-wait', wait } },
    { ...body, step: { kind: 'rollout-wait', wait: null } },
  ];
});
