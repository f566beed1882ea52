/** A sample of every command and field that level 6 adds. */
import type { CommandBody } from '../types.ts';

export const LEVEL_6_SAMPLES: readonly CommandBody[] = [
  { type: 'local-sign-in', person: 'person_1', secretIndex: 7, passwordHash: 'hash', endsSessions: true },
  { type: 'update-user', person: 'person_1', name: null, groups: ['leads'] },
  { type: 'revoke-invitation', person: 'person_1' },
];
