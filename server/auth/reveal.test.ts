import { expect, test } from 'vitest';
import { mayReveal } from '../../lib/contract/restricted.ts';
import { grantOf } from './access-rules.ts';
import { type Grant, includesGrants, limitGrants } from './principal.ts';

const editor: Grant = { role: 'editor', scope: null };
const onCall = grantOf({ issuer: 'local', when: [], role: 'viewer', namespaces: ['*/prod'], reveal: true });
const where = (grants: readonly Grant[]): readonly string[] => ['a/dev', 'a/prod', 'b/prod'].filter((name) => mayReveal(grants, name));

test('the reveal permission holds only in the namespaces of its own grant', () => {
  expect(where([editor, onCall, { role: 'admin', scope: ['a'] }])).toEqual(['a/prod', 'b/prod']);
});

test('a personal access token reveals only where both it and its owner may', () => {
  const token: Grant = { role: 'admin', scope: ['a'], reveal: true };
  expect(where(limitGrants([editor], token))).toEqual([]);
  expect(where(limitGrants([editor, onCall], token))).toEqual(['a/prod']);
  expect(where(limitGrants([{ role: 'admin', scope: null }], token))).toEqual(['a/dev', 'a/prod']);
  expect(where(limitGrants([{ role: 'admin', scope: null }], editor))).toEqual([]);
});

test('losing only the reveal permission counts as a loss of access, which ends streams', () => {
  expect([includesGrants([editor], [editor, onCall]), includesGrants([editor, onCall], [onCall])]).toEqual([false, true]);
});
