import dns from 'node:dns';
import net from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { ManualTimers, type TestNode, TestNodes, connected, eventsOf, hello, introduce } from './testing/fixtures.ts';

const nodes = new TestNodes();
afterEach(async () => nodes.stop());

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('%s reports %s as down once its connections have closed and its port refuses', async (name, other) => {
  const down: string[] = [];
  const timers = new ManualTimers();
  const watcher = await nodes.start(name, { timers, handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const peer = await nodes.start(other);
  await introduce(watcher, peer);
  timers.advance(100);
  await peer.transport.stop();
  await until('the connections have closed', () => eventsOf(watcher, 'peer-disconnected').length === 2);
  expect(down).toEqual([]);
  timers.advance(0);
  await until('the peer is reported without a pause', () => down.includes(other));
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

/** The address of a node that has ended. */
async function closedAddress(): Promise<string> {
  const { address, transport } = await nodes.start('gone');
  await transport.stop();
  return address;
}

test('reports nothing while a connection is left, although the port refuses', async () => {
  const down: string[] = [];
  const timers = new ManualTimers();
  const watcher = await nodes.start('a', { timers, handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const peer = await nodes.start('b');
  peer.transport.setPeers([{ name: 'a', address: watcher.address }]);
  const address = (await closedAddress()).replace('127.0.0.1', 'b.test');
  // The attempts begin before the peer has dialled, and fail after it has.
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation(() => undefined);
  watcher.transport.setPeers([{ name: 'b', address }]);
  timers.advance(0);
  await connected(watcher, peer);
  for (const call of lookup.mock.calls as unknown as [string, object, (error: null, found: object[]) => void][])
    call[2](null, [{ address: '127.0.0.1', family: 4 }]);
  await until('an attempt is refused', () => eventsOf(watcher, 'peer-unreachable').length > 0);
  expect(down).toEqual([]);
});

test('does not wait for an outdated fallback that is silent', async () => {
  const down: string[] = [];
  const limits = { handshakeMsMax: 600_000 };
  const watcher = await nodes.start('a', { limits, handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const peer = await nodes.start('b');
  const silent = await nodes.proxy(watcher.address);
  silent.freeze();
  watcher.transport.setPeers([{ name: 'b', address: peer.address, fallback: silent.address }]);
  await connected(watcher, peer);
  await peer.transport.stop();
  await until('the peer is reported', () => down.length > 0);
  expect(down).toContain('b');
});

test('judges a peer that has moved to its fallback by that address alone', async () => {
  const down: string[] = [];
  const watcher = await nodes.start('a', { handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const peer: TestNode = await nodes.start('b', { handlers: { hello: () => hello('b', { peerAddress: peer.address }) } });
  watcher.transport.setPeers([{ name: 'b', address: await closedAddress(), fallback: peer.address }]);
  await connected(watcher, peer);
  down.length = 0;
  peer.transport.reconnect();
  await until('both connections are made again', () => eventsOf(watcher, 'peer-connected').length === 4);
  expect(down).toEqual([]);
  await peer.transport.stop();
  await until('the peer is reported', () => down.length > 0);
});

test('reports a peer whose name has an unusable address before the one that refuses', async () => {
  const down: string[] = [];
  const watcher = await nodes.start('a', { handlers: { onPeerDown: (peer) => void down.push(peer) } });
  const address = (await closedAddress()).replace('127.0.0.1', 'b.test');
  const found = ['::1', '127.0.0.1'].map((one) => ({ address: one, family: net.isIP(one) }));
  vi.spyOn(dns, 'lookup').mockImplementation(((_host: string, _options: object, done: (error: null, all: object[]) => void) =>
    queueMicrotask(() => done(null, found))) as never);
  const { connect } = net;
  const unreachable = Object.assign(new Error('connect ENETUNREACH'), { code: 'ENETUNREACH' });
  vi.spyOn(net, 'connect').mockImplementation(((options: net.TcpNetConnectOpts) =>
    options.host === '::1' ? new net.Socket().destroy(unreachable) : connect(options)) as never);
  watcher.transport.setPeers([{ name: 'b', address }]);
  await until('an attempt has failed', () => eventsOf(watcher, 'peer-unreachable').length > 0);
  expect(down).toContain('b');
});
