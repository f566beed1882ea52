/** Tests services, causes and requirements through the API, with the real driver. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const failure = { source: 'http-probe', status: 500 };
const HURRIED = { headers: { 'x-confman-max-wait': '50ms' } };

const of = (service: string, traits = 'health-check'): Record<string, string> => ({
  'x-confman-service': service,
  'x-confman-traits': traits,
});
const preview = async ({ n }: RolloutFixture): Promise<RolloutPreview> => (await n.bed.api.get(`${n.path}/rollout`)).json as RolloutPreview;

async function audited({ n }: RolloutFixture, action: string): Promise<readonly string[]> {
  const { json } = await n.bed.api.get(`/api/v1/audit?namespace=${n.name}&action=${action}`);
  return (json['items'] as readonly { readonly message: string }[]).map(({ message }) => message);
}

test('a canary that shuts down after a failed check rejects, whatever other services say', async () => {
  const r = await prepared();
  await Promise.all([r.connect('vic', of('a')), r.connect('vic', of('a')), r.connect('vic', of('b'))]);
  const canary = await r.connect('vic', of('b', 'future, canary,health-check'));
  await r.start();
  await r.until({ counts: { accepted: 2 } }, 'accepted');
  await r.report(canary, 'applying', 'vic', { failure });
  expect(await r.show()).toMatchObject({
    status: `waiting for 1 instance to accept (${canary}: the HTTP probe returned status 500)`,
    instances: [{ name: canary, service: 'b', failure }, { service: 'a' }],
    services: [
      { name: 'b', stage: 1, selected: 1, accepted: 0, waiting: 1 },
      { name: 'a', accepted: 1 },
    ],
  });
  await r.report(canary, 'left');
  const text = `${canary} shut down after a failed health check (the HTTP probe returned status 500)`;
  expect(await r.show()).toMatchObject({
    cause: 'rejected',
    status: `rolled back: ${text}; 2 instances never saw it`,
    instances: [{ status: 'rejected', failure }, {}],
  });
  expect(await audited(r, 'rollout.rolled-back')).toEqual([`#1: ${text}`]);
});

test('replaces a healthy canary, even if it leaves through another node, and pauses for one that never accepted', async () => {
  const r = await prepared();
  const first = await r.connect('vic', of('a'));
  await r.start();
  await r.until({ counts: { accepted: 1 } }, 'accepted');
  await r.report(first, 'left', 'vic', {}, 0);
  expect((await r.show()).status).toBe('waiting for an instance of the service a to connect; 1 instance shut down');
  const second = await r.connect('vic', of('a'));
  await r.until({ state: 'running', counts: { applying: 1 } }, 'applying');
  await r.report(second, 'left');
  await r.until({ state: 'paused', cause: 'left' });
  expect(await audited(r, 'rollout.paused')).toEqual([expect.stringContaining('#1: left: more than half')]);
});

test('a client that declares nothing rejects if it leaves after a skipped report', async () => {
  const r = await prepared();
  const instance = await r.connect();
  await r.start();
  await r.until({ counts: { accepted: 1 } }, 'accepted');
  r.skip(8000);
  await r.report(instance, 'left');
  expect(await r.show()).toMatchObject({ state: 'rolled-back', cause: 'rejected', services: [{ name: 'unnamed' }] });
});

test('instances that name no service share one canary, although each has its own API key', async () => {
  const r = await prepared();
  await Promise.all(['vic', 'bob', 'cat'].map(async (who) => r.connect(who)));
  await r.start();
  const { services } = await r.until({ counts: { selected: 1 } });
  expect(services).toMatchObject([{ name: 'unnamed', selected: 1, waiting: 2 }]);
});

test('a rollback that is under way can be forced once, and keeps its cause', async () => {
  const r = await prepared();
  const instance = await r.connect('vic', of('a'));
  await r.start();
  await r.next(instance);
  expect(await r.report(instance, 'rejected', 'vic', { failure: { source: 'program', signal: 'a secret' } })).toBe(400);
  await r.report(instance, 'rejected', 'vic', { reason: 'exited', failure: { source: 'program', signal: 'SIGSEGV' } });
  const { id, immediate } = await r.show();
  const late = await r.n.bed.api.post(`${r.n.path}/change-requests/1/rollout`, { id, action: 'rollback' });
  expect([immediate, late.json['detail']]).toEqual([false, expect.stringContaining(`"confman rollout start ${r.n.name} 1"`)]);
  const force = async (who: string): Promise<unknown> => r.control('rollback', who, { immediate: true });
  expect([await force('vic'), await force('bob'), await force('cat')]).toEqual(['forbidden', 'open', 'open']);
  expect(await r.show()).toMatchObject({ cause: 'rejected', immediate: true });
  expect(await audited(r, 'rollout.rolled-back')).toEqual([
    '#1: requested by bob, for all instances at once',
    `#1: ${instance} exited with the new value (the program was killed by SIGSEGV)`,
  ]);
  await r.start();
  expect([(await r.show()).immediate, await force('bob'), (await r.show()).immediate]).toEqual([false, 'open', true]);
});

test('reports before the start who is not covered, and refuses what the policy does not allow', async () => {
  const r = await prepared({ rollout: { minInstances: 3, requireHealthCheck: true } });
  const [gone] = [await r.connect('vic', of('a')), await r.connect('vic', of('a')), await r.connect('vic', of('b', 'none'))];
  expect(await r.start()).toBe('health-check-required');
  r.streams.get(gone)?.close();
  const polls = new AbortController();
  onTestFinished(() => polls.abort());
  const url = `${r.n.bed.urls[0]}/v1/kv/${r.n.name}/a`;
  const init = { headers: { 'x-consul-token': r.n.as('vic').key }, signal: polls.signal };
  const index = (await fetch(url, init)).headers.get('x-consul-index');
  for (let count = 0; count < 3; count++) fetch(`${url}?index=${index}`, init).catch(() => undefined);
  const services = [
    { name: 'a', instances: 1, withoutHealthCheck: 0, disconnected: 1 },
    { name: 'b', instances: 1, withoutHealthCheck: 1, disconnected: 0 },
  ];
  await expect
    .poll(async () => preview(r), { timeout: 20_000 })
    .toMatchObject({ instances: 2, otherReaders: 3, coverage: { services, withoutHealthCheck: 1, disconnected: 1, consulReaders: 3 } });
  expect(await r.start()).toBe('no-instances');
  r.skip(300_000);
  expect((await preview(r)).coverage?.disconnected).toBe(0);
  for (const maxUnavailable of [0, '0%', '101%', '2']) expect(await r.start({ maxUnavailable })).toBe('invalid-body');
});

test('audits a policy that requires less', async () => {
  const rollout = { minInstances: 3, requireHealthCheck: true, paceWrites: true };
  const { n } = await prepared({ rollout });
  const weaker = async (more: object): Promise<unknown> => (await n.setPolicy({ rollout: { ...rollout, ...more } })).json['weaker'];
  expect(await weaker({ maxUnavailable: '10%' })).toEqual([]);
  expect(await weaker({})).toEqual([expect.stringContaining('more instances may restart at once')]);
  expect(await weaker({ minInstances: 2, requireHealthCheck: false, paceWrites: false })).toHaveLength(3);
});

test('below level 7 nothing new is promised or stored, and such a rollout goes on after the rise', async () => {
  const r = await prepared();
  const { api, apis } = r.n.bed;
  const spies = ['n1', 'n2'].map((node) => {
    const engine = apis.cluster.engine(node);
    const view = engine.view.bind(engine);
    return vi.spyOn(engine, 'view').mockImplementation((group) => ({ ...view(group), level: 6 }));
  });
  const restore = (): void => spies.forEach((spy) => spy.mockRestore());
  onTestFinished(restore);
  await Promise.all([r.connect('vic', of('a')), r.connect('vic', of('b'))]);
  const start = async (rollout: object) =>
    (await api.post(`${r.n.path}/change-requests/1/publish`, { iteration: 1, rollout }, HURRIED)).json;
  const policy = await api.put(`${r.n.path}/policy`, { rollout: { paceWrites: true } }, HURRIED);
  expect([policy.json['code'], (await start({ maxUnavailable: 1 }))['code']]).toEqual(['level-too-low', 'level-too-low']);
  expect(JSON.stringify(await preview(r))).not.toMatch(/maxUnavailable|coverage/);
  await start({ bake: '1s' });
  await r.until({ counts: { selected: 1 } });
  restore();
  expect(JSON.stringify(await r.until({ state: 'published' }, 'accepted'))).not.toMatch(/maxUnavailable|service/);
});
