/** The client's promise about version tokens. `CONFMAN_SEEDS` runs more seeds. */
import { expect, test } from 'vitest';
import { buildAndLoad } from '../bundled.ts';
import { simulatedSystem } from '../rollouts/bundle.ts';
import type * as Tokens from './tokens.ts';

const { runTokens } = await buildAndLoad<typeof Tokens>('testing/sim/bad-node/tokens.ts', [simulatedSystem]);
const SEEDS = Number(process.env['CONFMAN_SEEDS'] ?? 8);

test('no result is older than its token, and saved values are still used', async () => {
  const runs: Awaited<ReturnType<typeof runTokens>>[] = [];
  for (let seed = 1; seed <= SEEDS; seed++) runs.push(await runTokens(seed));
  expect(runs.flatMap(({ violations }, at) => violations.map((text) => `seed ${at + 1}: ${text}`))).toEqual([]);
  expect(runs.some(({ saved }) => saved.withToken > 0)).toBe(true);
  expect(runs.some(({ saved }) => saved.without > 0)).toBe(true);
});
