/** The rollout of an undo while the service is ill, and a request whose keys no instance uses. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { put } from '../change-requests/testing/review-fixture.ts';
import { batch } from '../stops/testing/stops.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const world = { isUp: true, errors: '0' };
const server = createServer(({ url }, response) => {
  if (url === '/health') response.writeHead(world.isUp ? 200 : 500).end();
  else response.end(JSON.stringify({ data: { result: [{ metric: {}, value: [1, world.errors] }] } }));
}).listen(0, '127.0.0.1');
await once(server, 'listening');
afterAll(() => void server.close());
beforeEach(() => void Object.assign(world, { isUp: true, errors: '0' }));

const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const prometheus = { url, tokenFile: null, caFile: null, tenant: null };
const prepared = rolloutFixture({ settings: { prometheus, webhookAllow: ['127.0.0.1'] } });
const CHECKS = { healthUrl: `${url}/health`, metrics: [{ name: 'errors', query: 'e', max: 0.01 }] };

/** Request 1 returns `a` to one of the revisions that these operations write after `a=0`. An instance is connected. */
async function undoOf(writes: readonly object[], undo: object, plan: object): Promise<RolloutFixture> {
  const r = await prepared({});
  for (const operation of writes) await batch(r.ns, [operation]);
  await r.ns.act('ann', '1/edits', { operations: [{ ...undo, revision: writes.length + 1 }] });
  await r.ns.setPolicy({ rollout: { required: true, stages: [100], ...plan } });
  await r.connect();
  return r;
}

const start = async (r: RolloutFixture): Promise<unknown> => r.start({}, { iteration: 2 });
/** The undo of an undo, which gets no shortcut for its bake. */
const REDO = [[put('a', 'x'), put('a', '0', { revertsTo: 1 })], put('a', 'x', { revertsTo: 2 })] as const;

test('an undo of a recent change starts although the health URL fails, and ends without a bake once its instances accept', async () => {
  const r = await undoOf([put('a', 'bad')], put('a', '0', { revertsTo: 1 }), { ...CHECKS, bake: 'manual' });
  world.isUp = false;
  expect(await start(r)).toBe('open');
  await r.until({ state: 'running', counts: { applying: 1 } }, 'applying');
  const { gaps } = await r.until({ state: 'published' }, 'accepted');
  expect(gaps).toEqual([expect.stringContaining('without bake times'), 'the health URL was failing before, and did not count']);
});

test('any other change is refused while the health URL fails', async () => {
  const r = await undoOf([put('a', 'bad')], put('a', '0'), CHECKS);
  world.isUp = false;
  const { json } = await r.ns.fixture.api.post(`${r.ns.path}/change-requests/1/publish`, { iteration: 2, rollout: {} });
  expect(json).toMatchObject({ code: 'unhealthy', detail: expect.stringMatching(/confman revert .* --emergency/) as unknown });
});

test('a metric that fails at the start does not roll an undo back, which still bakes', async () => {
  const r = await undoOf(...REDO, { ...CHECKS, bake: '1m' });
  world.errors = '1';
  await start(r);
  await r.until({ status: 'baking for 1m' }, 'accepted');
  expect((await r.until({ state: 'published' }, 'accepted')).gaps).toEqual(['the metric errors was failing before, and did not count']);
});

test.each([
  ['unhealthy', { isUp: false }],
  ['metric', { errors: '1' }],
])('a check that begins to fail during an undo rolls it back as %s', async (cause, failure) => {
  const r = await undoOf(...REDO, { ...CHECKS, bake: 'manual' });
  await start(r);
  Object.assign(world, failure);
  expect((await r.until({ state: 'rolled-back' }, 'accepted')).cause).toBe(cause);
});

test('a deletion of a key that no instance uses is published, and marked as not tested', async () => {
  const r = await prepared({});
  await r.ns.act('ann', '1/edits', { operations: [{ op: 'delete', key: 'a' }] });
  await r.connect();
  await r.start(undefined, { iteration: 2 });
  await r.until({ state: 'published' }, 'unaffected');
  expect((await r.ns.show()).status).toBe('Published; not tested, because no instance uses its keys.');
});
