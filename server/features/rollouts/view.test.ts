/** Tests the part of the client's view in rollouts, against the real API. */
import { afterEach, expect, test, vi } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { systemEnvironment } from '../../../lib/client/environment.ts';
import type { SubscribeOptions, View } from '../../../lib/client/view/view.ts';
import { REPORT_MS } from '../../../lib/contract/rollouts.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';
import { BreakableConnection } from '../../../lib/client/testing/breakable-connection.ts';
import { EXPIRE_NOTHING } from '../../state/testing/harness.ts';

const prepared = rolloutFixture();
const views: View[] = [];
afterEach(() => views.splice(0).forEach((view) => view.close()));

/** Opens a view that reports and checks its health without the usual interval. */
async function open({ ns }: RolloutFixture, options: SubscribeOptions, url = ns.fixture.urls[1]!): Promise<View> {
  const after: typeof systemEnvironment.after = (ms, callback) => systemEnvironment.after(ms === REPORT_MS ? 100 : ms, callback);
  const client = createClient({
    endpoints: [url],
    key: ns.as('vic').key,
    environment: { ...systemEnvironment, after },
    timeouts: { attemptMs: 20_000 },
  });
  views.push(await client.subscribe(ns.name, options));
  return views.at(-1)!;
}

/** Starts a rollout to one view, and returns the values that its `apply` gets. */
async function started(options: SubscribeOptions = {}): Promise<{ r: RolloutFixture; view: View; applied: unknown[] }> {
  const env = await prepared();
  const applied: unknown[] = [];
  const view = await open(env, {
    ...options,
    apply: (snapshot, call) => [applied.push(snapshot.entries.get('a')?.value), options.apply?.(snapshot, call)],
  });
  await vi.waitFor(async () => expect(await env.start()).toBe('open'));
  return { r: env, view, applied };
}

test('shows a candidate only with apply, saves it only once published, and does not flip back in between', async () => {
  const saved: string[] = [];
  const cache = { load: () => Promise.resolve(null), store: ({ body }: { body: string }) => Promise.resolve(void saved.push(body)) };
  const { r: env, view, applied } = await started({ cache: cache as unknown as SubscribeOptions['cache'] });
  const passive = await open(env, {});
  await env.until({ counts: { accepted: 1 } });
  expect([view.get('a'), passive.get('a'), saved.join().includes('"value":"1"')]).toEqual(['1', '0', false]);
  await env.control('advance');
  await env.until({ state: 'published' });
  await vi.waitFor(() => expect(saved.at(-1)).toContain('"value":"1"'));
  expect(applied).toEqual(['0', '1', '1']);
});

test('a throwing apply rejects, and gets the published entries again', async () => {
  const { r: env, applied } = await started({
    apply: ({ rollout }) => {
      if (rollout !== undefined) throw new Error('unusable');
    },
  });
  await env.until({ state: 'rolled-back', instances: [{ reason: 'invalid' }] });
  expect(applied).toEqual(['0', '1', '0']);
});

test('accepts only when healthy, and rejects after three failures in a row', async () => {
  const results = [false, false, false, true, false, false, true, false, false, false];
  let value: string | undefined;
  const { r: env, view } = await started({
    apply: ({ entries }) => void (value = entries.get('a')?.value),
    healthy: () => value !== '1' || results.shift(),
  });
  await env.until({ state: 'rolled-back', instances: [{ reason: 'unhealthy' }] });
  expect([results, view.get('a')]).toEqual([[], '0']);
});

test('keeps the candidate over other writes, and drops it with a write to its key', async () => {
  const { r: env, view } = await started();
  await env.until({ counts: { accepted: 1 } });
  const seen: unknown[] = [];
  view.onChange(() => seen.push(view.get('a')));
  for (const key of ['b', 'a']) await env.ns.fixture.api.put(`${env.ns.path}/config/${key}`, { value: '2' });
  await vi.waitFor(() => expect(seen).toEqual(['1', '2']));
});

test('reports that it leaves when it is closed', async () => {
  const { r: env, view } = await started();
  await env.until({ counts: { accepted: 1 } });
  view.close();
  await env.until({ counts: { left: 1 } });
  const replacement = await open(env, { apply: () => undefined });
  await env.until({ counts: { accepted: 1, left: 1 } });
  replacement.close();
  await env.until({ state: 'paused', counts: { left: 2 } });
  expect(view.get('a')).toBe('0');
});

test('keeps the candidate while it is disconnected, and drops it with the list after compaction', async ({ onTestFinished }) => {
  const env = await prepared();
  const { fixture, path } = env.ns;
  const line = new BreakableConnection(() => fixture.urls[1]!);
  await line.start();
  onTestFinished(() => line.stop());
  const applied: unknown[] = [];
  const view = await open(env, { apply: ({ entries }) => applied.push(entries.get('a')?.value) }, line.url);
  await vi.waitFor(async () => expect(await env.start()).toBe('open'));
  await env.until({ counts: { accepted: 1 } });
  line.open = false;
  for (const value of ['2', '3']) await fixture.api.put(`${path}/config/a`, { value });
  const body = { ...EXPIRE_NOTHING, revisionsBeforeMs: 2 ** 46, auditBeforeMs: 2 ** 46 };
  fixture.apis.cluster.append({ level: 4, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body });
  await vi.waitFor(() => expect([view.stale, view.get('a')]).toEqual([true, '1']));
  line.open = true;
  await vi.waitFor(() => expect(applied).toEqual(['0', '1', '3']));
});

test.for([
  ['rolled-back', true, { status: 'rejected', reason: 'unhealthy' }],
  ['paused', false, { status: 'left' }],
] as const)(
  'has the rollout %s with the cause when it is closed before its first pass, with failed: %s',
  async ([state, failed, report]) => {
    const env = await prepared();
    let value: unknown;
    const view = await open(env, {
      service: 'cart',
      apply: ({ entries }) => (value = entries.get('a')?.value),
      healthy: () => value === '0',
    });
    await vi.waitFor(async () => expect(await env.start()).toBe('open'));
    const failure = { source: 'health-function' };
    await env.until({ state: 'running', instances: [{ service: 'cart', status: 'applying', failure }] });
    view.close({ failed });
    expect((await env.until({ state })).instances).toMatchObject([{ ...report, failure }]);
  },
);

test('gets a fix rolled out while it is on fallback', async () => {
  const env = await prepared();
  const view = await open(env, {
    fallback: true,
    apply: ({ entries }) => expect(entries.has('b') && entries.get('a')?.value).not.toBe('0'),
  });
  await env.ns.fixture.api.put(`${env.ns.path}/config/b`, { value: 'needs a=1' });
  await vi.waitFor(() => expect([view.fallback, view.entry('b')]).toEqual([{ source: 'apply' }, undefined]));
  await vi.waitFor(async () => expect(await env.start()).toBe('open'));
  await env.until({ counts: { accepted: 1 } });
  await env.control('advance');
  await env.until({ state: 'published' });
  await vi.waitFor(() => expect([view.stale, view.lastKnownGood?.entries.get('b')?.value]).toEqual([false, 'needs a=1']));
});
