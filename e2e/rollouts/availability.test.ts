/** Servers stay available while rollouts and rollbacks restart them. */
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { Deployment, trigger } from './deployment.ts';
import { get, type Pod } from './pod.ts';

const REQUEST_PAUSE_MS = 50;

/** A time in which a server certainly did not serve: from the end of its first failed request to the start of its last one. */
interface Outage {
  readonly pod: Pod;
  readonly fromMs: number;
  toMs: number;
}

/** Sends requests to each server. @returns a function that stops them */
function sendRequests(pods: readonly Pod[], onEnd: (stop: () => void) => void): () => Promise<readonly Outage[]> {
  const outages: Outage[] = [];
  const stopped = new AbortController();
  const loops = pods.map(async (pod) => {
    for (let outage: Outage | null = null; !stopped.signal.aborted; await delay(REQUEST_PAUSE_MS)) {
      const sentMs = performance.now();
      if ((await get(pod.spec.url)) !== null) outage = null;
      else if (outage === null) outages.push((outage = { pod, fromMs: performance.now(), toMs: 0 }));
      else outage.toMs = sentMs;
    }
  });
  onEnd(() => stopped.abort());
  return async () => {
    stopped.abort();
    await Promise.all(loops);
    return outages;
  };
}

function mostAtOnce(outages: readonly Outage[]): number {
  return Math.max(0, ...outages.map(({ fromMs: atMs }) => outages.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs).length));
}

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(async () => cluster.stop());

test.concurrent('a program that starts more slowly than its liveness probe allows is not killed in a restart', async ({
  expect,
  onTestFinished,
}) => {
  const web = await Deployment.open(cluster, onTestFinished);
  await web.add(1, { env: { WARM_UP_MS: '6000' } });
  expect((await web.fleet.put('better', '--bake', '1s')).code).toBe(0);
  expect(web.pods).toMatchObject([{ values: ['good', 'better'], livenessKills: 0 }]);
});

test.concurrent('a healthy canary that is scaled down is replaced', async ({ expect, onTestFinished }) => {
  const web = await Deployment.open(cluster, onTestFinished);
  await web.add(3);
  await (await web.canaryOf('better')).delete('SIGTERM');
  expect(await web.fleet.until(({ counts }) => counts.left === 1 && counts.accepted === 1)).toMatchObject({ state: 'running', stage: 1 });
  expect(web.reachedBy('better')).toHaveLength(2);
});

test.concurrent('seven of ten keep serving through a good rollout, and through a rollback in the last stage', async ({
  expect,
  onTestFinished,
}) => {
  const web = await Deployment.open(cluster, onTestFinished);
  // The warm-up makes restarts overlap unless something paces them.
  await web.add(10, { env: { WARM_UP_MS: '1000' } });

  let stop = sendRequests(web.pods, onTestFinished);
  expect((await web.fleet.put('better', '--bake', '1s')).code).toBe(0);
  await web.serve('better');
  expect(mostAtOnce(await stop())).toBeOneOf([1, 2, 3]);

  stop = sendRequests(web.pods, onTestFinished);
  const failing = await web.canaryOf('crash-later', { stages: [10, 100] });
  await web.advanceTo(10);
  await trigger(failing);
  expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', stage: 2, cause: 'rejected' });
  await web.serve('better');
  expect(mostAtOnce((await stop()).filter(({ pod }) => pod !== failing))).toBeOneOf([1, 2, 3]);
  expect(web.pods.map(({ values, exits }) => [values, exits])).toEqual(
    web.pods.map(() => [['good', 'better', 'crash-later', 'better'], 0]),
  );
});
