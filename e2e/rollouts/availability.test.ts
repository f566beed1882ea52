/** Servers stay available while rollouts and rollbacks restart them. */
import { afterAll, beforeAll, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { Deployment, trigger } from './deployment.ts';
import { mostAtOnce, sendRequests } from './outages.ts';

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
  const { out } = await web.fleet.cli('rollout', 'status', web.fleet.namespace);
  expect(out).toContain('rolled back');
  expect(out).not.toContain('applying');
  expect(web.pods.map(({ values, exits }) => [values, exits])).toEqual(
    web.pods.map(() => [['good', 'better', 'crash-later', 'better'], 0]),
  );
});
