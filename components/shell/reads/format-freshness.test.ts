import { expect, test } from 'vitest';
import { withoutHistories } from './format-freshness.ts';

test.each([
  ['5:41', '5:41'],
  ['23a198a7.c94eee55/5:41', '5:41'],
  ['23a198a7.c94eee55/eu=15:181,23a198a7.c94eee55/g1=2:7', 'eu=15:181,g1=2:7'],
  ['eu=15:181,23a198a7.c94eee55/g1=2:7', 'eu=15:181,g1=2:7'],
])('the token %s is shown as %s', (token, shown) => {
  expect(withoutHistories(token)).toBe(shown);
});
