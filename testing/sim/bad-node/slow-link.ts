/** Callers with saved values read a large namespace over a slow link. */
import assert from 'node:assert/strict';
import { kernel } from '../rollouts/system/kernel.ts';
import { JOBS } from './hurried-callers.ts';
import { SlowLink } from './paths.ts';
import { STALE_MS } from './scene.ts';
import { FAULTS, type Fault, type Trace, simulate } from './world.ts';

const VALUE_BYTES = 50_000;

interface Download {
  readonly cell: string;
  /** The changed value is `new`, and the saved one `old`. */
  readonly value: string | undefined;
  /** Bytes on the link, as a multiple of those in the namespace. */
  readonly traffic: number;
}

export async function runSlowLink(bytes: number, fault: Fault | null, seed: number, trace?: Trace): Promise<readonly Download[]> {
  return simulate(seed, trace, async (world) => {
    await world.start('follower');
    const cells = [];
    for (const address of ['list', 'round-robin'])
      for (const [name, run] of Object.entries(JOBS)) {
        const link = new SlowLink();
        const scene = await world.scene(name, address, link);
        for (let at = 0; at < bytes / VALUE_BYTES; at++)
          await world.operator().put(scene.namespace, `large${at}`, { value: 'x'.repeat(VALUE_BYTES) });
        await kernel().sleep(100);
        const disk = new Map<string, string>();
        assert.equal(await run(scene, disk), 'old');
        cells.push({ scene, link, runAgain: async () => run(scene, disk) });
      }
    world.isFaulty = true;
    if (fault !== null) void FAULTS[fault](world);
    for (const { scene } of cells) await world.operator().put(scene.namespace, 'v', { value: 'new' });
    await kernel().sleep(STALE_MS);
    return Promise.all(
      cells.map(async ({ scene, link, runAgain }) => {
        link.bytes = 0;
        const value = await runAgain();
        // Attempts that have lost may still be sending.
        await kernel().sleep(10_000);
        return { cell: scene.namespace, value, traffic: link.bytes / bytes };
      }),
    );
  });
}
