/** A command for everything that level 14 adds. */
import type { CommandBody } from '../types.ts';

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
];
