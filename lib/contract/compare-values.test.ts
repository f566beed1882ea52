import { expect, test } from 'vitest';
import { type Content, compareValues } from './compare-values.ts';

const ONE: Content = { op: 'put', value: '1', type: 'text' };

test.each<[Content, string]>([
  [ONE, 'equal'],
  [{ ...ONE, value: '2' }, 'different'],
  [{ ...ONE, type: 'number' }, 'different'],
  [{ op: 'delete', mayBeGuess: true }, 'different'],
  [{ ...ONE, value: null }, 'unknown'],
  [{ ...ONE, mayBeGuess: true }, 'unknown'],
  [{ ...ONE, value: '2', mayBeGuess: true }, 'unknown'],
])('%j is %s, in both directions', (other, result) => {
  expect([compareValues(ONE, other), compareValues(other, ONE)]).toEqual([result, result]);
});
