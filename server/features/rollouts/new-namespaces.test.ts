/** The requests of a namespace skip their rollouts until it has had a working instance. */
import { expect, test, vi } from 'vitest';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { TestClock } from '../testing/test-clock.ts';
import { RolloutFixture } from './testing/rollout-fixture.ts';

const clock = new TestClock();
const prepared = reviewFixture({ runsJobs: true, sources: clock });
const REQUIRED = { rollout: { required: true, minInstances: 3 } };
const NEW = 'not tested, because the namespace is new and has had no working instance';

async function rollOut(ns: TestNamespace, value = '1', body: object = { rollout: {} }): Promise<unknown> {
  const { json } = await ns.propose('ann', [put('a', value)]);
  return ns.act('ann', `${String(json['number'])}/publish`, body);
}

async function report(ns: TestNamespace, status: string): Promise<void> {
  const body = { sequence: 1, status, values: '-', namespaces: [{ namespace: ns.name }] };
  const headers = { authorization: `Bearer ${ns.as('vic').key}`, 'x-confman-instance': 'process-1' };
  expect((await ns.fixture.apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body })).statusCode).toBe(200);
}

const storedOf = ({ fixture, name }: TestNamespace) =>
  fixture.apis.cluster.engines[0]!.read('default', { type: 'newNamespace', namespace: name }).data;

test('the first values need their approval, but no instance', async () => {
  const ns = await prepared({ ...REQUIRED, review: { approvals: 1 } });
  expect(await rollOut(ns)).toBe('not-approved');
  expect(await ns.act('ann', '1/publish')).toBe('not-approved');
  expect(await ns.act('ann', '1/publish', { rollout: {}, whenApproved: true })).toBe('open');
  await ns.approve('bob');
  await vi.waitFor(async () => expect(await ns.show()).toMatchObject({ status: `Published; ${NEW}.`, gaps: [NEW] }), { timeout: 20_000 });
  expect(await ns.entries()).toEqual(['a=1@1']);
  expect(await ns.act('ann', '1/publish', { rollout: {}, whenApproved: true })).toBe('published');
  expect((await ns.fixture.api.get(`${ns.path}/audit`)).text).toContain(`#1: ${NEW}`);
});

test('corrections skip the rollout too while programs only fail, and none does after one has worked', async () => {
  const ns = await prepared(REQUIRED);
  expect((await ns.fixture.api.get(`${ns.path}/rollout`)).json['isNew']).toBe(true);
  expect(await rollOut(ns)).toBe('published');
  await report(ns, 'unready');
  expect(await rollOut(ns, '2', {})).toBe('published');
  expect((await ns.fixture.api.put(`${ns.path}/config/a`, { value: '9' })).json['code']).toBe('rollout-required');
  await report(ns, 'proven');
  expect([await rollOut(ns, '3'), await rollOut(ns, '4', {})]).toEqual(['no-instances', 'rollout-required']);
  await vi.waitFor(() => expect(storedOf(ns)).toBeNull(), { timeout: 20_000 });
});

test('a connected instance gets a rollout, also before it has worked', async () => {
  const r = new RolloutFixture(await prepared({ rollout: { required: true } }), (ms) => clock.skip(ms));
  await rollOut(r.ns);
  const instance = await r.connect('vic', { 'x-confman-process': 'process-2' });
  expect(await rollOut(r.ns, '2')).toBe('open');
  r.disconnect(instance);
  await r.ns.act('ann', '2/close');
});

test('a source is never new', async () => {
  const source = await prepared(REQUIRED);
  await rollOut(source);
  const consumer = source.beside('consumer');
  await source.setPolicy({ ...REQUIRED, sharedWith: [consumer.name] });
  await consumer.setPolicy({ inherits: [source.name] });
  expect(await rollOut(source, '2')).toBe('no-instances');
});

test('a namespace is new for seven days after its first entry', async () => {
  const ns = await prepared(REQUIRED);
  await rollOut(ns);
  const { firstEntryMs } = storedOf(ns)!;
  const isNewAfter = async (ms: number) => {
    clock.wallAheadMs = firstEntryMs! + ms - Date.now();
    const { json } = await ns.fixture.api.get(`${ns.path}/rollout`);
    clock.wallAheadMs = 0;
    return json['isNew'];
  };
  expect([await isNewAfter(6.9 * 86_400_000), await isNewAfter(7.1 * 86_400_000)]).toEqual([true, undefined]);
});
