/** A sample of every command and field that level 7 adds. */
import type { CommandBody } from '../types.ts';

const REQUEST = { type: 'step-change', namespace: 'shop', number: 1, iteration: 1, after: null } as const;
const PLAN = { stages: [1, 100], bake: '2m', timeout: '5m', maxSilent: 5 };
const BASIS = { id: '1.0.a', sequence: 2 };
const ROLLBACK = { kind: 'rollout-control', ...BASIS, action: 'rollback', text: 'Why' } as const;

export const LEVEL_7_SAMPLES: readonly CommandBody[] = [
  {
    ...REQUEST,
    step: {
      kind: 'rollout-start',
      plan: { ...PLAN, maxUnavailable: '25%', minInstances: 3, requireHealthCheck: true },
      history: 'h',
      approvals: [],
    },
  },
  { ...REQUEST, step: { kind: 'auto-publish', text: '', plan: { ...PLAN, maxUnavailable: 2 } } },
  {
    ...REQUEST,
    step: {
      kind: 'rollout-stage',
      ...BASIS,
      stage: 2,
      quota: 2,
      total: 3,
      instances: [{ instance: 'i', name: 'web-1', caller: 'app', service: 'web', checked: true, stage: 1 }],
      repeats: true,
    },
  },
  { ...REQUEST, step: { ...ROLLBACK, cause: 'manual', blamed: [], immediate: true } },
  { ...REQUEST, step: { ...ROLLBACK, cause: 'timeout', blamed: ['i'], failure: { source: 'http-probe', status: 500 } } },
  {
    ...REQUEST,
    step: {
      kind: 'rollout-report',
      id: BASIS.id,
      instance: 'i',
      status: 'rejected',
      reason: 'unhealthy',
      failure: { source: 'health-command', exitCode: 137, signal: 'SIGKILL', timedOut: true },
      healthy: false,
    },
  },
  {
    type: 'hold-restarts',
    hold: {
      namespace: 'shop',
      service: 'web',
      values: 'v',
      kind: 'write',
      instance: 'i',
      name: 'web-1',
      callerId: 'k',
      cause: 'failed',
      failure: { source: 'program', exitCode: 1 },
      changedMs: 5,
    },
  },
  { type: 'release-restarts', holds: { namespace: 'shop', service: 'web', values: null }, reason: 'Why' },
];
