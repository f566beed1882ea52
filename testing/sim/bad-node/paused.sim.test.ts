/** A node that was paused looks for the leader before it refuses. `CONFMAN_SEEDS` runs more seeds. */
import { describe, expect, test } from 'vitest';
import { buildAndLoad } from '../bundled.ts';
import { simulatedSystem } from '../rollouts/bundle.ts';
import type * as Paused from './paused.ts';

const { runPause, runPauseAndCut } = await buildAndLoad<typeof Paused>('testing/sim/bad-node/paused.ts', [simulatedSystem]);
const SEEDS = Array.from({ length: Number(process.env['CONFMAN_SEEDS'] ?? 1) }, (_, at) => at + 1);

describe.each(SEEDS)('seed %i', (seed) => {
  test.each(['follower', 'leader', 'all'] as const)('requests that have waited for a paused node are served: %s', async (who) => {
    const eventual: unknown = expect.stringMatching(/^(new|stale old)$/);
    for (const responses of await runPause(who, seed))
      expect(responses).toEqual({ withToken: 'new', linearizable: 'new', consul: 'new', write: 'written', eventual });
  });

  test('a node that finds no leader after its pause refuses at once', async () => {
    const refused = 'refused at once';
    const expected = { withToken: refused, linearizable: refused, consul: refused, write: refused, eventual: 'stale old' };
    expect(await runPauseAndCut(seed)).toEqual(expected);
  });
});
