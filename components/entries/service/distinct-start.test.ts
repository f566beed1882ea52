import { expect, test } from 'vitest';
import { distinctStart, majorityOf, omittedStart } from './distinct-start.ts';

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

test('a line that loses its start keeps its distinct part and its end, and fills half of the space', () => {
  const line = 'x'.repeat(60);
  for (let capacity = 8; capacity < 70; capacity++)
    for (let distinctAt = 0; distinctAt <= line.length; distinctAt++) {
      const start = omittedStart(line, distinctAt, capacity);
      const kept = line.length - start;
      expect(start === 0 || (start <= distinctAt && kept < capacity && kept >= capacity / 2), `${distinctAt} ${capacity}`).toBe(true);
    }
  expect([omittedStart(line, 35, 30), omittedStart(line, 10, 55), omittedStart(line, 59, 60)]).toEqual([35, 0, 0]);
  expect(omittedStart('😀'.repeat(30), 58, 30)).toBe(32);
});

test('a tie has no majority', () => {
  expect([majorityOf(['1', '2', '2']), majorityOf(['1', '2']), majorityOf(['1', '1', '2', '2'])]).toEqual(['2', undefined, undefined]);
});
