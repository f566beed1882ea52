import { describe, expect, test } from 'vitest';
import type { EntryType } from '../contract/model.ts';
import { valueViolation } from './value-violation.ts';

const positionOf = (type: EntryType, value: string): string => {
  const violation = valueViolation(type, value);
  return violation === null ? 'valid' : `${violation.line}:${violation.column}`;
};

describe('valueViolation', () => {
  test.each<[EntryType, string]>([
    ['text', ''],
    ['text', '{not json'],
    ['json', '{"a": [1, -2.5e3, true, null, "\\u00e4\\n"]}'],
    ['json', ' 1 '],
    ['json', '[[],{}]'],
    ['yaml', ''],
    ['yaml', 'a: 1\nb:\n  - x\n'],
    ['yaml', '---\na: 1\n---\nb: 2\n'],
    ['yaml', 'base: &b {x: 1}\nuse:\n  <<: *b\n'],
    ['yaml', '!Ref thing'],
    ['yaml', 'a: &x 1\nb: [*x, *x]\n'],
    ['yaml', 'a: &x {y: 1}\n---\nb: &x 2\nc: *x\n'],
    ['yaml', '\ufeffa: 1\n'],
    ['number', '0'],
    ['number', '-1.5e+10'],
    ['number', '123456789012345678901234567890'],
    ['boolean', 'true'],
    ['boolean', 'false'],
  ])('accepts %s %j', (type, value) => {
    expect(valueViolation(type, value)).toBeNull();
  });

  test.each<[EntryType, string, string]>([
    ['json', '', '1:1'],
    ['json', '{', '1:2'],
    ['json', '{"a":1,}', '1:8'],
    ['json', '{\n  "a": 1,\n  b: 2\n}', '3:3'],
    ['json', '[1 2]', '1:4'],
    ['json', '[1,]', '1:4'],
    ['json', '{"a" 1}', '1:6'],
    ['json', '{"a":1 "b":2}', '1:8'],
    ['json', '"a\nb"', '1:3'],
    ['json', '"\\x"', '1:2'],
    ['json', '"abc', '1:5'],
    ['json', '01', '1:2'],
    ['json', 'nul', '1:1'],
    ['json', '1\n\n2', '3:1'],
    ['json', "{'a':1}", '1:2'],
    ['json', '\ufeff{}', '1:1'],
    ['yaml', 'a: 1\nb: [1, 2\n', '3:1'],
    ['yaml', 'a: b: c', '1:4'],
    ['yaml', 'a: 1\nb: 2\na: 3\n', '3:1'],
    ['yaml', '\tx: 1', '1:1'],
    ['yaml', 'a: *x', '1:4'],
    ['yaml', 'a: *x\nb: &x 1', '1:4'],
    ['yaml', 'a: &x 1\n---\nb: *x', '3:4'],
    ['number', '', '1:1'],
    ['number', '1 ', '1:2'],
    ['number', '+1', '1:1'],
    ['number', '01', '1:2'],
    ['number', '1.', '1:3'],
    ['number', '1e', '1:3'],
    ['number', '0x10', '1:2'],
    ['number', 'NaN', '1:1'],
    ['number', '1\n', '1:2'],
    ['boolean', 'True', '1:1'],
    ['boolean', 'true\n', '1:1'],
    ['boolean', '1', '1:1'],
  ])('refuses %s %j at %s', (type, value, where) => {
    expect(positionOf(type, value)).toBe(where);
  });

  test.each<[EntryType, string, string]>([
    ['number', '10\n', 'a number must have nothing around it: this one ends with a line break'],
    ['number', ' 10', 'a number must have nothing around it: this one begins with white space'],
    ['boolean', 'true ', 'a boolean must have nothing around it: this one ends with white space'],
    ['json', '\ufeff{}', 'JSON has no byte order mark in front: save it as UTF-8 without one'],
    ['yaml', 'a: *x', expect.stringContaining('no anchor with this name comes before this alias') as string],
    ['yaml', '{{- if .Values.on }}\na: 1\n', expect.stringContaining('the line belongs to a template') as string],
    ['yaml', 'a: 1\nimage: {{ repo }}:{{ tag }}\n', expect.stringContaining('the line belongs to a template') as string],
    ['yaml', 'a:\u00a01\nb: 2', expect.stringContaining('the line has a no-break space') as string],
  ])('names the cause where %s is %j', (type, value, detail) => {
    expect(valueViolation(type, value)?.detail).toEqual(detail);
  });

  test.each<[EntryType, string]>([
    ['json', '{"pw": hunter2}'],
    ['json', 'hunter2'],
    ['yaml', 'pw: *hunter2'],
    ['yaml', 'pw: >hunter2'],
    ['yaml', 'pw: |-hunter2'],
    ['yaml', 'pw: !hunter2! x'],
    ['yaml', 'pw: !a!hunter2'],
    ['yaml', '> ]hunter2'],
    ['yaml', '%YAML hunter2\n---\na: 1'],
    ['number', 'hunter2'],
    ['boolean', 'hunter2'],
  ])('never repeats what may be a password: %s %j', (type, value) => {
    expect(valueViolation(type, value)?.detail).toEqual(expect.not.stringContaining('hunter2'));
  });

  test('survives deep nesting', () => {
    expect(positionOf('json', '['.repeat(200_000))).toBe('1:200001');
    const [deep, tooDeep] = [100, 101].map((levels) => `${'['.repeat(levels)}${']'.repeat(levels)}`) as [string, string];
    expect(valueViolation('yaml', deep)).toBeNull();
    expect(valueViolation('yaml', tooDeep)).toMatchObject({ detail: 'it is nested too deeply: at most 100 levels', line: 1 });
  });

  test.each([
    ['flow', '['.repeat(20_000)],
    ['blocks', Array.from({ length: 1_000 }, (_, level) => `${' '.repeat(level)}a:`).join('\n')],
    ['lists', `${'- '.repeat(20_000)}x`],
  ])('refuses deep nesting of %s with its own message, before anything recurses into it', (_what, value) => {
    expect(valueViolation('yaml', value)?.detail).toBe('it is nested too deeply: at most 100 levels');
  });

  test('validates thousands of keys in one map in less than quadratic time', () => {
    const many = Array.from({ length: 20_000 }, (_, at) => `key${at}: ${at}`).join('\n');
    expect(valueViolation('yaml', many)).toBeNull();
    expect(positionOf('yaml', `${many}\nkey7: 1`)).toBe('20001:1');
  });
});
