import { expect, test } from 'vitest';
import { widenings } from './rule-changes.ts';
import type { AccessRule } from './schemas/people.ts';

const TEAM = { claim: 'groups', is: 'team' };
const rule: AccessRule = { issuer: 'local', when: [TEAM, { claim: 'level', is: 2 }], role: 'editor', namespaces: ['shop', '*/dev'] };

test.each<[Partial<AccessRule>, string]>([
  [{ issuer: 'https://id.example.com' }, 'trusts the issuer'],
  [{ when: [TEAM] }, 'applies to groups = team instead'],
  [{ role: 'admin' }, 'grants admin instead of editor'],
  [{ namespaces: undefined }, 'all namespaces'],
  [{ namespaces: ['shop/prod', 'pay'] }, 'also applies to pay'],
  [{ namespaces: ['*/prod'] }, 'also applies to */prod'],
  [{ namespaces: ['shopping'] }, 'also applies to shopping'],
  [{ reveal: true }, 'restricted values'],
])('%j widens', (change, text) => {
  expect(widenings({ rule }, { ...rule, ...change }).join()).toContain(text);
});

test.each<Partial<AccessRule>>([
  {},
  { when: [{ claim: 'level', is: '2' }, TEAM, { claim: 'sub', is: 'ana' }] },
  { role: 'viewer' },
  { namespaces: ['shop/*', 'pay/dev/eu', '*/dev/eu'] },
  { reveal: false },
])('%j does not widen', (change) => {
  expect(widenings({ rule }, { ...rule, ...change })).toEqual([]);
});
