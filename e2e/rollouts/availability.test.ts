/** What keeps servers available, as far as the simulation in `testing/sim/rollouts` cannot show it. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { Deployment } from './deployment.ts';
import { Fleet } from './fleet.ts';
import { mostAtOnce } from './service.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1 });
});
afterAll(async () => cluster.stop());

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

test.concurrent('one of two keeps serving through a rollback, if they restart a while after render has switched', async ({
  expect,
  onTestFinished,
}) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  writeFileSync(join(fleet.folder, 'v.tpl'), '{{ config.v }}');
  const applications = [new LateApplication(), new LateApplication()];
  for (const [at, application] of applications.entries()) {
    const flags = ['--service', 'web', '--min-uptime', '4s', '--health-http', await application.listen(onTestFinished)];
    fleet.spawn('render', [...flags, `v.tpl:${at}.txt:true`]);
    application.watch(async () => readFile(join(fleet.folder, `${at}.txt`), 'utf8'), onTestFinished);
  }
  await fleet.confirmed(2);
  await fleet.start('better', { stages: [100], bake: 'manual' });
  await fleet.until(({ counts }) => counts.accepted === 2);
  await fleet.control('rollback');
  await until('both have returned', () => applications.every(({ value, isRestarting }) => value === 'good' && !isRestarting));
  const all = applications.flatMap(({ outages }) => outages);
  expect([all.length, mostAtOnce(all)]).toEqual([4, 1]);
});

test.concurrent('a program that starts more slowly than its liveness probe allows is not killed in a restart', async ({
  expect,
  onTestFinished,
}) => {
  const web = await Deployment.open(cluster, onTestFinished);
  await web.add(1, { env: { WARM_UP_MS: '6000' } });
  expect((await web.fleet.put('better', '--bake', '1s')).code).toBe(0);
  expect(web.pods).toMatchObject([{ values: ['good', 'better'], livenessKills: 0 }]);
});

test.concurrent('a process that reads a source directly and through a consumer counts once', async ({ expect, onTestFinished }) => {
  const consumer = await Fleet.open(cluster, onTestFinished);
  const source = await Fleet.open(cluster, onTestFinished, 'broker');
  const paced = { rollout: { paceWrites: true } };
  await source.client.policies.put(source.namespace, { ...paced, sharedWith: [consumer.namespace] });
  await consumer.client.policies.put(consumer.namespace, { ...paced, inherits: [source.namespace] });
  source.run(2, ['-n', consumer.namespace]);
  await consumer.confirmed(2);
  const refused = await source.put('b1', '--min-instances', '4', '--detach');
  expect([refused.code, refused.err]).toEqual([4, expect.stringContaining('2 instances can take part')]);
  expect((await source.put('b1', '--min-instances', '2', '--bake', '1s')).code).toBe(0);
});
