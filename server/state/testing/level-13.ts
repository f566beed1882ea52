/** A command for everything that level 13 adds. */
import type { CommandBody } from '../types.ts';
import { put } from './harness.ts';

const target = { namespace: 'shop', number: 2, iteration: 1, after: null };
const plan = { stages: [100], bake: '2m', timeout: '5m', maxSilent: 5 };
const publication = { type: 'publish-change', ...target, approvals: [], emergency: null, createNamespace: true } as const;
const change = { op: 'delete', key: 'port', revision: 3, type: null, value: null, description: null } as const;

export const LEVEL_13_SAMPLES: readonly CommandBody[] = [
  { type: 'agree-stops', namespace: 'shop', stops: [{ key: 'port', id: 7, revision: 3 }] },
  { type: 'write', namespace: 'shop', operations: [put('port', '80')], message: '', createNamespace: true, ownEmergencies: [1] },
  {
    type: 'step-change',
    ...target,
    step: {
      kind: 'create',
      title: 'Outage',
      description: '',
      draft: false,
      reverts: null,
      aliases: [],
      changes: [change],
      forEmergency: true,
    },
  },
  { type: 'step-change', ...target, step: { kind: 'supersede', text: 'Later', keeps: false, continued: ['port'] } },
  {
    type: 'step-change',
    ...target,
    step: { kind: 'rollout-start', plan, history: 'c.l', approvals: [], excused: { healthUrl: true, metrics: ['errors'] } },
  },
  { ...publication, ownEmergencies: [1] },
  { ...publication, rollout: { id: '2.0.a', sequence: 3 }, silent: [], unaffected: true },
  {
    type: 'create-key',
    id: 'k3',
    name: 'app',
    role: 'viewer',
    scope: ['shop'],
    expiresAtMs: null,
    secretHash: 'cd',
    reveal: true,
    revealSources: ['shared'],
  },
  { type: 'put-namespace', namespace: 'shop', description: 'Shop', owner: null, ifMatch: { term: 2, index: 7 } },
  { type: 'put-namespace', namespace: 'shop', description: null, owner: 'ops', ifAbsent: true },
  {
    type: 'write',
    namespace: 'shop',
    operations: [{ op: 'describe', key: 'port', description: 'New', ifDescription: '' }],
    message: '',
    createNamespace: false,
  },
];
