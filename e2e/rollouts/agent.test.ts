/** An agent with a real health command, and its signal to drain. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { rawRequest } from '../cluster/http.ts';
import { until } from '../../testing/harness/until.ts';
import { Fleet } from './fleet.ts';
import { follow } from './follow.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1 });
});
afterAll(async () => cluster.stop());

test('a candidate that fails the health check is withdrawn, but a drained agent leaves without a verdict', async () => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  const check = ['--health-command', '! test -e failing', '--health-interval', '200ms', '--min-uptime', '0s'];
  const url = await fleet.agent(check);
  const seen = follow(url, fleet.namespace);
  await until('it has the published value', () => seen.length === 1);
  await fleet.connected();
  await fleet.start('bad', { bake: 'manual' });
  await fleet.until(({ bakeRemainingMs, instances }) => bakeRemainingMs !== null || instances[0]?.status === 'accepted');
  writeFileSync(join(fleet.folder, 'failing'), '');
  expect(await fleet.until()).toMatchObject({
    state: 'rolled-back',
    status: expect.stringContaining('the health command exited with code 1') as unknown,
  });
  await until('it has returned', () => seen.length === 3);
  expect([seen.map(({ value }) => value), await fleet.revision()]).toEqual([['good', 'bad', 'good'], 1]);

  const other = await Fleet.open(cluster, onTestFinished);
  const drained = await other.agent(check);
  const values = follow(drained, other.namespace);
  await until('it has the published value', () => values.length === 1);
  await other.connected();
  await other.start('better', { bake: 'manual' });
  await other.until(({ instances }) => instances[0]?.status === 'accepted');
  other.members[0]!.child.kill('SIGUSR2');
  await until('it serves the published value again', () => values.length === 3);
  writeFileSync(join(other.folder, 'failing'), '');
  expect((await rawRequest(`${drained}/health`)).json).toMatchObject({ status: 'draining' });
  await other.stop(0);
  expect([other.members[0]!.child.exitCode, await other.until(({ instances }) => instances[0]?.status === 'left')]).toMatchObject([
    0,
    { state: expect.not.stringMatching('rolled-back') as unknown, instances: [{ status: 'left' }] },
  ]);
});
