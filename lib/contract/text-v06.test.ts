import { expect, test } from 'vitest';
import { linkConflictOf } from './text-v06.ts';

const MISSING = 'there is no namespace shop/copy: create it first';

test.each([
  [MISSING, { reason: 'missing-namespace', namespace: 'shop/copy' }],
  [
    'base is not shared with shop: check its name, or have its administrator add that to sharedWith',
    { reason: 'not-shared', namespace: 'base' },
  ],
  [
    'shop requires 2 approvals, and its source base would not: a source has to require at least what its consumers do',
    { reason: 'weaker-source', namespace: 'base', consumer: 'shop', requirement: '2 approvals' },
  ],
  ['shop cannot inherit from itself', undefined],
])('reads the link conflict of a 0.6.0 node: %s', (detail, link) => {
  expect(linkConflictOf({ code: 'link-conflict', detail })).toEqual(link);
});

test('the code and the field take precedence over the text', () => {
  const link = { reason: 'not-shared', namespace: 'base' } as const;
  expect(linkConflictOf({ code: 'link-conflict', detail: MISSING, link })).toBe(link);
  expect(linkConflictOf({ code: 'namespace-not-found', detail: MISSING })).toBeUndefined();
});
