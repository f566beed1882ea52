/** One bad node of three harms no caller. `CONFMAN_SEEDS` runs more seeds. */
import { describe, expect, test } from 'vitest';
import { buildAndLoad } from '../bundled.ts';
import { simulatedSystem } from '../rollouts/bundle.ts';
import type * as Table from './table.ts';

const { runRow, runOutage, runSlowLink, runSlowNode } = await buildAndLoad<typeof Table>('testing/sim/bad-node/table.ts', [
  simulatedSystem,
]);
const SEEDS = Array.from({ length: Number(process.env['CONFMAN_SEEDS'] ?? 1) }, (_, at) => at + 1);
const FAULTS = ['cut off from all', 'cut off from one node', 'stalled', 'frozen', 'dropping connection requests', 'flapping'] as const;

describe.each(SEEDS)('seed %i', (seed) => {
  test.each([...FAULTS, 'getting requests late'] as const)('a follower that is %s harms no caller', async (fault) => {
    expect(await runRow('follower', fault, seed)).toEqual([]);
  });

  test.each(FAULTS)('a leader that is %s harms no caller', async (fault) => {
    expect(await runRow('leader', fault, seed)).toEqual([]);
  });

  test.each([
    [400_000, null],
    [1_000_000, null],
    [400_000, 'frozen'],
  ] as const)('%i bytes cross a slow shared link once, and replace the saved values; fault: %s', async (bytes, fault) => {
    const downloads = await runSlowLink(bytes, fault, seed);
    expect(downloads.filter(({ value, traffic }) => value !== 'new' || traffic < 1 || traffic > 1.3)).toEqual([]);
  });

  test('a node with a slow link gets an upload once, and is left when a download misses its deadline', async () => {
    expect(await runSlowNode(seed)).toEqual(['list', 'round-robin'].map((address) => ({ address, uploads: 1, value: 'old' })));
  });

  test.each(['frozen', 'resetting connections'] as const)(
    'after all nodes were %s, every subscriber is back within 30 s',
    async (outage) => {
      expect((await runOutage(outage, true, seed)).filter(({ tookMs }) => tookMs > 30_000)).toEqual([]);
    },
  );

  test('without a quorum subscribers stay calm, and then leave the node that is still cut off', async () => {
    const subscribers = await runOutage('cut off', false, seed);
    // The budget for these five minutes is 34 connections, and a tenth for jitter.
    expect(subscribers.filter(({ address, connections }) => address !== 'requests' && connections > 37)).toEqual([]);
    expect(subscribers.filter(({ tookMs }) => tookMs > 30_000)).toEqual([]);
  });
});
