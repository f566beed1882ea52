import { expect, test } from 'vitest';
import { distinctStart } from './distinct-start.ts';

test.each([
  ['jdbc:pg://db.prod-eu.internal', ['jdbc:pg://localhost', 'jdbc:pg://db.prod-us.internal'], 'prod-eu.internal'],
  ['jdbc:pg://checkout-staging:5432', ['jdbc:pg://checkout-qa:5432'], 'staging:5432'],
  ['https://example.com', [], 'example.com'],
  ['https://example.com', ['http://example.com'], 'https://example.com'],
  ['100000', ['100001'], '100000'],
  ['hello 😀', ['hello 😁'], '😀'],
])('%s among %j keeps %s', (line, others, kept) => {
  expect(line.slice(distinctStart(line, [line, ...others]))).toBe(kept);
});
