/** Tests services, causes and requirements through the API, with the real driver. */
import { expect, onTestFinished, test } from 'vitest';
import type { RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const failure = { source: 'http-probe', status: 500 };

const of = (service: string, traits = 'health-check'): Record<string, string> => ({
  'x-confman-service': service,
  'x-confman-traits': traits,
});
const preview = async ({ ns }: RolloutFixture): Promise<RolloutPreview> =>
  (await ns.fixture.api.get(`${ns.path}/rollout`)).json as RolloutPreview;

async function audited({ ns }: RolloutFixture, action: string): Promise<readonly string[]> {
  const { json } = await ns.fixture.api.get(`/api/v1/audit?namespace=${ns.name}&action=${action}`);
  return (json['items'] as readonly { readonly message: string }[]).map(({ message }) => message);
}

test('a canary that shuts down after a failed check rejects, whatever other services say', async () => {
  const env = await prepared();
  await Promise.all([env.connect('vic', of('a')), env.connect('vic', of('a')), env.connect('vic', of('b'))]);
  const canary = await env.connect('vic', of('b', 'future, canary,health-check'));
  await env.start();
  await env.until({ counts: { accepted: 2 } }, 'accepted');
  await env.report(canary, 'applying', 'vic', { failure });
  await env.until({
    status: `waiting for 1 instance to accept (${canary}: the HTTP probe returned status 500)`,
    instances: [{ name: canary, service: 'b', failure }, { service: 'a' }],
    services: [
      { name: 'b', stage: 1, selected: 1, accepted: 0, waiting: 1 },
      { name: 'a', accepted: 1 },
    ],
  });
  await env.report(canary, 'left');
  const text = `${canary} shut down after a failed health check (the HTTP probe returned status 500)`;
  expect(await env.show()).toMatchObject({
    cause: 'rejected',
    status: `rolled back: ${text}; 2 instances never saw it`,
    instances: [{ status: 'rejected', failure }, {}],
  });
  expect(await audited(env, 'rollout.rolled-back')).toEqual([`#1: ${text}`]);
});

test('replaces a healthy canary, even if it leaves through another node, and pauses for one that never accepted', async () => {
  const env = await prepared();
  const first = await env.connect('vic', of('a'));
  await env.start();
  await env.until({ counts: { accepted: 1 } }, 'accepted');
  await env.report(first, 'left', 'vic', {}, 0);
  await env.until({ status: 'waiting for an instance of the service a to connect; 1 instance shut down' });
  const second = await env.connect('vic', of('a'));
  await env.until({ state: 'running', counts: { applying: 1 } }, 'applying');
  await env.report(second, 'left');
  await env.until({ state: 'paused', cause: 'left' });
  expect(await audited(env, 'rollout.paused')).toEqual([expect.stringContaining('#1: left: more than half')]);
});

test('replaces a canary that says that it has accepted, although the node with its reports is gone', async () => {
  const env = await prepared();
  const canary = await env.connect('vic', of('a'));
  await env.start();
  const { id } = await env.until({ counts: { selected: 1 } });
  const body = { namespace: env.ns.name, version: '0:0', rollout: id, status: 'left' };
  const headers = { ...env.headers(canary), 'x-confman-accepted': 'true' };
  await env.ns.fixture.apis.apps[0]!.inject({ method: 'POST', url: '/api/v1/readers', headers, body });
  env.disconnect(canary);
  await env.connect('vic', of('a'));
  await env.until({ state: 'running', counts: { accepted: 1, left: 1 } }, 'accepted');
  expect(await audited(env, 'rollout.paused')).toEqual([]);
});

test('a client that declares nothing rejects if it leaves after a skipped report', async () => {
  const env = await prepared();
  const instance = await env.connect();
  await env.start();
  await env.until({ counts: { accepted: 1 } }, 'accepted');
  env.skip(8000);
  await env.report(instance, 'left');
  expect(await env.show()).toMatchObject({ state: 'rolled-back', cause: 'rejected', services: [{ name: 'unnamed' }] });
});

test('a report that is missing during an overload is no rejection', async () => {
  const env = await prepared();
  const { overloaded } = env.ns.fixture.apis.cluster;
  const instance = await env.connect();
  await env.start();
  await env.until({ counts: { accepted: 1 } }, 'accepted');
  overloaded.add('n2');
  onTestFinished(() => overloaded.clear());
  env.skip(8000);
  await env.report(instance, 'left');
  expect(await env.show()).toMatchObject({ counts: { left: 1, rejected: 0 } });
});

test('replaces a healthy canary that leaves through another node during an overload', async () => {
  const env = await prepared();
  const { overloaded } = env.ns.fixture.apis.cluster;
  const canary = await env.connect('vic', of('a'));
  await env.start();
  await env.until({ counts: { accepted: 1 } }, 'accepted');
  overloaded.add('n2');
  onTestFinished(() => overloaded.clear());
  await env.report(canary, 'left', 'vic', {}, 0);
  overloaded.clear();
  await env.connect('vic', of('a'));
  const { state } = await env.until({ counts: { left: 1, applying: 1 } }, 'applying');
  expect(state).toBe('running');
});

test('instances that name no service share one canary, although each has its own API key', async () => {
  const env = await prepared();
  await Promise.all(['vic', 'bob', 'cat'].map(async (who) => env.connect(who)));
  await env.start();
  const { services } = await env.until({ counts: { selected: 1 } });
  expect(services).toMatchObject([{ name: 'unnamed', selected: 1, waiting: 2 }]);
});

test('a rollback that is under way can be forced once, and keeps its cause', async () => {
  const env = await prepared();
  const instance = await env.connect('vic', of('a'));
  await env.start();
  await env.next(instance);
  expect(await env.report(instance, 'rejected', 'vic', { failure: { source: 'program', signal: 'a secret' } })).toBe(400);
  await env.report(instance, 'rejected', 'vic', { reason: 'exited', failure: { source: 'program', signal: 'SIGSEGV' } });
  const { id, immediate } = await env.show();
  const late = await env.ns.fixture.api.post(`${env.ns.path}/change-requests/1/rollout`, { id, action: 'rollback' });
  expect([immediate, late.json['detail']]).toEqual([false, expect.stringContaining(`"confman rollout start ${env.ns.name} 1"`)]);
  const force = async (who: string): Promise<unknown> => env.control('rollback', who, { immediate: true });
  expect([await force('vic'), await force('bob'), await force('cat')]).toEqual(['forbidden', 'open', 'open']);
  expect(await env.show()).toMatchObject({ cause: 'rejected', immediate: true });
  expect(await audited(env, 'rollout.rolled-back')).toEqual([
    '#1: requested by bob, for all instances at once',
    `#1: ${instance} exited with the new value (the program was killed by SIGSEGV)`,
  ]);
  await env.start();
  expect([(await env.show()).immediate, await force('bob'), (await env.show()).immediate]).toEqual([false, 'open', true]);
});

test('reports before the start who is not covered, and refuses what the policy does not allow', async () => {
  const env = await prepared({ rollout: { minInstances: 3, requireHealthCheck: true } });
  const [disconnected] = [await env.connect('vic', of('a')), await env.connect('vic', of('a')), await env.connect('vic', of('b', 'none'))];
  expect(await env.start()).toBe('health-check-required');
  env.streams.get(disconnected)?.close();
  const polls = new AbortController();
  onTestFinished(() => polls.abort());
  const url = `${env.ns.fixture.urls[0]}/v1/kv/${env.ns.name}/a`;
  const init = { headers: { 'x-consul-token': env.ns.as('vic').key }, signal: polls.signal };
  const index = (await fetch(url, init)).headers.get('x-consul-index');
  for (let count = 0; count < 3; count++) fetch(`${url}?index=${index}`, init).catch(() => undefined);
  const services = [
    { name: 'a', instances: 1, withoutHealthCheck: 0, disconnected: 1 },
    { name: 'b', instances: 1, withoutHealthCheck: 1, disconnected: 0 },
  ];
  await expect
    .poll(async () => preview(env), { timeout: 20_000 })
    .toMatchObject({ instances: 2, otherReaders: 3, coverage: { services, withoutHealthCheck: 1, disconnected: 1, consulReaders: 3 } });
  expect(await env.start()).toBe('no-instances');
  env.skip(300_000);
  expect((await preview(env)).coverage.disconnected).toBe(0);
  for (const maxUnavailable of [0, '0%', '101%', '2']) expect(await env.start({ maxUnavailable })).toBe('invalid-body');
});

test('audits a policy that requires less', async () => {
  const rollout = { minInstances: 3, requireHealthCheck: true, paceWrites: true };
  const { ns } = await prepared({ rollout });
  const weaker = async (more: object): Promise<unknown> => (await ns.setPolicy({ rollout: { ...rollout, ...more } })).json['weaker'];
  expect(await weaker({ maxUnavailable: '10%' })).toEqual([]);
  expect(await weaker({})).toEqual([expect.stringContaining('more instances may restart at once')]);
  expect(await weaker({ minInstances: 2, requireHealthCheck: false, paceWrites: false })).toHaveLength(3);
});
