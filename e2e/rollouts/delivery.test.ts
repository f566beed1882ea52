/** Rollouts to applications that fetch or reload late, or never. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { Fleet } from './fleet.ts';
import { get } from './pod.ts';
import { mostAtOnce } from './service.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1 });
});
afterAll(async () => cluster.stop());

/**
 * Watches as Spring Cloud Consul does by default: one context after another, each for 55 s, and a pause of 1 s after each round. It
 * refreshes for an index that no context has yet, and ignores a context without entries.
 */
async function watchInTurn(urls: readonly string[], onRefresh: () => Promise<void>, signal: AbortSignal): Promise<never> {
  const indexes = new Map<string, string | null>();
  for (const url of urls) indexes.set(url, (await fetch(`${url}?recurse`, { method: 'HEAD' })).headers.get('x-consul-index'));
  for (await onRefresh(); ; await delay(1000, undefined, { signal }))
    for (const url of urls) {
      const response = await fetch(`${url}?recurse&wait=55s&index=${indexes.get(url)}`, { signal });
      const index = response.headers.get('x-consul-index');
      await response.text();
      if (!response.ok) continue;
      if (![...indexes.values()].includes(index)) await onRefresh();
      indexes.set(url, index);
    }
}

test.concurrent('a library that watches its prefixes in turn gets a candidate and its rollback, and refreshes once for each', async ({
  expect,
  onTestFinished,
}) => {
  const fleet = await Fleet.open(cluster, onTestFinished, 'application/v');
  await fleet.client.config.put(fleet.namespace, 'shop/other', { value: 'unchanged' });
  const base = `${await fleet.agent()}/v1/kv/${fleet.namespace}`;
  const refreshed: (string | null)[] = [];
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const urls = ['shop,prod', 'shop', 'application,prod', 'application'].map((context) => `${base}/${context}/`);
  watchInTurn(urls, async () => void refreshed.push(await get(`${base}/application/v?raw`)), ended.signal).catch(() => undefined);
  await until('it has started', () => refreshed.length > 0);
  await fleet.connected();
  await fleet.start('better', { bake: 'manual', timeout: '45s' });
  expect(await fleet.until(({ counts }) => counts.accepted === 1)).toMatchObject({ state: 'running' });
  await fleet.control('rollback');
  await until('it has returned', () => refreshed.length > 2);
  expect(refreshed).toEqual(['good', 'better', 'good']);
});

test.concurrent('the status names values that are not fetched, and then a failing check, until the timeout of the plan', async ({
  expect,
  onTestFinished,
}) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  const check = ['--health-command', 'test "$V" = good', '--min-uptime', '0s'];
  const url = `${await fleet.agent(check)}/v1/kv/${fleet.namespace}/v?raw`;
  const returned = async (): Promise<unknown> => until('it serves the published value', async () => (await get(url)) === 'good');
  await returned();
  await fleet.confirmed(1);
  await fleet.start('bad', {});
  const waitsFor = async (cause: string): Promise<string> => (await fleet.until(({ status }) => status.includes(cause))).state;
  expect([await waitsFor('did not fetch'), await get(url), await waitsFor('health command')]).toEqual(['running', 'bad', 'running']);
  await fleet.control('rollback');
  await returned();

  const { code, out } = await fleet.put('better', '--accept-timeout', '3s');
  expect([code, out]).toEqual([7, expect.stringMatching(/rolled back: web-0 did not accept within 3s \(the application did not fetch/)]);
  expect([out, fleet.members[0]?.log]).toEqual([
    expect.stringContaining('raise --accept-timeout'),
    expect.stringContaining('to fetch the values of a rollout: v\n'),
  ]);
  expect((await fleet.cli('rollout', 'status', fleet.namespace)).out).toMatch(/timed out +web-0/);
});

test.concurrent('an agent that is stopped before its application has fetched a candidate does not reject it', async ({
  expect,
  onTestFinished,
}) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  for (const at of [0, 1]) await get(`${await fleet.agent(at === 0 ? ['--canary'] : [])}/v1/kv/${fleet.namespace}/v`);
  await fleet.confirmed(2);
  await fleet.start('better', {});
  await fleet.until(({ status }) => status.includes('did not fetch'));
  await fleet.stop(0);
  await fleet.until(({ status, counts }) => counts.left === 1 && status.includes('web-1') && status.includes('did not fetch'));
  await fleet.stop(1);
  expect(await fleet.until()).toMatchObject({ state: 'paused', cause: 'left' });
  const reasons = async () => (await cluster.status(cluster.node('n1'))).cluster.reasons;
  const warning = await until('the status warns', async () => (await reasons()).find(({ code }) => code === 'rollout-paused'));
  expect(JSON.stringify(warning)).not.toContain(fleet.namespace);
  await until('the check still passes', async () => (await fleet.cli('status', '--check')).code === 0);
});

describe.concurrent('an agent whose application has not been started', () => {
  /** Starts an agent, and an application that polls it. */
  async function addRunning(fleet: Fleet, onEnd: (stop: () => void) => void): Promise<void> {
    poll(fleet, await fleet.agent(), onEnd);
  }

  function poll({ namespace }: Fleet, url: string, onEnd: (stop: () => void) => void): void {
    const timer = setInterval(() => void get(`${url}/v1/kv/${namespace}/v`), 250);
    onEnd(() => clearInterval(timer));
  }

  test.for([
    ['no option', []],
    ['a health check', ['--health-command', 'test -e started', '--startup-timeout', '1s']],
    ['a fetch timeout', ['--fetch-timeout', '1s']],
    ['a reload URL', ['--reload-url', 'http://127.0.0.1:PORT/']],
  ] as const)('gets no good value rolled back, with %s', async ([, flags], { expect, onTestFinished }) => {
    const fleet = await Fleet.open(cluster, onTestFinished);
    const [port] = await freePorts(1);
    await fleet.agent(['--canary', ...flags.map((flag) => flag.replace('PORT', String(port)))]);
    await addRunning(fleet, onTestFinished);
    await fleet.connected();
    await fleet.start('better', { stages: [100], bake: '1s', timeout: '10s', maxUnavailable: 2 });
    expect(await fleet.until()).toMatchObject({ state: 'published' });
  });

  test.for([
    ['no option', []],
    ['a health check', ['--health-command', 'test -e started']],
  ] as const)('pauses the rollout if it uses up the limit, until that runs, with %s', async ([, flags], { expect, onTestFinished }) => {
    const fleet = await Fleet.open(cluster, onTestFinished);
    const url = await fleet.agent(flags);
    await addRunning(fleet, onTestFinished);
    await fleet.connected();
    await fleet.start('better', { stages: [100], bake: '1s', timeout: '10s' });
    expect(await fleet.until()).toMatchObject({
      state: 'paused',
      status: expect.stringMatching(/web-0 is down/) as unknown,
    });
    poll(fleet, url, onTestFinished);
    writeFileSync(join(fleet.folder, 'started'), '');
    await fleet.control('resume');
    expect(await fleet.until()).toMatchObject({ state: 'published', counts: { accepted: 2 } });
  });
});

test.concurrent('one of two keeps serving through a rollback, if they restart a while after render has switched', async ({
  expect,
  onTestFinished,
}) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  writeFileSync(join(fleet.folder, 'v.tpl'), '{{ config.v }}');
  const outages: { readonly file: string; readonly fromMs: number; readonly toMs: number }[] = [];
  // The reload command calls an application, which is then down from 0.5 to 2 s later.
  const server = createServer(({ url = '', method }, response) => {
    const [file, nowMs] = [url.slice(1), performance.now()];
    if (method === 'POST') outages.push({ file, fromMs: nowMs + 500, toMs: nowMs + 2000 });
    const isDown = method !== 'POST' && outages.some((one) => one.file === file && one.fromMs <= nowMs && nowMs < one.toMs);
    response.writeHead(isDown ? 503 : 200, { connection: 'close' }).end();
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  for (const file of ['a', 'b']) {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${file}`;
    fleet.spawn('render', ['--service', 'web', '--min-uptime', '4s', '--health-http', url, `v.tpl:${file}:curl -fsS -X POST ${url}`]);
  }
  await fleet.confirmed(2);
  const before = outages.length;
  await fleet.start('better', { stages: [100], bake: 'manual' });
  await fleet.until(({ counts }) => counts.accepted === 2);
  await fleet.control('rollback');
  await until('both have returned', () => outages.length >= before + 4);
  const files = ['a', 'b'].map((file) => readFileSync(join(fleet.folder, file), 'utf8'));
  expect([files, outages.length - before, mostAtOnce(outages.slice(before))]).toEqual([['good', 'good'], 4, 1]);
});
