import { expect, test } from 'vitest';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { droppedRules } from './dropped-rules.ts';

const POLICIES: Readonly<Record<string, PolicyContent>> = {
  shop: { protected: true, except: ['shop/dev'] },
  'shop/prod': { label: 'production', restricted: ['pin'] },
  'shop/test': { label: 'test' },
  'shop/prod/limits': { review: { approvals: 1 } },
};

test.each([
  ['shop/prod-us', 'pin', true, []],
  ['shop/prod-us', 'pin', false, ['label', 'restricted keys']],
  ['shop/dev', 'limits/daily', true, ['approval']],
  ['shop/dev', 'limits/daily', false, ['approval', 'protection', 'label', 'restricted keys']],
  ['shop/test', 'pin', true, ['label']],
  ['shop/prod/us', 'pin', false, []],
])('a duplicate as %s with the key %s (by an administrator: %s) drops %j', (target, key, isAdmin, expected) => {
  expect(droppedRules({ source: 'shop/prod', target, keys: [key], isAdmin }, (path) => POLICIES[path])).toEqual(expected);
});
