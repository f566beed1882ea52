import { expect, test } from 'vitest';
import { conditionText, readConditions } from './conditions.ts';

test('parses formatted conditions, whatever a value contains', () => {
  const conditions = [
    { claim: 'groups', is: 'platform-team' },
    { claim: '/kubernetes.io/namespace', is: 'a = b starts with c' },
    { claim: 'sub', startsWith: 'repo:acme/x=y/' },
  ];
  expect(readConditions(`\n${conditions.map(conditionText).join('\n\n  ')}\n`)).toEqual({ conditions });
  expect(readConditions('groups')).toEqual({ fault: 'groups' });
  expect(readConditions('= x')).toEqual({ fault: '= x' });
  expect(readConditions('')).toEqual({ conditions: [] });
});

test('rejects unsupported operators', () => {
  for (const line of ['groups != readers', 'groups == readers', 'sub ^= repo:acme/', 'sub =~ repo:.*'])
    expect(readConditions(`groups = a\n${line}`)).toEqual({ fault: line });
  const odd = [{ claim: 'odd!', is: '=x' }];
  expect(readConditions(odd.map(conditionText).join('\n'))).toEqual({ conditions: odd });
});

test('accepts quotes around a value, and keeps quotes that belong to it', () => {
  expect(readConditions(`groups = "sales"\nsub starts with 'a:'`)).toEqual({
    conditions: [
      { claim: 'groups', is: 'sales' },
      { claim: 'sub', startsWith: 'a:' },
    ],
  });
  for (const is of ['"sales"', ' a ', '"'])
    expect(readConditions(conditionText({ claim: 'c', is }))).toEqual({ conditions: [{ claim: 'c', is }] });
});
