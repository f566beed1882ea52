/** Nodes whose database moves to another server. */
import { expect, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { LOG_BEGINNING } from '../../../server/external-log/types.ts';
import { CALM } from '../network.ts';
import type { LogSimNode } from './log-sim-node.ts';
import { EVERYTHING, NEVER_MS, NOTHING, World } from './world.ts';

/** Two nodes on timeline 2, whose address then leads to a copy on timeline 1. They keep their connections, and write once more. */
async function movedWorld(): Promise<{ readonly world: World; readonly one: LogSimNode; readonly two: LogSimNode }> {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  world.stores.failOver(null);
  await world.pass(3_000);
  world.stores.pinned.add('n1').add('n2');
  world.stores.move(0);
  expect(await world.write(one)).toBe('applied');
  return { world, one, two };
}

test('no node serves while they use different systems, and nothing is lost once all have moved', async () => {
  const { world, one, two } = await movedWorld();
  const end = one.machine?.applied();
  const three = await world.add('n3');
  for (const node of [one, two, three]) expect(await world.serves(node)).toEqual(NOTHING);
  world.stores.heal();
  await world.pass(6_000);
  expect(await world.serves(three)).toEqual(EVERYTHING);
  expect([three.machine?.termAt(end?.index ?? 0), (await world.status(three)).reasons]).toEqual([end?.term, []]);
});

test('a node at the new system takes over from those whose old one refuses writes', async () => {
  const world = new World();
  const one = await world.add('n1');
  const old = world.stores.primary;
  old.head = async () => ({ ...old.last, refusal: 'permission denied' });
  old.append = async () => ({ kind: 'refused', code: 'forbidden', detail: 'permission denied' });
  world.stores.pinned.add('n1');
  world.stores.move(0);
  const two = await world.add('n2');
  expect([await world.serves(one), await world.serves(two)]).toEqual([NOTHING, EVERYTHING]);
});

test('a node at a copy with the same system identifier takes over from a writer that has stayed behind', async () => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  const old = world.stores.primary;
  const copy = old.copy(0, { system: old.server.system!, epoch: 1000 });
  const head = old.head.bind(old);
  old.head = async () => ({ ...(await head()), refusal: 'permission denied', isRevoked: true });
  old.append = async () => ({ kind: 'refused', code: 'forbidden', detail: 'permission denied' });
  two.restart('kill', 100);
  world.stores.pin('n2', copy);
  await world.pass(5_000);
  expect(two.node?.replica?.writer).toBe('n1');
  expect([await world.write(two), await world.write(one)]).toEqual(['applied', 'no-leader']);
});

test.each([
  ['a restart if the copy is complete', { missing: 0, isRefused: true, isMoved: true }],
  ['no restart if the copy lacks a write', { missing: 1, isRefused: true, isMoved: false }],
  ['no restart while its server accepts writes', { missing: 0, isRefused: false, isMoved: false }],
])('a node at the old system advises %s', async (_name, { missing, isRefused, isMoved }) => {
  const world = new World();
  const [one, two] = [await world.add('n1'), await world.add('n2')];
  await world.write(one);
  const old = world.stores.primary;
  if (isRefused) old.head = async () => ({ ...old.last, refusal: 'permission denied' });
  if (isRefused) old.append = async () => ({ kind: 'refused', code: 'forbidden', detail: 'permission denied' });
  world.stores.pinned.add('n1').add('n2');
  world.stores.move(missing);
  two.restart('kill', 100);
  world.stores.pin('n2', world.stores.primary);
  await world.pass(5_000);
  const advice = await world.advice(one, 'store-went-back');
  expect([advice.includes('restart n1 with'), advice.includes('Do not restart')]).toEqual([isMoved, !isMoved]);
  if (!isMoved) return;
  expect(await world.write(two)).toBe('applied');
  expect(await world.advice(one, 'store-went-back')).toBe(advice);
});

test('nodes that restarted at a copy without their last write recover when the database is copied again', async () => {
  const world = new World();
  const checkpoints = { walBytes: 1, aheadBytes: 1e9, restBytes: 0, intervalMs: 100 };
  const one = await world.add('n1', undefined, { checkpoints });
  await world.write(one);
  const end = one.machine?.applied();
  one.restart('kill', 1_000);
  world.stores.move(1);
  await world.pass(3_000);
  expect((await world.status(one)).reasons).toContain('store-went-back');
  world.stores.moveBack();
  world.stores.move(0);
  await world.pass(6_000);
  expect([await world.serves(one), (await world.status(one)).reasons]).toEqual([EVERYTHING, []]);
  expect(one.machine?.termAt(end?.index ?? 0)).toBe(end?.term);
});

test.each(['no log', 'the log of another cluster'])('a node with data whose store has %s is told to keep its data', async (content) => {
  const world = new World();
  const one = await world.add('n1', undefined, { checkpoints: { walBytes: 1, aheadBytes: 1e9, restBytes: 0, intervalMs: 100 } });
  world.stores.replace();
  if (content !== 'no log')
    await world.stores.primary.create({ clusterId: 'd0d0d0d0', lineages: [{ id: '22220000', forkIndex: null }], level: 1 }, LOG_BEGINNING);
  one.restart('kill', 10);
  await world.pass(3_000);
  const advice = await world.advice(one, 'store-unreachable');
  expect(advice).toMatch(new RegExp(`${content}.*point --log back`));
  expect(advice).not.toMatch(/network|credentials|log create"/);
});

test('a writer that has moved acknowledges nothing while a peer still confirms reads at the old system', async () => {
  const world = new World();
  const network = world.newNetwork();
  const [one, two] = [await world.add('n1', network), await world.add('n2', network)];
  const old = world.stores.primary;
  const oldHead = old.head.bind(old);
  old.head = async () => ({ ...(await oldHead()), refusal: 'permission denied' });
  network.conditions = { ...CALM, delayMsMin: 100, delayMsMax: 100 };
  await world.pass(3_000);
  world.stores.move(0);
  world.stores.heal();
  world.stores.pin('n2', old);
  const { peers } = must(one.node?.replica, 'the node serves');
  while (peers.ownReport().system === old.server.system) await world.pass(10);
  expect(await world.quickWrite(one)).toBe('applied');
  expect(await world.read(two)).not.toBe('ok');
});

test('writes that only nodes at the old system had are reported when those are gone', async () => {
  const { world, one, two } = await movedWorld();
  const lines: string[] = [];
  const three = await world.add('n3', undefined, { trace: (line) => void lines.push(line()) });
  const logged = (): number => lines.filter((line) => line.startsWith('n3 error writes-lost')).length;
  expect([await world.serves(three), logged()]).toEqual([NOTHING, 0]);
  for (const node of [one, two]) node.restart('kill', NEVER_MS);
  await world.pass(8_000);
  expect((await world.status(three)).reasons).toContain('writes-lost');
  expect([await world.write(three), logged()]).toEqual(['applied', 1]);
});

test.each([
  ['may not insert', { isRevoked: true }, false],
  ['finds a second primary', { hasRival: true }, false],
  ['finds the disk full', {}, true],
])('reads, readiness and the stale mark agree at a node that %s, and has no peer', async (_name, finding, vouches) => {
  const world = new World();
  const one = await world.add('n1', undefined, { checkpoints: { walBytes: 1, aheadBytes: 1e9, restBytes: 0, intervalMs: 100 } });
  const store = world.stores.primary;
  const head = store.head.bind(store);
  store.head = async () => ({ ...(await head()), refusal: 'refused', ...finding });
  const expectVouches = async (expected: boolean): Promise<void> => {
    const failing = (await one.node?.health())?.filter(({ ok }) => !ok).map(({ name }) => name);
    expect([failing, world.isStale(one), await world.read(one)]).toEqual(expected ? [[], false, 'ok'] : [['log'], true, 'timeout']);
  };
  // One poll, which is less than a silent store takes to make a node stale.
  await world.pass(600);
  await expectVouches(vouches);
  expect((await world.advice(one, 'store-refuses-writes')).includes('has moved')).toBe('isRevoked' in finding);
  one.restart('kill', 100);
  await world.pass(5_000);
  await expectVouches(vouches);
  store.head = head;
  await world.pass(600);
  await expectVouches(true);
});
