import { describe, expect, test } from 'vitest';
import { pairFrom } from './revisions.ts';
import { sourceOf } from '../../lib/contract/text-v06.ts';

describe('what an address compares', () => {
  test.each([
    [null, null, { from: 8, to: 9 }],
    [null, '5', { from: 4, to: 5 }],
    ['2', '5', { from: 2, to: 5 }],
    ['5', '2', { from: 5, to: 2 }],
    ['0', '5', { from: 0, to: 5 }],
    [null, '1', { from: 0, to: 1 }],
    ['7', null, { from: 7, to: 9 }],
    ['x', '99', { from: 8, to: 9 }],
    ['-1', '1.5', { from: 8, to: 9 }],
  ])('is for from=%s to=%s %o', (from, to, pair) => {
    expect(pairFrom({ from, to }, 9, null)).toEqual(pair);
  });

  test('never goes below the oldest retained revision unless that is requested', () => {
    expect(pairFrom({ from: null, to: '17' }, 40, 17)).toEqual({ from: 0, to: 17 });
    expect(pairFrom({ from: '3', to: '17' }, 40, 17)).toEqual({ from: 3, to: 17 });
  });
});

test.each([
  ['console-1b2c', 'console'],
  ['cli-1', 'cli'],
  ['sdk-1', 'sdk'],
  ['0af7651916cd', 'api'],
  ['consolation-1', 'api'],
])('says of the request %s that it came by %s', (requestId, source) => {
  expect(sourceOf(requestId)).toBe(source);
});
