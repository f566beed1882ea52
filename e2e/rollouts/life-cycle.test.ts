/** Rollouts meet holds, instances that are down, late reloads and deployments. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { Deployment, HTTP_PROBE, setFault } from './deployment.ts';
import { Fleet } from './fleet.ts';
import { mostAtOnce, sendRequests } from './outages.ts';
import { get, type Pod } from './pod.ts';

const OFTEN = [...HTTP_PROBE, '--health-interval', '500ms'];
const PACED = { rollout: { paceWrites: true } };

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(async () => cluster.stop());

async function link(consumer: Fleet, source: Fleet): Promise<void> {
  await source.client.policies.put(source.namespace, { ...PACED, sharedWith: [consumer.namespace] });
  await consumer.client.policies.put(consumer.namespace, { ...PACED, inherits: [source.namespace] });
}

/** An application that is down from 0.5 to 2 s after it has read a new value, as if a watcher restarted it. */
class LateApplication {
  value: string | null = null;
  readonly outages: { readonly fromMs: number; readonly toMs: number }[] = [];

  get isRestarting(): boolean {
    return this.outages.some(({ toMs }) => performance.now() < toMs);
  }

  /** @returns the URL of its health check */
  async listen(onEnd: (stop: () => void) => void): Promise<string> {
    const server = createServer((_, response) => {
      const isDown = this.outages.some(({ fromMs, toMs }) => fromMs <= performance.now() && performance.now() < toMs);
      response.writeHead(isDown ? 503 : 200, { connection: 'close' }).end();
    });
    onEnd(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  }

  watch(read: () => Promise<string | null>, onEnd: (stop: () => void) => void): void {
    let timer: NodeJS.Timeout | undefined;
    const poll = async (): Promise<void> => {
      const value = (await read().catch(() => null)) ?? this.value;
      const nowMs = performance.now();
      if (this.value !== null && value !== this.value) this.outages.push({ fromMs: nowMs + 500, toMs: nowMs + 2000 });
      this.value = value;
      timer?.refresh();
    };
    timer = setTimeout(() => void poll(), 100);
    onEnd(() => {
      clearTimeout(timer);
      timer = undefined;
    });
  }
}

describe.concurrent('a held instance', () => {
  test.for(['its own namespace', 'a source'])('does not get the held value with a rollout in %s', async (where, context) => {
    const { expect, onTestFinished } = context;
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace } = web.fleet;
    const source = await Fleet.open(cluster, onTestFinished, 'broker');
    await link(web.fleet, source);
    await web.add(2);
    await client.config.put(namespace, 'v', { value: 'crash' });
    await until('one is held back', async () => (await client.restarts.status({ namespace })).data.counts.held === 1);
    const held = web.pods.filter(({ values }) => !values.includes('crash'));
    await web.reachedBy('crash')[0]?.delete();
    await web.fleet.connected(1);

    const target = where === 'a source' ? source : web.fleet;
    const started = await target.cli('put', target.namespace, 'broker', 'b1', '--bake', '1s', '--detach');
    expect(await target.until()).toMatchObject({ state: 'paused', status: expect.stringMatching(/held|hold/) as unknown });
    expect(held).toMatchObject([{ values: ['good'], exits: 0 }]);
    expect(started.err).toMatch(/held|hold/);
  });

  test('does not get the held value by the immediate rollback of its fix', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace } = web.fleet;
    const holdsOne = async (): Promise<unknown> =>
      until('one is held back', async () => (await client.restarts.status({ namespace })).data.counts.held === 1);
    await client.policies.put(namespace, PACED);
    await web.add(2);
    await client.config.put(namespace, 'v', { value: 'crash' });
    await holdsOne();
    const held = web.pods.filter(({ values }) => !values.includes('crash'));
    await web.reachedBy('crash')[0]?.delete();
    await web.fleet.connected(1);
    await web.fleet.start('better', { stages: [100], bake: 'manual' });
    await web.fleet.until(({ counts }) => counts.accepted === 1);

    const { out } = await web.fleet.cli('rollout', 'rollback', namespace, '--immediate');
    expect(out).toMatch(/keep the candidate until the hold ends.*\n.*web is held back/);
    await holdsOne();
    await client.config.put(namespace, 'v', { value: 'good' });
    await web.serve('good', held);
    expect(held).toMatchObject([{ values: ['good', 'better', 'good'], exits: 0 }]);
  });

  test('takes a fix at once when writes are no longer paced, although another is down', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace } = web.fleet;
    const isListed = async (condition: 'held' | 'waiting'): Promise<unknown> =>
      until(`one is ${condition}`, async () => (await client.restarts.status({ namespace })).data.counts[condition] === 1);
    await client.policies.put(namespace, PACED);
    await web.add(2, { flags: [...OFTEN, '--startup-timeout', '6s'], liveness: null });
    await client.config.put(namespace, 'v', { value: 'errors' });
    await isListed('held');
    const held = web.pods.filter(({ values }) => !values.includes('errors'));
    await web.fleet.start('better', { stages: [100], bake: 'manual' });
    await web.fleet.until(({ counts }) => counts.accepted === 2);
    setFault(web.reachedBy('errors'), 'fails');
    await web.fleet.until();
    await web.fleet.cli('rollout', 'rollback', namespace, '--immediate');
    await isListed('held');

    await client.config.put(namespace, 'v', { value: 'good' });
    await isListed('waiting');
    await client.policies.put(namespace, { rollout: {} });
    await web.serve('good', held);
    expect(held).toMatchObject([{ values: ['good', 'better', 'good'] }]);
  });

  test('is told for whom it waits, also after a release', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { fleet } = web;
    await fleet.client.policies.put(fleet.namespace, PACED);
    await web.add(2, { flags: [...OFTEN, '--startup-timeout', '6s'], liveness: null });
    await fleet.client.config.put(fleet.namespace, 'v', { value: 'errors' });
    const shows = async (text: RegExp): Promise<unknown> =>
      until(`the status has ${text}`, async () => text.test((await fleet.cli('rollout', 'status', fleet.namespace)).out));
    await shows(/1 instance unavailable: web-\d \(.* for \d+ s: the HTTP probe returned status 500\)\n1 instance (waiting|held)/);
    await shows(/a direct write is on hold/);
    expect((await fleet.cli('rollout', 'release', fleet.namespace)).out).toMatch(/released 1 hold, but no instance.*\n.*web-\d \(failing/);
    await shows(/1 instance waiting/);
    expect(web.reachedBy('errors')).toHaveLength(1);
  });

  test.for(['stalls', 'crashes'] as const)('returns from a rollback, if the first to return %s and is replaced', async (fault, context) => {
    const { expect, onTestFinished } = context;
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace } = web.fleet;
    const pods = await web.add(3);
    await web.fleet.start('better', { stages: [100], bake: 'manual', maxUnavailable: 1 });
    await web.fleet.until(({ counts }) => counts.accepted === 3);
    setFault(pods, fault);
    await web.fleet.control('rollback');
    const first = await until('one returns', () => pods.find(({ values }) => values.length > 2));
    const others = pods.filter((pod) => pod !== first);
    setFault(others, fault, false);
    if (fault === 'crashes')
      await until('the others are held back', async () => (await client.restarts.status({ namespace })).data.counts.held === 2);
    await first.delete('SIGTERM');

    // A shutdown holds nobody back, so only the crash needs a replacement to prove the values.
    if (fault === 'crashes') await web.launch(1);
    await web.serve('good', others);
    expect((await client.restarts.status({ namespace })).data.holds).toEqual([]);
  });
});

describe.concurrent('one of two instances keeps serving', () => {
  test.for(['agent', 'render'] as const)('through a rollback, if they restart a while after %s has switched', async (command, context) => {
    const { expect, onTestFinished } = context;
    const fleet = await Fleet.open(cluster, onTestFinished);
    writeFileSync(join(fleet.folder, 'v.tpl'), '{{ config.v }}');
    const applications = [new LateApplication(), new LateApplication()];
    for (const [at, application] of applications.entries()) {
      const flags = ['--service', 'web', '--min-uptime', '4s', '--health-http', await application.listen(onTestFinished)];
      if (command === 'render') {
        fleet.spawn('render', [...flags, `v.tpl:${at}.txt:true`]);
        application.watch(async () => readFile(join(fleet.folder, `${at}.txt`), 'utf8'), onTestFinished);
      } else {
        const url = await fleet.agent(flags);
        application.watch(async () => get(`${url}/v1/kv/${fleet.namespace}/v?raw`), onTestFinished);
      }
    }
    await fleet.confirmed(2);
    await fleet.start('better', { stages: [100], bake: 'manual' });
    await fleet.until(({ counts }) => counts.accepted === 2);
    await fleet.control('rollback');
    await until('both have returned', () => applications.every(({ value, isRestarting }) => value === 'good' && !isRestarting));
    const all = applications.flatMap(({ outages }) => outages);
    expect([all.length, mostAtOnce(all)]).toEqual([4, 1]);
  });

  test('if the other never passes its check, and the rollout times out', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(1, { env: { WARM_UP_MS: '1500' }, liveness: null });
    await web.add(1, { env: { WARM_UP_MS: '1500', ROLE: 'second' }, liveness: null });
    const stop = sendRequests(web.pods, onTestFinished);
    await web.fleet.start('errors-in-second', { stages: [100], bake: '1s', timeout: '15s' });
    expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'timeout' });
    await web.serve('good');
    expect([web.reachedBy('errors-in-second').length, mostAtOnce(await stop())]).toEqual([2, 1]);
  });
});

describe.concurrent('an instance that fails for a reason of its own', () => {
  async function withFailing(web: Deployment, count: number): Promise<Pod> {
    const failing = (await web.add(count, { flags: OFTEN, liveness: null }))[1]!;
    setFault([failing], 'fails');
    const { client, namespace } = web.fleet;
    await until(
      'it is known to fail',
      async () => (await client.restarts.status({ namespace })).data.unavailable?.[0]?.state === 'failing',
    );
    return failing;
  }

  test('keeps the only one that serves from a restart, and is named', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { fleet } = web;
    await withFailing(web, 2);
    const outputs = await Promise.all([
      fleet.cli('rollout', 'status', fleet.namespace),
      fleet.cli('clients', fleet.namespace),
      fleet.put('errors', '--bake', '1s', '--accept-timeout', '5s', '--detach'),
    ]);
    for (const { out, err } of outputs) expect(out + err).toMatch(/web-1\W+failing for \d+ s: the HTTP probe returned status 500/);
    const rollout = await fleet.until();
    expect(web.pods[0]?.values).toEqual(['good']);
    expect(rollout).toMatchObject({ state: 'paused', status: expect.stringContaining('web-1') as unknown });
  });

  test('gets no good value rolled back', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const failing = await withFailing(web, 3);
    const stop = sendRequests(web.pods, onTestFinished);
    await web.fleet.start('better', { stages: [100], bake: '1s', timeout: '20s', maxUnavailable: 2 });
    expect(await web.fleet.until()).toMatchObject({ state: 'published' });
    expect(mostAtOnce((await stop()).filter(({ pod }) => pod !== failing))).toBeLessThanOrEqual(1);
  });
});

describe.concurrent('a deployment', () => {
  test('that replaces every instance moves the canary once, to a new one', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const old = await web.add(3);
    const canary = await web.canaryOf('better');
    const [surge] = await web.launch(1);
    await web.fleet.confirmed(4);
    await canary.delete('SIGTERM');
    await web.fleet.until(({ counts }) => counts.left === 1 && counts.accepted === 1);
    expect(web.reachedBy('better').map((pod) => pod === canary || pod === surge)).toEqual([true, true]);
    await Promise.all(old.map(async (pod) => pod.delete('SIGTERM')));
    await web.fleet.control('advance');
    expect(await web.fleet.until()).toMatchObject({ state: 'published' });
  });

  test('that stops a canary while it starts pauses the rollout, which can be resumed', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const [canary] = await web.add(1, { flags: [...HTTP_PROBE, '--canary'] });
    await web.add(1);
    setFault([canary!], 'stalls');
    await web.fleet.start('better', { bake: '1s' });
    await until('the canary starts', () => canary?.values.includes('better'));
    await canary?.delete('SIGTERM');
    expect(await web.fleet.until()).toMatchObject({
      state: 'paused',
      status: expect.stringMatching(/shut down.*web-0|web-0.*shut down/) as unknown,
    });
    await web.fleet.control('resume');
    expect(await web.fleet.until()).toMatchObject({ state: 'published' });
  });
});

test.concurrent('a program that tests its own rollout does not vouch for unused keys of a source', async ({ expect, onTestFinished }) => {
  const web = await Deployment.open(cluster, onTestFinished);
  const source = await Fleet.open(cluster, onTestFinished, 'broker');
  await link(web.fleet, source);
  await web.add(1, { flags: [...HTTP_PROBE, '--only', 'v'] });
  await web.canaryOf('better');
  await source.put('b1', '--bake', '1s', '--detach');
  expect(await source.until()).toMatchObject({ state: 'paused', cause: 'unaffected' });
  expect(web.pods).toMatchObject([{ values: ['good', 'better'] }]);
});

test.concurrent('a process that reads a source directly and through a consumer counts once', async ({ expect, onTestFinished }) => {
  const consumer = await Fleet.open(cluster, onTestFinished);
  const source = await Fleet.open(cluster, onTestFinished, 'broker');
  await link(consumer, source);
  source.run(2, ['-n', consumer.namespace]);
  await consumer.confirmed(2);
  const refused = await source.put('b1', '--min-instances', '4', '--detach');
  expect([refused.code, refused.err]).toEqual([4, expect.stringContaining('2 instances can take part')]);
  expect((await source.put('b1', '--min-instances', '2', '--bake', '1s')).code).toBe(0);
});
