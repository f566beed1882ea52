import { expect, test } from 'vitest';
import { createClient } from './create-client.ts';
import { systemEnvironment } from './environment.ts';
import { entry } from './testing/samples.ts';
import type { Fetch } from './transport/fetch.ts';
import type { ClientOptions } from './types.ts';

const NODES = ['http://n1', 'http://n2', 'http://n3'];

function fleetOf(options: Partial<ClientOptions>, length = 600) {
  const world = { down: '', nowMs: 0 };
  let seed = 1;
  const random = (): number => {
    seed = (seed * 48_271) % (2 ** 31 - 1);
    return seed / 2 ** 31;
  };
  const fetch: Fetch = async (url) => {
    if (new URL(url).origin === world.down) throw new Error('refused');
    return Response.json({ ...entry, status: 'ready' }, { headers: { 'x-confman-token': '1:1' } });
  };
  const environment = { ...systemEnvironment, now: () => world.nowMs, random };
  const clients = Array.from({ length }, () =>
    createClient({ endpoints: NODES, fetch, environment, retry: { pauseMsBase: 0 }, ...options }),
  );
  const read = async () => Promise.all(clients.map(async (one) => (await one.withToken('1:1').config.get('a', 'k')).meta.endpoint));
  return { world, read };
}

/** The share of each node, in sixths. */
const sharesOf = (served: readonly (string | null)[]) =>
  NODES.map((node) => Math.round((6 * served.filter((one) => one === node).length) / served.length));

test.each([undefined, 'listed'] as const)('with the order %s, the first endpoint serves all clients', async (endpointOrder) => {
  expect(sharesOf(await fleetOf({ endpointOrder }, 12).read())).toEqual([6, 0, 0]);
});

test('with a random order, a fleet spreads evenly, also while a node is down, and each client returns to its own node', async () => {
  const { world, read } = fleetOf({ endpointOrder: 'random' });
  const usual = await read();
  expect([sharesOf(usual), await read()]).toEqual([[2, 2, 2], usual]);
  world.down = 'http://n1';
  expect(sharesOf(await read())).toEqual([0, 3, 3]);
  [world.down, world.nowMs] = ['', 31_000];
  await expect.poll(read).toEqual(usual);
});

test('an address that is listed twice gets no more clients', async () => {
  const endpoints = [...NODES, 'http://n1', 'http://n1/'];
  expect(sharesOf(await fleetOf({ endpoints, endpointOrder: 'random' }).read())).toEqual([2, 2, 2]);
});

test('another order is refused', () => {
  expect(() => createClient({ endpoints: NODES, endpointOrder: 'shuffle' as never })).toThrow('use "listed" or "random"');
});
