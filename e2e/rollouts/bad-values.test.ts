/** Bad values that involve files, signals, commands or several namespaces. `testing/sim/rollouts` has the other kinds. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { Deployment, HTTP_PROBE, trigger } from './deployment.ts';
import { Fleet } from './fleet.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1, flags: ['--webhook-allow', '127.0.0.1'] });
});
afterAll(async () => cluster.stop());

describe.concurrent('one instance per service gets a value', () => {
  test('that fails only the health URL of the plan', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(1, { flags: [], liveness: false });
    const [canary] = await web.add(1, { flags: ['--canary'], liveness: false });
    const { code, out } = await web.fleet.put('errors', '--health-url', canary?.spec.url ?? '');
    expect([code, out]).toEqual([7, expect.stringContaining('the health URL failed')]);
    await web.serve('good');
    expect(web.reachedBy('errors').map((pod) => pod === canary)).toEqual([true]);
  });

  test('that crashes it at the start, removes a needed key, or fails --validate', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { fleet } = web;
    writeFileSync(join(fleet.folder, 'v.tpl'), '{{ config.v | default: "none" }}');
    await web.add(2, { flags: [...HTTP_PROBE, '--template', '../v.tpl:v.txt', '--validate', '! grep -q invalid {}'] });
    for (const [value, cause, programs] of [
      ['crash', 'exited with code 3', 1],
      ['invalid', 'validat', 0],
    ] as const) {
      const { code, out } = await fleet.put(value);
      expect([code, out]).toEqual([7, expect.stringContaining(cause)]);
      await web.serve('good');
      expect(web.reachedBy(value)).toHaveLength(programs);
    }
    expect((await fleet.cli('rm', fleet.namespace, 'v', '--yes', '--rollout')).code).toBe(7);
    await web.serve('good');
    expect(web.reachedBy('none')).toHaveLength(1);
    expect([await fleet.revision(), web.pods.map(({ exits }) => exits)]).toEqual([1, [0, 0]]);
  });

  test('for which a liveness probe kills it after a good start', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2, { liveness: 'program', flags: [...HTTP_PROBE, '--health-interval', '1h'] });
    const canary = await web.canaryOf('errors-later');
    await trigger(canary);
    expect([await web.fleet.until(), canary.livenessKills]).toMatchObject([{ state: 'rolled-back', cause: 'rejected' }, 1]);
  });

  test('after which its `run` gets SIGKILL', async ({ expect, onTestFinished }) => {
    const fleet = await Fleet.open(cluster, onTestFinished);
    fleet.run(2);
    await fleet.connected();
    await fleet.start('better', { bake: 'manual' });
    await fleet.until(({ counts }) => counts.accepted === 1);
    await fleet.stop(fleet.starts.indexOf('good better'), 'SIGKILL');
    expect([await fleet.until(), await fleet.revision()]).toMatchObject([{ state: 'rolled-back', cause: 'silent' }, 1]);
  });

  test('with which its health command hangs', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2, { flags: ['--health-command', 'curl -fsS -o /dev/null "http://127.0.0.1:$PORT/"'] });
    await web.fleet.start('hang', {});
    const { instances } = await web.fleet.until(({ status }) => status.includes('health command'));
    expect(instances).toMatchObject([{ failure: { source: 'health-command' } }]);
    await web.fleet.control('rollback');
    await web.serve('good');
    expect(web.reachedBy('hang')).toHaveLength(1);
  });

  test('that crashes it only together with the value of another rollout', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const other = await Fleet.open(cluster, onTestFinished, 'w');
    await web.add(4, { flags: [...HTTP_PROBE, '-n', other.namespace] });
    await other.connected(4);
    await Promise.all([web.fleet.start('left', { bake: 'manual' }), other.start('right', { bake: 'manual' })]);
    expect(await Promise.all([web.fleet.until(), other.until()])).toMatchObject([{ state: 'rolled-back' }, { state: 'rolled-back' }]);
    await web.serve('good');
    expect(web.pods.filter(({ values }) => values.some((value) => value !== 'good'))).toHaveLength(1);
  });

  test('that crashes it as a variable, although --signal would not pass it on', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace, folder } = web.fleet;
    await client.config.put(namespace, 'in-file', { value: 'one' });
    writeFileSync(join(folder, 'file.tpl'), '{{ config["in-file"] }}');
    await web.add(2, { flags: [...HTTP_PROBE, '--template', '../file.tpl:file.txt', '--signal', 'HUP'] });
    await web.fleet.start('crash', { bake: '1s' }, [{ op: 'put', key: 'in-file', value: 'two' }]);
    expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
    await web.serve('good');
    expect(web.reachedBy('crash')).toHaveLength(1);
  });
});
