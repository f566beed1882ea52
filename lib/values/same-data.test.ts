import { expect, test } from 'vitest';
import { hasSameData } from './same-data.ts';

test.each([
  ['text', 'true', 'boolean', 'true', true],
  ['json', '{"a":5,"b":2}', 'json', '{\n  "b": 2,\n  "a": 5\n}\n', true],
  ['text', '{"a":5}', 'json', '{ "a": 5 }', true],
  ['json', '{"a":[1,"x"]}', 'yaml', 'a:\n  - 1\n  - x # note\n', true],
  ['text', '{"a":5}', 'text', '{ "a": 5 }', false],
  ['text', '{"a":', 'json', '{}', false],
  ['json', '{"a":5}', 'json', '{"a":"5"}', false],
  ['json', '[1,2]', 'json', '[2,1]', false],
  ['json', '[]', 'json', '{}', false],
  ['json', '{"a":1}', 'json', '{"a":1,"b":null}', false],
  ['json', '[9007199254740993]', 'json', '[9007199254740992]', false],
  ['yaml', 'a: !Ref x', 'yaml', 'a: !Sub x', false],
  ['yaml', 'a: .inf', 'yaml', 'a: null', false],
  ['yaml', 'a: 1\n---\nb: 1', 'yaml', 'a: 1', false],
] as const)('%s %j and %s %j have the same data: %s', (typeA, valueA, typeB, valueB, expected) => {
  const [a, b] = [
    { type: typeA, value: valueA },
    { type: typeB, value: valueB },
  ];
  expect([hasSameData(a, b), hasSameData(b, a)]).toEqual([expected, expected]);
});
