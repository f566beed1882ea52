import { expect, test } from 'vitest';
import { GROUPS, World } from './testing/crash-model.ts';
import { entry } from './testing/fixtures.ts';

const [BUSY, QUIET] = GROUPS;
const secret = (index: number) => ({ ...entry(index, 1, 0), data: Buffer.from('secret'.repeat(50)) });

/** A log with the secret in compacted entries, in a replaced one, and in a file that waits for reuse. */
function filled(): World {
  const world = new World(2048, 0);
  for (let index = 1; index <= 40; index += 1) {
    const hardState = { term: 2, vote: null, commit: index - 1 };
    const quiet = index > 30 ? [{ group: QUIET, entries: [entry(index - 30, 1, 100)] }] : [];
    world.append([{ group: BUSY, hardState, entries: [secret(index)] }, ...quiet], true);
    world.scheduler.run();
  }
  world.compact(BUSY, 39);
  world.append([{ group: BUSY, entries: [entry(40, 2, 10)] }], true);
  world.scheduler.run();
  return world;
}

/** @returns whether the scrub ended within so many steps of the disk */
function scrub(world: World, steps: number): boolean {
  world.store.scrub();
  for (let step = 0; step < steps && world.store.isScrubbing; step += 1) {
    if (world.busy) world.scheduler.step();
    else world.append([], false);
  }
  return !world.store.isScrubbing;
}

const filesWithSecret = ({ disk }: World) => disk.files().flatMap(({ name }) => (disk.readFile(name).includes('secret') ? name : []));

test('a scrub leaves no dropped entry in any file', () => {
  const world = filled();
  expect(filesWithSecret(world)).toContainEqual(expect.stringContaining('spare-'));
  expect([scrub(world, 1000), filesWithSecret(world)]).toEqual([true, []]);
});

test.each(['keep-all', 'lose-unsynced', 'tear-prefix', 'tear-sectors'] as const)(
  'a crash at any step of a scrub loses nothing (%s)',
  (mode) => {
    for (let steps = 0, isDone = false; !isDone; steps += 1) {
      const world = filled();
      isDone = scrub(world, steps);
      // The world compares the reopened log with its model.
      world.crash(mode, (below) => (steps * 7919) % below);
      expect([isDone || scrub(world, 1000), filesWithSecret(world)]).toEqual([true, []]);
      world.crash('lose-unsynced', () => 0);
    }
  },
);
