/**
 * Tests moves between three groups. Replicas lag, proposals or their responses get lost, and drivers die between any two steps, while
 * clients write to whichever group an old registry names.
 */
import { describe, expect, test } from 'vitest';
import { SeededRandom } from '../../../e2e/cluster/seeded-random.ts';
import { type Fate, GroupWorld } from '../../engine/testing/group-world.ts';
import { planChange } from '../../shards/changes.ts';
import type { Registry } from '../../shards/registry.ts';
import type { MoveProgress } from './move-attempt.ts';
import { ShardJob } from './job.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { Clients, GROUPS, resultOf } from './testing/clients.ts';

/** Ends the driver as if its process had died. */
class Crash extends Error {}

/** A group client on which each call may fail, or be the last one before the driver dies. */
function faultyGroupClient(
  world: GroupWorld,
  random: (below: number) => number,
  faults: { on: boolean },
  between: () => void,
): GroupClient {
  const attempt = async <T>(work: () => T): Promise<T> => {
    await Promise.resolve();
    between();
    if (faults.on && random(25) === 0) throw new Crash();
    const done = work();
    // The call has taken effect, but the driver dies before it learns that.
    if (faults.on && random(25) === 0) throw new Crash();
    return done;
  };
  const fate = (): Fate => {
    if (!faults.on) return 'commit';
    const drawn = random(12);
    return drawn === 0 ? 'lose-answer' : drawn === 1 ? 'lose' : drawn === 2 ? 'no-leader' : 'commit';
  };
  return {
    leads: () => true,
    propose: (group, body) => attempt(() => world.propose(group, body, fate())),
    read: (group, query, index) => attempt(() => (faults.on && random(15) === 0 ? null : world.read(group, query, index))),
    readLatest: (group, query) => attempt(() => (faults.on && random(15) === 0 ? null : world.readLatest(group, query))),
    monotonicMs: () => world.nowMs,
  };
}

async function stepped(driver: ShardJob): Promise<'crashed' | boolean> {
  try {
    return await driver.step();
  } catch (error) {
    if (error instanceof Crash) return 'crashed';
    throw error;
  }
}

interface Run {
  readonly clients: Clients;
  readonly registry: Registry;
  readonly done: number;
  readonly undone: number;
}

async function run(seed: number): Promise<Run> {
  const generator = new SeededRandom(seed);
  const random = (below: number): number => generator.below(below);
  const world = new GroupWorld(GROUPS, random);
  const clients = new Clients(world, random);
  for (const [epoch, id] of GROUPS.slice(1).entries())
    resultOf(world.propose('default', { type: 'create-group', expectedEpoch: epoch, id, members: null }));
  const faults = { on: true };
  const ends = new Map<string, MoveProgress['step']>();
  const between = (): void => {
    for (let acts = random(3); acts > 0; acts -= 1) clients.act();
    if (random(10) === 0) world.elect(GROUPS[random(GROUPS.length)] as string);
    if (random(8) === 0) clients.check();
    world.sleep(random(400));
  };
  const makeDriver = (): ShardJob =>
    new ShardJob({
      groupClient: faultyGroupClient(world, random, faults, between),
      onProgress: ({ move, step }) => ends.set(move, step),
      onRetired: () => undefined,
      onFailure: (move, error) => {
        if (!(error instanceof Crash)) throw new Error(`${move}: ${String(error)}`, { cause: error });
        throw error;
      },
    });
  let drivers = [makeDriver(), makeDriver()];
  for (let round = 0; round < 25; round += 1) {
    const registry = world.readLatest('default', { type: 'registry' }).data;
    const open = registry.moves.find(({ phase }) => phase === 'announced');
    if (open === undefined && random(2) === 0) {
      const routes = ['x', 'x/1', 'y'].flatMap((prefix) => {
        const group = [null, ...GROUPS][random(GROUPS.length + 1)];
        return group === null || group === undefined ? [] : [{ prefix, group }];
      });
      const after = { routes, partitions: registry.partitions };
      const moves = planChange(registry, after);
      world.propose('default', { type: 'change-routes', expectedEpoch: registry.epoch, ...after, moves });
    } else if (open !== undefined && random(15) === 0) {
      world.propose('default', { type: 'abort-move', move: open.id });
    }
    const results = await Promise.all(drivers.map(stepped));
    drivers = drivers.map((driver, at) => (results[at] === 'crashed' ? makeDriver() : driver));
  }
  faults.on = false;
  const last = makeDriver();
  for (let left = 200; (await stepped(last)) !== false; left -= 1) {
    if (left === 0) throw new Error('the driver never comes to an end');
    world.sleep(1000);
  }
  clients.checkAtRest();
  const registry = world.readLatest('default', { type: 'registry' }).data;
  expect(registry.moves.filter(({ phase }) => phase === 'announced')).toEqual([]);
  for (const group of GROUPS) {
    const open = world.readLatest(group, { type: 'moves' }).data.filter(({ state }) => ['fenced', 'voided', 'importing'].includes(state));
    expect([group, open]).toEqual([group, []]);
  }
  world.close();
  const count = (expected: MoveProgress['step']): number => [...ends.values()].filter((step) => step === expected).length;
  return { clients, registry, done: count('done'), undone: count('undone') };
}

describe('moves', () => {
  test('lose and duplicate nothing under any failure or crash', async () => {
    const sum = { done: 0, undone: 0, writes: 0, refused: 0, ledger: 0 };
    for (let seed = 1; seed <= 5; seed += 1) {
      try {
        const { clients, registry, done, undone } = await run(seed);
        sum.done += done;
        sum.undone += undone;
        sum.writes += clients.requests.length;
        sum.refused += clients.refused;
        sum.ledger += registry.ledger.length;
      } catch (error) {
        throw new Error(`seed ${seed}: ${String(error instanceof Error ? error.message : error)}`, { cause: error });
      }
    }
    // The runs must have contained enough moves, writes and refusals.
    expect(sum.ledger).toBeGreaterThan(8);
    expect(sum.undone).toBeGreaterThan(0);
    expect(sum.writes).toBeGreaterThan(200);
    expect(sum.refused).toBeGreaterThan(5);
  }, 120_000);
});

test('an abort stops a move whose copy is running', async () => {
  const world = new GroupWorld(GROUPS, () => 0);
  const [, target = ''] = GROUPS;
  resultOf(world.propose('default', { type: 'create-group', expectedEpoch: 0, id: target, members: null }));
  const registry = (): Registry => world.readLatest('default', { type: 'registry' }).data;
  const after = { routes: [{ prefix: 'x', group: target }], partitions: registry().partitions };
  resultOf(world.propose('default', { type: 'change-routes', expectedEpoch: 1, ...after, moves: planChange(registry(), after) }));
  const steps: MoveProgress['step'][] = [];
  const driver = new ShardJob({
    groupClient: {
      ...faultyGroupClient(
        world,
        () => 0,
        { on: false },
        () => undefined,
      ),
      read: async (group, query) => world.readLatest(group, query),
    },
    onProgress: ({ move, step }) => {
      if (step === 'copying') resultOf(world.propose('default', { type: 'abort-move', move }));
      steps.push(step);
    },
    onRetired: () => undefined,
    onFailure: (_move, error) => {
      throw error;
    },
  });

  await driver.step();

  expect([...new Set(steps)]).toEqual(['copying', 'undoing', 'undone']);
  expect(registry().ledger).toEqual([]);
  world.close();
});
