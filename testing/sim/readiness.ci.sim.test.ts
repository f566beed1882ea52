import { describe, expect, onTestFinished, test } from 'vitest';
import { modelSeeds } from '../harness/seeds.ts';
import { ELECTION_MS, ReadinessWorld } from './readiness-world.ts';
import type { SimNode } from './sim-node.ts';

const OUTAGES = {
  restart: { begin: (node: SimNode) => node.crash('keep-all'), end: (node: SimNode) => node.boot() },
  freeze: { begin: (node: SimNode) => node.pause(), end: (node: SimNode) => node.resume() },
};

async function started(seed: number, members?: readonly string[]): Promise<ReadinessWorld> {
  const world = new ReadinessWorld(seed);
  onTestFinished(() => {
    for (const node of world.nodes) node.close();
  });
  world.addGroup('other', members);
  for (const node of world.nodes) node.boot();
  await world.write(5 * ELECTION_MS);
  return world;
}

describe.each(modelSeeds(2, 4))('seed %i', (seed) => {
  test.each(['restart', 'freeze'] as const)('after a %s, a ready node has what it missed in every group', async (outage) => {
    const world = await started(seed);
    const node = world.random.pick(world.nodes);
    world.snapshotMs = world.random.between(0, 5 * ELECTION_MS);
    OUTAGES[outage].begin(node);
    world.addGroup('new');
    await world.write(world.random.between(2, 9) * ELECTION_MS);
    const missed = ['default', 'other', 'new'].map((group) => ({ group, index: world.committed(group) }));
    OUTAGES[outage].end(node);
    await world.untilReady(node);
    // Index 1 is the empty state with which a group begins.
    expect(missed.filter(({ group, index }) => (node.applied(group)?.index ?? 1) < index)).toEqual([]);
  });

  test('after a restart of all nodes, a ready one has a leader in every group', async () => {
    const world = await started(seed);
    for (const node of world.nodes) node.crash('keep-all');
    for (const node of world.nodes) node.boot();
    const node = world.random.pick(world.nodes);
    await world.untilReady(node);
    expect(node.node?.view('other').leader).not.toBeNull();
  });

  test('a group without a quorum takes no node out of service, nor keeps a restarted one out', async () => {
    const world = await started(seed);
    const [lost, left] = world.nodes.filter(({ leads }) => !leads) as [SimNode, SimNode];
    world.addGroup('pair', [lost.name, left.name]);
    await world.write(5 * ELECTION_MS);
    world.random.pick(Object.values(OUTAGES)).begin(lost);
    await world.write(5 * ELECTION_MS);
    for (const node of world.running) expect(await world.failing(node)).toEqual([]);
    left.crash('keep-all');
    left.boot();
    await world.untilReady(left);
  });

  test.each(['default', 'other'])('an election in %s makes no node count as behind in two probes in a row', async (group) => {
    const world = await started(seed);
    world.leader(group).crash('keep-all');
    let before: readonly string[] = [];
    for (let round = 0; round < 15; round += 1) {
      const behind: string[] = [];
      for (const node of world.running) if ((await world.failing(node)).includes('applied')) behind.push(node.name);
      expect(new Set([...before, ...behind]).size).toBe(before.length + behind.length);
      before = behind;
      await world.pass(ELECTION_MS / 4);
    }
  });

  test('a follower knows of the writes during its snapshot transfer, and has them when it is ready', async () => {
    const world = await started(seed);
    const node = world.random.pick(world.nodes);
    node.crash('keep-all');
    const missedIndex = world.committed('default') + 1;
    do await world.write(5 * ELECTION_MS);
    while (world.leader('default').log('default')!.base().index <= missedIndex);
    world.snapshotMs = 5 * ELECTION_MS;
    node.boot();
    await world.write(4 * ELECTION_MS);
    const index = world.committed('default');
    expect(node.applied('default')?.index).toBeLessThan(index);
    expect(node.node?.view('default').commitIndex).toBe(index);
    await world.untilReady(node);
    expect(node.applied('default')?.index).toBeGreaterThanOrEqual(index);
  });

  test.each(['alone', 'frozen'])('a leader that was %s counts its contact from its last quorum', async (fate) => {
    const world = await started(seed, ['n1']);
    const leader = world.leader('default');
    leader.node?.host?.proposeMarker('default');
    await world.pass(1);
    if (fate === 'frozen') leader.pause();
    await world.pass(20);
    for (const node of world.nodes) if (node !== leader) node.pause();
    await world.pass(3 * ELECTION_MS);
    leader.resume();
    await world.pass(2 * ELECTION_MS);
    const { role, contactMs } = leader.node!.view('default');
    expect(role).not.toBe('leader');
    expect(contactMs).toBeGreaterThan(4.9 * ELECTION_MS);
    expect(contactMs).toBeLessThan(5.5 * ELECTION_MS);
  });
});
