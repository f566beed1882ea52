import { describe, expect, test } from 'vitest';
import { goDurationMs } from './duration.ts';
import { readParameters, writeParameters } from './parameters.ts';

const read = (query: string) => readParameters(new URLSearchParams(query));
const write = (query: string) => writeParameters(new URLSearchParams(query));

test.each([
  ['60000ms', 60_000],
  ['1m30s', 90_000],
  ['1.5h', 5_400_000],
  ['500us', 0.5],
  ['0', 0],
  ['10', null],
  ['5 s', null],
  ['-5s', null],
  ['', null],
])('reads the duration %j as Go does', (text, ms) => {
  expect(goDurationMs(text)).toBe(ms);
});

describe('parameters of a read', () => {
  test('count by being present, whatever their value', () => {
    expect(read('recurse').form).toBe('entries');
    expect(read('recurse=').form).toBe('entries');
    expect(read('keys=True&seperator=/')).toMatchObject({ form: 'keys', separator: '/' });
    expect(read('raw&pretty&unheard-of=1').form).toBe('raw');
  });

  test('set the consistency mode and the index that the caller has seen', () => {
    expect(read('')).toMatchObject({ mode: 'linearizable', index: null, waitMs: 300_000 });
    expect(read('stale&index=12&wait=60000ms')).toMatchObject({ mode: 'eventual', index: 12, waitMs: 60_000 });
    expect(read('index=0&wait=0s')).toMatchObject({ index: null, waitMs: 300_000 });
    expect(read('index=3&wait=2h').waitMs).toBe(600_000);
  });

  test.each([
    ['stale&consistent', 'conflicting'],
    ['index=x', 'Invalid index'],
    ['wait=soon', 'Invalid wait time'],
    ['dc=dc2', 'datacenter'],
  ])('are refused if invalid: %s', (query, reason) => {
    expect(() => read(query)).toThrow(reason);
  });
});

describe('parameters of a write', () => {
  test('accept flags that carry no information', () => {
    expect(write('flags=0&cas=0')).toEqual({ cas: 0, recurse: false });
    expect(write('flags=3304740253564472344')).toEqual({ cas: null, recurse: false });
  });

  test.each([
    ['flags=42', 'keeps no flags'],
    ['acquire=x', 'locks'],
    ['release=x', 'locks'],
    ['recurse&cas=1', 'Conflicting flags'],
    ['cas=new', 'ModifyIndex'],
  ])('are refused rather than ignored: %s', (query, reason) => {
    expect(() => write(query)).toThrow(reason);
  });
});
