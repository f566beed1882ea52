import { expect, test } from 'vitest';
import { nearNames } from './near-names.ts';

const names = ['payments/staging', 'payments/prod', 'payments/prod/eu', 'search/prod', 'web'];

test.each([
  ['payments/stagin', ['payments/staging']],
  ['payments/stagnig', ['payments/staging']],
  ['Payments/Prod', ['payments/prod', 'payments/prod/eu']],
  ['payments/prod/eu/west', ['payments/prod/eu', 'payments/prod']],
  ['limits', []],
  ['wbe', ['web']],
  ['web', []],
])('for %s suggests %j', (name, near) => {
  expect(nearNames(name, names)).toEqual(near);
});
