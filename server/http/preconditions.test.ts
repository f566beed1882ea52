/** Tests conditional reads, and preconditions for changes of policies and access rules. */
import { describe, expect, test } from 'vitest';
import type { ApiRequest } from './exchange.ts';
import { expectedRevision, isUnchanged } from './preconditions.ts';

const of = (headers: ApiRequest['headers']): number | null => expectedRevision({ headers } as ApiRequest);

describe('the revision that a change demands', () => {
  test.each([
    [{}, null],
    [{ 'if-none-match': '*' }, 0],
    [{ 'if-match': '"3"' }, 3],
    [{ 'if-match': ' 17 ' }, 17],
    [{ 'if-match': '"3-gzip"' }, 3],
  ])('by %j is %s', (headers, revision) => {
    expect(of(headers)).toBe(revision);
  });

  test.each([
    [{ 'if-none-match': '"3"' }, 'If-None-Match: a write accepts only *'],
    [{ 'if-none-match': '*', 'if-match': '"3"' }, 'cannot be used together'],
    [{ 'if-match': '*' }, 'If-Match: name one version'],
    [{ 'if-match': '"3", "4"' }, 'If-Match: name one version'],
    [{ 'if-match': '"5:42"' }, 'If-Match: name the revision'],
    [{ 'if-match': '"0"' }, 'If-Match: name the revision'],
  ])('by %j is refused with what would be right', (headers, detail) => {
    expect(() => of(headers)).toThrow(detail);
  });
});

test.each([
  ['"abc-gzip"', '"abc"', true],
  ['"x", W/"abc-br"', '"abc"', true],
  ['"abc-br"', '"abc-br"', true],
  ['"abc-br-gzip"', '"abc-br"', true],
  ['"abc"', '"abc-br"', false],
  ['"abd-gzip"', '"abc"', false],
])('after compression by a proxy, %s matches %s: %s', (known, tag, expected) => {
  expect(isUnchanged(known, tag)).toBe(expected);
});
