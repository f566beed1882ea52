/** The budget for a health check that fails on and off. */
import { expect, test } from 'vitest';
import { type World, candidate, healthy, input, status500 } from '../testing/instance-world.ts';

/** @param results one character per check: `x` fails */
function verdicts(world: World, results: string): readonly string[] {
  world.check(...Array.from(results, (result) => (result === 'x' ? status500 : null)));
  return world.take().filter((line) => /^(?:reject|failed)/.test(line));
}

test.each([
  ['..x.x.x', true],
  ['..xx.xx.x', true],
  [`..x.x${'.'.repeat(20)}x`, true],
  [`..x.x${'.'.repeat(21)}x`, false],
  ['..xx.xx.', false],
  ['xx..x.x.', false],
])('the checks %s reject a candidate: %s', (results, rejects) => {
  const world = healthy();
  world.change(candidate(input(2), input(1)));
  expect(verdicts(world, results)).toEqual(rejects ? ['reject 2 http-probe'] : []);
});

test('the restart that follows a reload does not count', () => {
  const world = healthy({ reloads: true });
  world.change(candidate(input(1, 'b'), input(1)));
  // Both checks come within the minimum uptime.
  world.now -= 5000;
  expect(verdicts(world, '.x.x.x.')).toEqual([]);
  expect(verdicts(world, 'x')).toEqual(['reject 1b http-probe']);
});

test('published values have no budget, and use none of a candidate that needs no switch', () => {
  const world = healthy({ fallback: true });
  world.change(input(2));
  expect(verdicts(world, '..x.x.x.x.')).toEqual([]);
  world.change(candidate(input(2), input(2)));
  expect(verdicts(world, 'x.x.')).toEqual([]);
});
