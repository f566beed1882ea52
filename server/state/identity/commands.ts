/** Commands about API keys, users, access rules and policies. */
import { REVEAL_SOURCES_LEVEL } from '../levels.ts';
import { ROLES } from '../../../lib/contract/model.ts';
import { applyCreateKey } from './apply/create-key.ts';
import { applyGuard, applyPutDocument } from './apply/documents.ts';
import { endSessions, recordSignIns, signIn } from './apply/people.ts';
import { applyRevokeKey } from './apply/revoke-key.ts';
import { applySeed } from './apply/seed.ts';
import { applyTouchKeys } from './apply/touch-keys.ts';
import { DOCUMENT_KINDS, type PeopleCommandBody } from './types.ts';
import type { Commands } from '../commands/declaration.ts';
import {
  addedAtLevel,
  checked,
  count,
  flag,
  list,
  storedAsName,
  nullable,
  object,
  oneOf,
  optionalAs,
  sinceLevel,
  text,
  value,
} from '../commands/fields.ts';
import { AUDIT_READS_FIELDS } from '../restricted/types.ts';
import { applyAuditReads } from '../restricted/commands.ts';

/** Owner of a personal key. Dropping it below command level 3 would make the key independent of its owner, so that is an error. */
const person = checked(sinceLevel(3, optionalAs(text, null), undefined), (id, coding) => {
  if (id !== undefined) coding.needs(3);
});

export const ACCESS_COMMANDS: Commands<'seed' | 'create-key' | 'revoke-key' | 'touch-keys' | 'audit-reads' | PeopleCommandBody['type']> = {
  seed: {
    level: 1,
    scope: 'group',
    fields: { keyId: text, name: text, secretHash: text, encryptionKeyId: addedAtLevel(5, text) },
    apply: applySeed,
  },
  'create-key': {
    level: 1,
    scope: 'group',
    fields: {
      id: text,
      name: text,
      role: oneOf(ROLES),
      scope: nullable(list(text)),
      expiresAtMs: nullable(count),
      secretHash: text,
      person,
      reveal: addedAtLevel(4, flag),
      revealSources: addedAtLevel(REVEAL_SOURCES_LEVEL, list(text)),
    },
    apply: applyCreateKey,
  },
  'revoke-key': { level: 1, scope: 'group', fields: { id: text }, apply: applyRevokeKey },
  'touch-keys': { level: 1, scope: 'group', fields: { uses: list(object({ id: text, atMs: count })) }, apply: applyTouchKeys },
  'audit-reads': { level: 4, scope: 'group', fields: AUDIT_READS_FIELDS, apply: applyAuditReads },
  'put-document': {
    level: 3,
    scope: 'group',
    fields: {
      kind: oneOf(DOCUMENT_KINDS),
      name: text,
      expectedEpoch: count,
      content: storedAsName('contentBytes', nullable(value)),
      message: text,
      weakens: flag,
      sharing: addedAtLevel(10, flag),
      restricts: addedAtLevel(4, flag),
    },
    apply: applyPutDocument,
  },
  'sign-in': {
    level: 3,
    scope: 'group',
    fields: { id: text, issuer: text, subject: text, name: text, email: nullable(text), claims: storedAsName('claimsBytes', value) },
    apply: signIn,
  },
  'end-sessions': { level: 3, scope: 'group', fields: { person: text, everywhere: flag }, apply: endSessions },
  'tell-sign-ins': {
    level: 3,
    scope: 'group',
    fields: {
      node: text,
      byKey: list(object({ id: text, name: text, times: count })),
      refused: list(object({ reason: text, times: count })),
    },
    apply: recordSignIns,
  },
  guard: { level: 3, scope: 'group', fields: { epoch: count, restricts: addedAtLevel(4, flag) }, apply: applyGuard },
};
