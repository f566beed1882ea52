import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { EVERYTHING, NEVER_MS, NOTHING, World } from './world.ts';

test('a crashed node degrades the cluster until its membership expires', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  two.restart('kill', NEVER_MS);
  await world.pass(100_000);
  expect(await world.status(one)).toMatchObject({ verdict: 'degraded', nodes: ['n1', 'n2'] });
  await world.pass(35_000);
  expect(await world.status(one)).toMatchObject({ verdict: 'healthy', nodes: ['n1'] });
});

test('no membership expires right after a long outage of the store', async () => {
  const world = new World();
  const [one] = [await world.add('n1'), await world.add('n2', world.newNetwork())];
  await world.pass(10_000);
  world.stores.isolated.add('n1').add('n2');
  await world.pass(130_000);
  world.stores.isolated.delete('n1');
  await world.pass(15_000);
  expect((await world.status(one)).nodes).toEqual(['n1', 'n2']);
});

test('two nodes with one name both report it, and a restart is no duplicate', async () => {
  const world = new World();
  const one = await world.add('n1');
  one.restart('kill', 10);
  await world.pass(15_000);
  expect((await world.status(one)).verdict).toBe('healthy');
  const twin = await world.add('n1', world.newNetwork());
  await world.pass(10_000);
  for (const node of [one, twin]) expect(await world.status(node)).toMatchObject({ verdict: 'degraded', reasons: ['duplicate-node-name'] });
  twin.restart('kill', NEVER_MS);
  await world.pass(40_000);
  expect((await world.status(one)).verdict).toBe('healthy');
});

test('another node takes over from a writer that alone has lost the store', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  expect(one.node?.replica?.writes).toBe(true);
  expect((await world.status(two)).canLose).toBe(1);
  world.stores.isolated.add('n1');
  await world.pass(3_000);
  expect(await world.status(two)).toMatchObject({ verdict: 'degraded', canLose: 0 });
  expect(await world.write(two)).toBe('applied');
});

test('the verdict has a reason even if the store is lost while a silent peer is asked', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  world.stores.isolated.add('n1');
  await world.pass(700 - (one.node?.replica?.contactMs() ?? 0));
  two.pause();
  const { verdict, reasons } = await world.status(one);
  expect(reasons.includes('store-unreachable')).toBe(verdict === 'unavailable');
});

test('a node that applies nothing degrades the cluster and is not ready', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  const failing = async (): Promise<unknown> => (await two.node?.health())?.filter(({ ok }) => !ok);
  // These nodes compare their states every second, and hold entries back for that.
  for (let second = 0; second < 20; second += 1) expect(await world.status(one)).toMatchObject({ verdict: 'healthy', canLose: 1 });
  two.node?.labSet({ holdApply: true });
  await world.write(one);
  await world.pass(360_000);
  for (const node of [one, two])
    expect(await world.status(node)).toMatchObject({ verdict: 'degraded', canLose: 0, reasons: ['apply-stalled', 'replica-not-compared'] });
  expect(await failing()).toMatchObject([{ name: 'applied', okForReads: true, detail: expect.stringContaining('for 6 min') as unknown }]);
  two.node?.labSet({ holdApply: false });
  await world.pass(100);
  expect([(await world.status(one)).verdict, await failing()]).toEqual(['healthy', []]);
});

test('a writer that applies nothing hands over, and does not take over while it is stalled', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  one.node?.labSet({ holdApply: true });
  await world.write(two);
  await world.pass(2_000);
  expect([await world.write(two), await world.write(one)]).toEqual(['applied', 'applied']);
  one.node?.replica?.takeOver();
  await world.pass(1_000);
  expect(two.node?.replica?.writes).toBe(true);
});

test('a writer with a full disk hands over to a node with space', async () => {
  const world = new World();
  const [one, two, three] = [await world.add('n1'), await world.add('n2'), await world.add('n3')];
  one.isDiskFull = true;
  two.isDiskFull = true;
  await world.pass(3_000);
  expect([three.node?.replica?.writes, await world.write(one)]).toEqual([true, 'applied']);
});

test('the cluster is unavailable while appends fail, although the store responds to reads', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  const { primary } = world.stores;
  const append = primary.append.bind(primary);
  primary.append = () => Promise.resolve({ kind: 'unknown', detail: 'blocked' });
  expect(await world.write(two)).not.toBe('applied');
  for (const node of [one, two]) {
    const { verdict, reasons } = await world.status(node);
    expect([verdict, reasons.includes('store-refuses-writes')]).toEqual(['unavailable', true]);
  }
  primary.append = append;
  expect(await world.write(two)).toBe('applied');
  expect((await world.status(two)).verdict).toBe('healthy');
});

test('a writer at a replaced primary stops, and its peer takes over', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  world.stores.pinned.add('n1');
  world.stores.failOver(1);
  await world.pass(2_000);
  expect([await world.serves(one), await world.serves(two)]).toEqual([NOTHING, EVERYTHING]);
  // These nodes compare their states every second, so a change of the writer may cost two comparisons.
  expect((await world.status(two)).reasons.filter((code) => code !== 'replica-not-compared')).toEqual(['store-went-back']);
  world.stores.heal();
  await world.pass(6_000);
  expect([await world.serves(one), (await world.status(two)).reasons]).toEqual([EVERYTHING, []]);
});

test('a new node waits for entries that only a peer has, and reports no loss once they are written again', async () => {
  const world = new World();
  const one = await world.add('n1');
  world.stores.pinned.add('n1');
  world.stores.failOver(0);
  await world.write(one);
  const two = await world.add('n2');
  expect([await world.serves(one), await world.serves(two)]).toEqual([NOTHING, NOTHING]);
  world.stores.heal();
  await world.pass(6_000);
  expect([await world.serves(two), (await world.status(two)).reasons]).toEqual([EVERYTHING, []]);
});

test('lost writes are reported by nodes that never met the one that had them', async () => {
  const world = new World();
  const one = await world.add('n1', world.newNetwork(), { discardedState: () => undefined });
  world.stores.pinned.add('n1');
  world.stores.failOver(0);
  await world.write(one);
  const two = await world.add('n2');
  expect(await world.serves(two)).toEqual(EVERYTHING);
  world.stores.heal();
  await world.pass(3_000);
  for (const node of [one, two]) node.restart('kill', NEVER_MS);
  expect((await world.status(await world.add('n3'))).reasons).toContain('writes-lost');
});

test('a node that stops during a background checkpoint does not use its closed state', async () => {
  const world = new World();
  const copies: (() => void)[] = [];
  const { node } = await world.add('n1', undefined, {
    checkpoints: { walBytes: 1, aheadBytes: 0, restBytes: 1e9, intervalMs: 100 },
    backgroundCheckpoint: async () => new Promise((resolve) => void copies.push(resolve)),
  });
  const machine = must(node?.replica?.machine, 'the node has a state');
  await Promise.all([node?.stop(0), world.pass(1_000)]);
  const [walBytes, checkpoint] = [vi.spyOn(machine, 'walBytes'), vi.spyOn(machine, 'checkpoint')];
  must(copies[0], 'a checkpoint has begun')();
  await nextTurn();
  expect(walBytes).not.toHaveBeenCalled();
  expect(checkpoint).not.toHaveBeenCalled();
});
