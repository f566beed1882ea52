import { afterEach, expect, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { TestNodes, connected, eventsOf, introduce } from './testing/fixtures.ts';

const nodes = new TestNodes();
afterEach(async () => nodes.stop());

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('%s reports %s as down once its connections have closed and its port refuses', async (name, other) => {
  const down: string[] = [];
  // Without the hurried attempts, the next one would come in minutes.
  const limits = { reconnectMsMin: 600_000, reconnectMsMax: 600_000 };
  const watcher = await nodes.start(name, { limits, handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const peer = await nodes.start(other, { limits });
  await introduce(watcher, peer);
  expect(down).toEqual([]);
  await peer.transport.stop();
  await until('the peer is reported', () => down.includes(other));
});

test('reports nothing after a reset, or behind a proxy that accepts for a peer that has ended', async () => {
  const down: string[] = [];
  const watcher = await nodes.start('a', { handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const peer = await nodes.start('b');
  const proxy = await nodes.proxy(peer.address);
  watcher.transport.setPeers([{ name: 'b', address: proxy.address }]);
  await connected(watcher, peer);
  proxy.cut();
  await until('both connections are made again', () => eventsOf(watcher, 'peer-connected').length === 4);
  await peer.transport.stop();
  await until('an attempt has failed', () => eventsOf(watcher, 'peer-unreachable').length > 0);
  expect(down).toEqual([]);
});
