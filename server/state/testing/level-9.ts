/** A command for everything that level 9 adds. */
import type { CommandBody } from '../types.ts';
import { LEVEL_7_SAMPLES } from './level-7.ts';

const ADDED = { keys: [{ key: 'mode', revision: 2, previous: 1 }], healthyMs: 20_000, sources: ['shared'] };

const METRICS = [{ name: 'errors', query: 'up', max: 0.5 }];

export const LEVEL_9_SAMPLES: readonly CommandBody[] = [
  ...LEVEL_7_SAMPLES.flatMap((body) => (body.type === 'hold-restarts' ? { ...body, hold: { ...body.hold, ...ADDED } } : [])),
  ...LEVEL_7_SAMPLES.flatMap((body) =>
    body.type === 'step-change' && body.step.kind === 'rollout-start'
      ? { ...body, step: { ...body.step, plan: { ...body.step.plan, metrics: METRICS } } }
      : [],
  ),
];
