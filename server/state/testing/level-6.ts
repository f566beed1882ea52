/** A sample of every command and field that level 6 adds. */
import type { CommandBody } from '../types.ts';

const REQUEST = { type: 'step-change', namespace: 'shop', number: 0, iteration: 0, after: null } as const;

export const LEVEL_6_SAMPLES: readonly CommandBody[] = [
  { type: 'local-sign-in', person: 'person_1', secretIndex: 7, passwordHash: 'hash', endsSessions: true },
  { type: 'update-user', person: 'person_1', name: null, groups: ['leads'] },
  { type: 'revoke-invitation', person: 'person_1' },
  {
    ...REQUEST,
    step: {
      kind: 'create',
      title: 'Rename',
      description: '',
      draft: false,
      reverts: null,
      aliases: ['ci'],
      changes: [{ op: 'delete', key: 'k', revision: 1, type: null, value: null, description: null }],
      origin: 'apply',
      part: { index: 2, count: 2, follows: 1 },
    },
  },
  { ...REQUEST, number: 2, iteration: 1, step: { kind: 'supersede', text: 'A later commit', keeps: false } },
  {
    type: 'redact',
    by: { keyId: 'key_1', name: 'ann' },
    message: 'Why',
    length: 8,
    rows: [{ table: 'audit', id: 7, size: 20, checksum: 513, spans: [{ field: 0, at: 3 }] }],
  },
  { type: 'encrypt-webhooks', epoch: 9, rows: [{ name: 'deploy', revision: 2, content: 'envelope:AQ==' }] },
  {
    type: 'audit-reads',
    reads: [{ action: 'secret.refused', actor: { keyId: 'key_1', name: 'ann' }, namespace: 'shop', key: 'k', revision: null, message: '' }],
  },
];
