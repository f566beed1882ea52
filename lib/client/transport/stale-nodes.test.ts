/** The client behind one address, whose connections lead to the nodes in turn. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../create-client.ts';
import { systemEnvironment } from '../environment.ts';
import type { Fetch } from './fetch.ts';
import { entry } from '../testing/samples.ts';
import { eventText, problem } from '../testing/scripted-server.ts';
import type { Notice } from '../types.ts';

type Node = 'current' | 'stale' | 'stale 404' | 'no leader';

function clientOf(nodes: readonly Node[], endpoints = ['http://balancer']) {
  const world = { nowMs: 0, connections: 1, requests: 0, notices: [] as Notice['type'][] };
  const fetch: Fetch = async (url, { reconnect }) => {
    world.requests++;
    if (reconnect === true) world.connections++;
    const node = nodes[endpoints.length > 1 ? endpoints.indexOf(new URL(url).origin) : (world.connections - 1) % nodes.length];
    const headers = { 'x-confman-token': '1:1', 'x-confman-replica': `n;role=follower;${node === 'current' ? 'lag=0' : 'stale=?1'}` };
    if (node === 'stale 404') return Response.json(problem('namespace-not-found').body, { status: 404, headers });
    if (node === 'no leader') return Response.json(problem('no-leader').body, { status: 503, headers });
    return Response.json({ ...entry, value: node }, { headers });
  };
  const environment = { ...systemEnvironment, now: () => world.nowMs, random: () => 0 };
  const client = createClient({ endpoints, fetch, environment, onNotice: ({ type }) => world.notices.push(type) });
  const get = async (options = {}): Promise<unknown> => (await client.config.get('a', 'k', options)).data.value;
  return { client, get, world };
}

const LIST = ['http://n1', 'http://n2', 'http://n3'];

test.each<Node>(['stale', 'stale 404'])('a read leaves a node that responds with %s, and stays with the current one', async (bad) => {
  for (const endpoints of [undefined, LIST]) {
    const { get, world } = clientOf([bad, bad, 'current'], endpoints);
    expect([await get(), await get(), world.requests, world.notices]).toEqual(['current', 'current', 4, []]);
  }
});

test.each<Node>(['stale 404', 'no leader'])('a write is retried on a new connection after %s', async (bad) => {
  const { client, world } = clientOf([bad, 'current']);
  await client.config.put('a', 'k', { value: 'v' });
  expect([world.requests, world.connections]).toEqual([2, 2]);
});

test.each([
  [['no leader', 'current'], 2],
  [['no leader'], 2],
] as const)('calls without retries reconnect once per backoff at the nodes %j', async (nodes, connections) => {
  const { client, world } = clientOf(nodes);
  for (let call = 0; call < 20; call++) await client.config.put('a', 'k', { value: 'v' }, { retry: false }).catch(() => null);
  expect(world.connections).toBe(connections);
});

test('a write that all nodes refuse fails with that refusal', async () => {
  const { client, world } = clientOf(['stale 404']);
  await expect(client.config.put('a', 'k', { value: 'v' })).rejects.toMatchObject({ code: 'namespace-not-found', staleNode: 'n' });
  expect(world.requests).toBe(8);
});

test.each([{ node: 'n' }, { consistency: 'eventual' }])('a read with %o gets what its node has, with a notice', async (options) => {
  const { get, world } = clientOf(['stale', 'current']);
  expect([await get(options), world.requests, world.notices]).toEqual(['stale', 1, ['stale-replica']]);
});

test('if all nodes are stale, reads are served, and a busy client searches again only after each ever longer backoff', async () => {
  const { get, world } = clientOf(['stale']);
  for (; world.nowMs < 60_000; world.nowMs += 1000) expect(await Promise.all([get(), get(), get()])).toEqual(['stale', 'stale', 'stale']);
  // The searches begin at 0, 1, 3, 7, 14, 27, 43 and 59 s. The first has seven new connections, and the others three.
  expect(world.connections - 1).toBe(28);
});

/** @param nodeOf the node of each connection, by its endpoint and number @returns the nodes that a watch has connected to, by second */
async function connectionsOf(
  endpoints: string[],
  nodeOf: (endpoint: number, number: number) => number,
  isStale: (node: number) => boolean,
  mark = ';stale',
) {
  vi.useRealTimers().useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const opened: Record<number, string> = {};
  let [count, open] = [0, 0];
  const fetch: Fetch = async (url, { signal }) => {
    if (url.endsWith('/health/ready')) return new Response('', { status: 503 });
    const node = nodeOf(endpoints.indexOf(new URL(url).origin) + 1, count++);
    const second = Math.round(Date.now() / 1000);
    opened[second] = `${opened[second] ?? ''}${node}`;
    open++;
    const start = (stream: ReadableStreamDefaultController): void => {
      const beat = (): void => stream.enqueue(Buffer.from(eventText('bookmark', '1:1', { version: '1:1', stale: isStale(node) })));
      for (const _ of ['first', 'caught up']) beat();
      const timer = setInterval(beat, 5000);
      signal.addEventListener('abort', () => void [open--, clearInterval(timer)]);
    };
    const headers = { 'x-confman-token': '1:1', 'x-confman-replica': `n${node}${isStale(node) ? mark : ''}` };
    return new Response(new ReadableStream({ start }), { headers });
  };
  const watch = createClient({ endpoints, fetch, environment: { ...systemEnvironment, random: () => 0 } }).watch();
  void watch.next().then(async () => watch.next());
  await vi.dynamicImportSettled();
  await vi.advanceTimersByTimeAsync(55_000);
  expect(open).toBe(1);
  return opened;
}

const BALANCER = ['http://balancer'];

test('a stream searches as a call does, and stays with the current node', async () => {
  expect(
    await connectionsOf(
      LIST,
      (endpoint) => endpoint,
      (node) => node < 3,
    ),
  ).toEqual({ 0: '123' });
});

test.each([[LIST], [BALANCER]])('a stream at %j also leaves nodes that only their heartbeats show to be stale', async (endpoints) => {
  const nodeOf = (endpoint: number, at: number): number => (endpoints === LIST ? endpoint : at + 1);
  expect(await connectionsOf(endpoints, nodeOf, (node) => node < 3, '')).toEqual({ 0: '123' });
  expect(Object.values(await connectionsOf(endpoints, nodeOf, () => true, '')).map(({ length }) => length)).toEqual([3, 1, 1, 1]);
});

test('a stream that finds no current endpoint moves on after a growing backoff', async () => {
  expect(
    await connectionsOf(
      LIST,
      (endpoint) => endpoint,
      () => true,
    ),
  ).toEqual({ 0: '123', 10: '3', 30: '1', 50: '2' });
});

test('a stream tries three connections to one address, and later redials while a balancer chooses the node that it has left', async () => {
  const nodes = [1, 2, 3, 2, 2, 2, 3, 1, 2];
  expect(
    await connectionsOf(
      BALANCER,
      (_, at) => nodes[at]!,
      () => true,
    ),
  ).toEqual({ 0: '123', 10: '2223', 30: '1', 50: '2' });
});

test('a stream tries more connections only once, if they all lead to the same node', async () => {
  expect(
    await connectionsOf(
      BALANCER,
      () => 1,
      () => true,
    ),
  ).toEqual({ 0: '11111111', 10: '1', 30: '1', 50: '1' });
});

test('a stream at one address outlasts a single stale heartbeat', async () => {
  const isStale = (node: number): boolean => node === 0 && (Date.now() === 5000 || Date.now() >= 15_000);
  expect(await connectionsOf(BALANCER, (_, at) => at, isStale)).toEqual({ 0: '0', 20: '1' });
});
