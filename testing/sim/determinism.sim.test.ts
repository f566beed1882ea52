import { expect, test } from 'vitest';
import { loadBundled } from './bundled.ts';
import type * as Simulation from './simulation.ts';

const { simulate } = await loadBundled<typeof Simulation>('testing/sim/simulation.ts');

async function traced(options: Simulation.SimulationOptions) {
  const lines: string[] = [];
  const { alarm, traceHash, events, counts } = await simulate({ ...options, trace: (line) => void lines.push(line) });
  return { alarm, traceHash, events, counts, lines };
}

test('a seed gives the same trace every time, readable or not, and another seed gives another', async () => {
  const [plain, real] = [
    { seed: 1, kind: 'reference' },
    { seed: 4, kind: 'sqlite' },
  ] as const;
  const first = [await traced(plain), await traced(real)];
  expect([await traced(plain), await traced(real)]).toEqual(first);
  expect(first.map(({ alarm }) => alarm)).toEqual([null, null]);
  expect((await simulate(plain)).traceHash).toBe(first[0]?.traceHash);
  expect((await simulate({ ...plain, seed: real.seed })).traceHash).not.toBe(first[0]?.traceHash);
});
