/** A command for everything that level 14 adds to rollouts. */
import type { CommandBody } from '../types.ts';

const target = { namespace: 'shop', number: 2, iteration: 1, after: null };
const publication = { type: 'publish-change', ...target, approvals: [], emergency: null, createNamespace: true } as const;
const plan = {
  stages: [100],
  bake: '2m',
  timeout: '5m',
  maxSilent: 5,
  metrics: [{ name: 'errors', query: 'e', max: 1, except: ['cron'] }],
};

export const LEVEL_14_ROLLOUT_SAMPLES: readonly CommandBody[] = [
  { type: 'note-instance', namespace: 'shop' },
  { type: 'step-change', ...target, step: { kind: 'rollout-preempt', id: '2.0.a', text: 'it made way for the undo #3', requeues: true } },
  { type: 'step-change', ...target, step: { kind: 'auto-publish', text: '', plan } },
  { ...publication, notTested: 'new-namespace' },
  { ...publication, rollout: { id: '2.0.a', sequence: 3 }, silent: [], notTested: 'down' },
  { ...publication, rollout: { id: '2.0.a', sequence: 3 }, silent: [], downServices: ['web'] },
];
