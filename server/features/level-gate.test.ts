/** What a node serves below the level of the previous release. */
import { expect, test, vi } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import { GROUP_METHOD } from '../services/routing/remote.ts';
import { routeTable } from './route-table.ts';
import { ShardJob } from './shards/job.ts';
import { ENTRY, apiFixture, codeOf, sendRequest } from './testing/api-fixture.ts';
import { TestClock } from './testing/test-clock.ts';

const start = apiFixture();
const OLD = { level: COMMAND_LEVEL_FLOOR - 1 };

/** Starts a cluster whose level does not rise by itself, because a member runs another version. */
function startHeld(level = OLD.level) {
  const { app, apis } = start({ level });
  const engine = apis.cluster.engine('n1');
  const status = engine.status.bind(engine);
  engine.status = async () => {
    const found = await status();
    return { ...found, nodes: found.nodes.map((node) => ({ ...node, version: '0.0.0-other' })) };
  };
  return { app, apis };
}

test('every route is refused with the remedy, but those that an operator needs to raise the level', async () => {
  const { app } = startHeld();
  const served: string[] = [];
  // Finalizing opens the gate, so it comes last.
  const routes = routeTable(false).toSorted((a, b) => Number(a.id === 'finalizeUpgrade') - Number(b.id === 'finalizeUpgrade'));
  for (const { id, method, path } of routes) {
    const response = await sendRequest(app, method, path.replaceAll(/:[a-z]+/g, 'a'));
    const isRefused = response.statusCode === 503 && response.body.includes('"code":"node-not-ready"');
    if (isRefused) expect(response.json<{ commands: unknown }>().commands).toEqual(['confman finalize-upgrade --node n1']);
    else served.push(id);
  }
  expect(served.toSorted().join(' ')).toBe(
    'backup clusterStatus confirmBackup finalizeUpgrade health metrics readability readiness removeMember whoAmI',
  );
});

test("Consul's protocol is refused too, and another node is sent on to the next replica", async () => {
  const { app } = startHeld();
  const consul = await sendRequest(app, 'GET', '/v1/kv/a/k');
  expect([consul.statusCode >= 500, consul.body]).toEqual([true, expect.stringContaining('finalize-upgrade')]);
  const { body } = await app.relay({ method: GROUP_METHOD, url: '/', headers: {}, body: null, principal: '' });
  expect(JSON.parse(Buffer.from(body).toString())).toEqual({ kind: 'not-here' });
});

test.each([5, OLD.level])('a node at level %i is neither ready nor readable until the upgrade is finalized', async (level) => {
  const { app } = startHeld(level);
  const failing = async () =>
    Promise.all(['ready', 'readable'].map(async (probe) => (await app.inject(`/health/${probe}`)).json<{ failing: unknown }>().failing));
  expect(await failing()).toEqual([['level'], ['level']]);
  const finalized = await sendRequest(app, 'POST', '/api/v1/cluster/finalize-upgrade');
  expect(finalized.json()).toMatchObject({ level: COMMAND_LEVEL_FLOOR, changed: true });
  expect(await failing()).toEqual([[], []]);
  expect((await sendRequest(app, 'PUT', ENTRY, { value: '1' })).statusCode).toBe(201);
});

test('a write that a group below the floor hands back may be retried', async () => {
  const { app, apis } = start();
  const engine = apis.cluster.engine('n1');
  const propose = engine.propose.bind(engine);
  vi.spyOn(engine, 'propose').mockImplementationOnce(async (...args) => {
    const outcome = await propose(...args);
    const result = { kind: 'refused', code: 'stops-uncompared' } as const;
    return outcome.kind === 'applied' ? { ...outcome, applied: { ...outcome.applied, result } } : outcome;
  });
  const response = await sendRequest(app, 'PUT', ENTRY, { value: '1' });
  expect([codeOf(response), response.headers['retry-after']]).toEqual(['too-busy', '1']);
});

test('the session promises no capability until the upgrade is finalized', async () => {
  const { app } = startHeld();
  expect((await sendRequest(app, 'GET', '/api/v1/session')).json()).not.toHaveProperty('capabilities');
  await sendRequest(app, 'POST', '/api/v1/cluster/finalize-upgrade');
  expect((await sendRequest(app, 'GET', '/api/v1/session')).json()).toMatchObject({ capabilities: { hasKeyStops: true } });
});

test('a caller without a key learns nothing about the level from the API', async () => {
  expect(codeOf(await startHeld().app.inject(ENTRY))).toBe('unauthenticated');
});

test('a request waits for a level that is about to rise', async () => {
  const { app, apis } = start(OLD);
  const response = sendRequest(app, 'PUT', ENTRY, { value: '1' });
  await expect.poll(() => apis.cluster.engine('n1').waiters()).toBe(1);
  apis.cluster.raiseLevel();
  expect((await response).statusCode).toBe(201);
});

test('a request waits for every group to follow, also while members run another version', async () => {
  const { app, apis } = startHeld();
  const { cluster } = apis;
  const system = { level: OLD.level, actor: { keyId: '', name: 'confman' }, requestId: 'r', idempotency: null };
  cluster.append({ ...system, body: { type: 'create-group', id: 'late', members: null, expectedEpoch: 0 } });
  cluster.raiseLevel();
  expect((await app.inject('/health/ready')).body).toContain('once the group late has followed');
  const response = sendRequest(app, 'PUT', ENTRY, { value: '1' });
  await expect.poll(() => cluster.engine('n1').waiters()).toBe(1);
  cluster.append({ ...system, body: { type: 'raise-level', level: COMMAND_LEVEL_FLOOR } }, null, 'late');
  expect((await response).statusCode).toBe(201);
});

test('jobs begin once the level has risen', async () => {
  const step = vi.spyOn(ShardJob.prototype, 'step');
  const clock = new TestClock();
  const { app, apis } = start({ ...OLD, runsJobs: true, sources: clock });
  await app.ready();
  clock.skip(10_000);
  expect(step).not.toHaveBeenCalled();
  apis.cluster.raiseLevel();
  await clock.skippingWaits(async () => expect.poll(() => step).toHaveBeenCalled());
});
