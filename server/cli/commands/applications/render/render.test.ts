/** Tests `render` in a rollout, against the real API. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { rolloutFixture } from '../../../../features/rollouts/testing/rollout-fixture.ts';
import { runBuiltCli } from '../../../testing/built-cli.ts';
import { captureIo, TestWorkspace } from '../../../testing/test-io.ts';

const prepared = rolloutFixture();
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());
const POLL = { interval: 30 };
const read = (name: string): string => (existsSync(join(workspace.cwd, name)) ? readFileSync(join(workspace.cwd, name), 'utf8') : '');

test('a shutdown after a published rollout does not write values that wait for a permit', async ({ onTestFinished }) => {
  const r = await prepared({ rollout: { paceWrites: true } });
  const { ns } = r;
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort('SIGTERM'));
  writeFileSync(join(workspace.cwd, 't'), '{{ config.a }}');
  const env = { CONFMAN_ENDPOINT: ns.fixture.urls[1]!, CONFMAN_KEY: ns.as('vic').key };
  const { io, ended } = captureIo(workspace.cwd, { env, interrupted: stopping.signal });
  const rendering = runBuiltCli(['render', '-n', ns.name, '--service', 'web', '--state', 'state', '--settle', '0s', 't:out'], io);
  await vi.waitFor(async () => expect(await r.start()).toBe('open'), POLL);
  await r.until({ counts: { accepted: 1 } });
  await r.control('advance');
  await r.until({ state: 'published' });
  await vi.waitFor(() => expect(read('state')).toMatch(/value\W+1\W/), POLL);

  const body = { sequence: 1, status: 'switching', values: 'other', namespaces: [{ namespace: ns.name, keys: ['a'] }] };
  const headers = { ...r.headers('instance-2'), 'x-confman-service': 'web' };
  expect((await ns.fixture.apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body })).json()).toEqual({
    state: 'granted',
  });
  await ns.fixture.api.put(`${ns.path}/config/a`, { value: '2' });
  await vi.waitFor(() => expect(ended(0).stderr).toContain('new values wait'), POLL);
  stopping.abort('SIGTERM');
  expect([await rendering, read('out')]).toEqual([0, '1']);
});

test('a document takes part in a rollout', async ({ onTestFinished }) => {
  const r = await prepared({});
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort('SIGTERM'));
  const env = { CONFMAN_ENDPOINT: r.ns.fixture.urls[1]!, CONFMAN_KEY: r.ns.as('vic').key };
  const { io } = captureIo(workspace.cwd, { env, interrupted: stopping.signal });
  const rendering = runBuiltCli(['render', '-n', r.ns.name, '--service', 'web', '--no-state', '--document', 'out.json'], io);
  await vi.waitFor(() => expect(read('out.json')).not.toBe(''), POLL);
  const published = read('out.json');
  await vi.waitFor(async () => expect(await r.start()).toBe('open'), POLL);
  await r.until({ counts: { accepted: 1 } });
  expect(read('out.json')).not.toBe(published);
  stopping.abort('SIGTERM');
  expect([await rendering, read('out.json')]).toEqual([0, published]);
});
