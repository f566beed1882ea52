/** A command for everything that level 14 adds. */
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

export const LEVEL_14_SAMPLES: readonly CommandBody[] = [
  { type: 'agree-stops', namespace: 'shop', stops: [], manages: true },
  { type: 'agree-stops', namespace: 'shop', stops: [{ key: 'port', id: 7, revision: 3 }], overwrites: true },
  {
    type: 'step-change',
    namespace: 'shop',
    number: 0,
    iteration: 0,
    after: null,
    step: {
      kind: 'create',
      title: 'Deploy',
      description: '',
      draft: false,
      reverts: null,
      aliases: [],
      changes: [{ op: 'delete', key: 'port', revision: 3, type: null, value: null, description: null }],
      origin: 'apply',
      reveals: true,
    },
  },
  { type: 'note-instance', namespace: 'shop' },
  { type: 'step-change', ...target, step: { kind: 'rollout-preempt', id: '2.0.a', text: 'it made way for the undo #3', requeues: true } },
  { type: 'step-change', ...target, step: { kind: 'auto-publish', text: '', plan } },
  { ...publication, notTested: 'new-namespace' },
  { ...publication, rollout: { id: '2.0.a', sequence: 3 }, silent: [], notTested: 'down' },
  { ...publication, rollout: { id: '2.0.a', sequence: 3 }, silent: [], downServices: ['web'] },
];
