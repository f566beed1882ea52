import { describe, expect, test } from 'vitest';
import { parseTransaction } from './transaction.ts';
import { entryJson } from './value.ts';

const body = (...operations: readonly object[]): string => JSON.stringify(operations.map((KV) => ({ KV })));
const base64 = (text: string): string => Buffer.from(text).toString('base64');

describe('a transaction', () => {
  test('is read with its values as text, and names of fields in any letter case', () => {
    expect(parseTransaction(body({ Verb: 'set', Key: 'a/b', Value: base64('ü'), Flags: 0 }))).toEqual([
      { verb: 'set', path: 'a/b', value: 'ü' },
    ]);
    expect(parseTransaction('[{"kv":{"verb":"check-index","key":"a/b","index":7}}]')).toEqual([
      { verb: 'check-index', path: 'a/b', index: 7 },
    ]);
    expect(parseTransaction(body({ Verb: 'cas', Key: 'a/b', Value: null }))).toEqual([{ verb: 'cas', path: 'a/b', value: '', index: 0 }]);
  });

  test.each([
    ['{', 'not JSON'],
    ['{}', 'a list of operations'],
    ['[{"Node":{}}]', 'Operation 0'],
    [body({ Verb: 'lock', Key: 'a' }), 'the verb "lock"'],
    [body({ Verb: 'set', Key: 'a', Value: '%%' }), 'not base64'],
    [body({ Verb: 'set', Key: 'a', Value: Buffer.from([0xff]).toString('base64') }), 'not UTF-8'],
    [body({ Verb: 'set', Key: 'a', Value: Buffer.from([0x1f, 0x8b]).toString('base64') }), 'set gzip = false'],
    [body({ Verb: 'set', Key: `a/tfstate.${'0'.repeat(32)}/1`, Value: Buffer.from([0x82]).toString('base64') }), 'max-value-bytes'],
    [body({ Verb: 'set', Key: 'a', Flags: 5 }), 'keeps no flags'],
    [body({ Verb: 'get', Key: 'a', Session: 'x' }), 'session'],
    [body(...Array.from({ length: 129 }, () => ({ Verb: 'get', Key: 'a' }))), '129 > 128'],
  ])('that is invalid is refused as a whole: %s', (text, reason) => {
    expect(() => parseTransaction(text)).toThrow(reason);
  });
});

test('shows an entry with its value in base64, and an empty one as null', () => {
  expect(entryJson({ path: 'a', value: 'test', created: 2, changed: 5 })).toEqual({
    LockIndex: 0,
    Key: 'a',
    Flags: 0,
    Value: 'dGVzdA==',
    CreateIndex: 2,
    ModifyIndex: 5,
  });
  expect(entryJson({ path: 'a', value: '', created: 2, changed: 5 })).toMatchObject({ Value: null });
});
