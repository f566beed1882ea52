import { expect, test } from 'vitest';
import { mayReveal, mayRevealInherited } from '../../lib/contract/restricted.ts';
import { grantOf } from '../../lib/contract/rule-changes.ts';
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

const program: Grant = { role: 'viewer', scope: ['a/dev'], reveal: true, revealSources: ['a'] };
const reader: Grant = { role: 'viewer', scope: ['a/dev'], reveal: true };

test('a named source is revealed only to the consumers of the same grant, and nothing below it', () => {
  const grants = [editor, program];
  expect([mayRevealInherited(grants, 'a/dev', 'a'), mayRevealInherited(grants, 'a/prod', 'a')]).toEqual([true, false]);
  expect([mayRevealInherited(grants, 'a/dev', 'a/prod'), mayReveal(grants, 'a'), where(grants)]).toEqual([false, false, ['a/dev']]);
});

test.each<[Grant, Grant, boolean]>([
  [{ role: 'admin', scope: null }, program, true],
  [{ role: 'admin', scope: null }, reader, false],
  [reader, program, false],
  [program, program, true],
  [program, reader, false],
  [program, { role: 'admin', scope: null, reveal: true }, true],
  [program, { role: 'admin', scope: null }, false],
])('an owner with %j and a token with %j reveal the source: %s', (owner, token, reveals) => {
  expect(mayRevealInherited(limitGrants([owner], token), 'a/dev', 'a')).toBe(reveals);
});

test('losing a source counts as a loss of access, unless the permission now covers it', () => {
  expect([[reader], [program], [{ ...reader, scope: ['a'] }]].map((grants) => includesGrants(grants, [program]))).toEqual([
    false,
    true,
    true,
  ]);
});
