import { expect, test } from 'vitest';
import { afterAcceptance, afterFailure } from './rejection.ts';

const rejected = { first: '2:10', last: '2:12', failure: { source: 'validate' } } as const;
const failure = { source: 'reload' } as const;

test('a further failure keeps the first version, and one of an older state changes nothing', () => {
  expect(afterFailure(rejected, '2:15', failure)).toEqual({ first: '2:10', last: '2:15', failure });
  expect(afterFailure(rejected, '2:9', failure)).toBe(rejected);
});

test.each([
  ['2:9', rejected],
  ['2:12', undefined],
  ['3:20', undefined],
  ['payments=1:4', undefined],
])('only an older state than the rejected one leaves the rejection when it is accepted: %s', (token, expected) => {
  expect(afterAcceptance(rejected, token)).toBe(expected);
});
