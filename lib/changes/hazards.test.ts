import { expect, test } from 'vitest';
import type { PolicyOf } from '../contract/policy.ts';
import { leavesOf } from '../values/leaves.ts';
import type { Edit } from './edit.ts';
import { findHazards } from './hazards.ts';

const PASSWORD = { namespace: 'shop', key: 'db/password', value: 'correct-horse-battery' };
const policyOf: PolicyOf = (path) => (path === 'shop' ? { restricted: ['db/password'] } : undefined);
const CONTEXT = {
  links: new Map([['shop', ['shared']]]),
  entries: [PASSWORD],
  dropped: [{ ...PASSWORD, value: undefined }],
  policyOf,
  leavesOf,
};

function reasonsOf(namespace: string, key: string, value: string): readonly string[] {
  const edit: Edit = { namespace, key, before: null, after: { value, type: value.startsWith('{') ? 'json' : 'text' } };
  return findHazards([edit], CONTEXT).map(({ reason }) => reason);
}

test.each([
  ['shared', 'db/password', PASSWORD.value, 'is restricted in shop, but not in shared'],
  ['shop', 'db', '{"password": "another"}', 'as a field of db'],
  ['shop', 'db/url', `postgres://shop:${PASSWORD.value}@db`, 'would show the restricted value of db/password'],
  ['shop', 'database/password', 'another', 'may be the restricted db/password under another name'],
  ['shop', 'db/password', 'ENC[AES256_GCM,data:abc]', 'still encrypted with SOPS'],
])('a write to %s of %s = %s is a hazard', (namespace, key, value, reason) => {
  expect(reasonsOf(namespace, key, value)).toEqual([expect.stringContaining(reason)]);
});

test('a value that has nothing of a restricted one is no hazard', () => {
  expect(reasonsOf('shop', 'db/url', 'postgres://db')).toEqual([]);
});
