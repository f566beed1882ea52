/** How far each kind of bad value gets, on real servers under a supervisor. `docs/guides/rollouts.md` has the guarantees. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { Deployment, HTTP_PROBE, trigger } from './deployment.ts';
import { Fleet } from './fleet.ts';
import { Pod } from './pod.ts';

const HEALTH_COMMAND = ['--health-command', 'curl -fsS -o /dev/null "http://127.0.0.1:$PORT/"'];
const OFTEN = ['--health-interval', '2s'];

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start({ flags: ['--webhook-allow', '127.0.0.1'] });
});
afterAll(async () => cluster.stop());

describe.concurrent('one instance per service gets a value', () => {
  test('after which it is killed as a whole', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(3);
    (await web.canaryOf('better')).kill();
    expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'silent' });
    await web.serve('good');
    expect(web.reachedBy('better')).toHaveLength(1);
  });

  test('that fails only the health URL of the plan', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2, { flags: [], liveness: null });
    const [canary] = await web.add(1, { flags: ['--canary'], liveness: null });
    const { code, out } = await web.fleet.put('errors', '--health-url', canary?.spec.url ?? '');
    expect([code, out]).toEqual([7, expect.stringContaining('the health URL failed')]);
    await web.serve('good');
    expect(web.reachedBy('errors').map((pod) => pod === canary)).toEqual([true]);
  });

  test('that crashes it at the start, removes a needed key, or fails --validate', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { fleet } = web;
    writeFileSync(join(fleet.folder, 'v.tpl'), '{{ config.v | default: "none" }}');
    await web.add(3, { flags: [...HTTP_PROBE, '--template', '../v.tpl:v.txt', '--validate', '! grep -q invalid {}'] });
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
    expect([await fleet.revision(), web.pods.map(({ exits }) => exits)]).toEqual([1, [0, 0, 0]]);
  });

  test('that makes `apply` throw', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { folder: cwd, namespace, env } = web.fleet;
    const outfile = join(cwd, 'subscriber.mjs');
    const banner = { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" };
    await build({
      entryPoints: [join(import.meta.dirname, 'subscriber.ts')],
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      banner,
    });
    web.pods.push(...[1, 2, 3].map(() => new Pod({ args: [outfile, namespace], cwd, env, url: '', livenessUrl: null })));
    await web.fleet.connected(3);
    const { code, out } = await web.fleet.put('crash');
    expect([code, out]).toEqual([7, expect.stringContaining('apply')]);
    await until('all use the published value', () => web.pods.every(({ values }) => values.at(-1) === 'good'));
    expect(web.reachedBy('crash')).toHaveLength(1);
  });

  test('that causes errors later', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(3, { flags: HEALTH_COMMAND });
    await trigger(await web.canaryOf('errors-later'));
    const { state, status } = await web.fleet.until();
    expect([state, status]).toEqual(['rolled-back', expect.stringContaining('health command')]);
    await web.serve('good');
    expect(web.reachedBy('errors-later')).toHaveLength(1);
  });

  test.for(['errors', 'hang'])('with which its check never passes: %s', async (value, { expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2, { flags: [...HEALTH_COMMAND, ...OFTEN] });
    await web.fleet.start(value, {});
    const rollout = await web.fleet.until(({ status }) => status.includes('health command'));
    expect(rollout.instances).toMatchObject([{ failure: { source: 'health-command' } }]);
    await web.fleet.client.changeRequests.controlRollout(rollout, { id: rollout.id, action: 'rollback' });
    await web.serve('good');
    expect(web.reachedBy(value)).toHaveLength(1);
    expect((await web.fleet.put(value, '--accept-timeout', '5s')).code).toBe(7);
  });

  test.for([1, 2])('for which a liveness probe kills it, of %i service(s)', async (services, { expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const a = services === 2 ? await web.add(8, { service: 'a' }) : [];
    const b = await web.add(services === 2 ? 2 : 4, { service: 'b', liveness: 'program', flags: HEALTH_COMMAND });
    await web.fleet.start('errors-in-b', { bake: '1s' });
    // Before the first pass, nothing tells this from a deployment.
    expect((await web.fleet.until()).status).toMatch(/^paused: .*shut down.*: b-\d+, before a first passed check \(the health command/);
    await web.fleet.control('rollback');
    await web.serve('good');
    expect(web.reachedBy('errors-in-b', a)).toHaveLength(services - 1);
    expect([web.reachedBy('errors-in-b', b).map(({ livenessKills }) => livenessKills), await web.fleet.revision()]).toEqual([[1], 1]);
  });

  test('for which a liveness probe kills it after a good start', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2, { liveness: 'program', flags: [...HTTP_PROBE, '--health-interval', '1h'] });
    const canary = await web.canaryOf('errors-later');
    await trigger(canary);
    expect([await web.fleet.until(), canary.livenessKills]).toMatchObject([{ state: 'rolled-back', cause: 'rejected' }, 1]);
    expect(web.reachedBy('errors-later')).toHaveLength(1);
  });

  test('that crashes one of two services with the same API key', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const [a, b] = [await web.add(4, { service: 'a' }), await web.add(2, { service: 'b' })];
    expect((await web.fleet.put('crash-in-b', '--bake', '1s')).code).toBe(7);
    await web.serve('good');
    expect(web.reachedBy('crash-in-b', a).length).toBeLessThanOrEqual(1);
    expect(web.reachedBy('crash-in-b', b)).toHaveLength(1);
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
    await web.add(3, { flags: [...HTTP_PROBE, '--template', '../file.tpl:file.txt', '--signal', 'HUP'] });
    await web.fleet.start('crash', { bake: '1s' }, [{ op: 'put', key: 'in-file', value: 'two' }]);
    expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
    await web.serve('good');
    expect(web.reachedBy('crash')).toHaveLength(1);
  });

  test('that crashes it while the leader is frozen, or while it is disconnected', async ({ expect, onTestFinished }) => {
    const own = await RealCluster.start();
    onTestFinished(async () => own.stop());
    const web = await Deployment.open(own, onTestFinished);
    await web.add(3);
    for (const frozen of [[await own.leader()], own.nodes]) {
      const canary = await web.canaryOf('crash-later');
      for (const node of frozen) node.pause();
      await trigger(canary);
      await web.serve('good');
      for (const node of frozen) node.resume();
      expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
      expect(web.reachedBy('crash-later')).toHaveLength(1);
      for (const { values } of web.pods) values.length = 0;
      await web.fleet.connected(3);
    }
  });

  test('that is written directly, where a policy paces writes', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace } = web.fleet;
    await client.policies.put(namespace, { rollout: { paceWrites: true } });
    await web.add(4);
    await client.config.put(namespace, 'v', { value: 'crash' });
    await until('the others are held back', async () => (await client.restarts.status({ namespace })).data.counts.held === 3);
    await until('the supervisor has restarted the first in vain', () => web.pods.some(({ exits }) => exits >= 2));
    expect(web.reachedBy('crash')).toHaveLength(1);
    await web.serve(
      'good',
      web.pods.filter(({ exits }) => exits === 0),
    );
    await client.config.put(namespace, 'v', { value: 'better' });
    await web.serve('better');
    expect(web.reachedBy('crash')).toHaveLength(1);
  });
});

describe.concurrent('outside the promise,', () => {
  test('a crash after the first stage is rolled back from the stage that it has reached', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(4);
    const canary = await web.canaryOf('crash-later', { stages: [1, 50, 100] });
    await web.advanceTo(2);
    await trigger(canary);
    expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
    await web.serve('good');
    expect(web.reachedBy('crash-later')).toHaveLength(2);
  });

  test('errors without a health check are published with a warning, unless a policy requires checks', async ({
    expect,
    onTestFinished,
  }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2, { flags: [], liveness: null });
    for (const value of ['errors', 'hang']) {
      const { code, out } = await web.fleet.put(value, '--stages', '100', '--bake', '1s');
      expect([code, out, web.reachedBy(value).length]).toEqual([0, expect.stringContaining('no health check'), 2]);
    }
    await web.fleet.client.policies.put(web.fleet.namespace, { rollout: { requireHealthCheck: true } });
    const refused = await web.fleet.put('better');
    expect([refused.code === 0, refused.err, web.reachedBy('better')]).toEqual([false, expect.stringContaining('health check'), []]);
  });

  test('a crash after the last stage finds the value published and saved, and a write repairs it', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    await web.add(2);
    expect((await web.fleet.put('crash-later', '--stages', '100', '--bake', '1s')).code).toBe(0);
    await until('all have confirmed the publication', async () => {
      const { readers } = (await web.fleet.client.readers.list(web.fleet.namespace, { key: 'v' })).data;
      return readers.filter(({ revision }) => revision === 2).length === 2;
    });
    await Promise.all(web.pods.map(trigger));
    await until('all have exited', () => web.pods.every(({ exits }) => exits === 1));
    await web.serve('crash-later');
    await web.fleet.client.config.put(web.fleet.namespace, 'v', { value: 'good' });
    await web.serve('good');
  });

  test('a direct write reaches all; with --fallback they keep serving, and a fix can be rolled out', async ({ expect, onTestFinished }) => {
    const web = await Deployment.open(cluster, onTestFinished);
    const { client, namespace } = web.fleet;
    const careful = await web.add(2, { flags: [...HTTP_PROBE, '--fallback'] });
    const [plain] = await web.add(1, { service: 'plain', flags: [...HTTP_PROBE, '--splay', '1s'] });
    await client.config.put(namespace, 'v', { value: 'crash' });
    await until('all have tried it', () => web.reachedBy('crash').length === 3 && plain?.exits !== 0);
    await plain?.delete();
    await web.serve('good', careful);
    await until('both report the fallback', async () => (await client.restarts.status({ namespace })).data.counts.fallback === 2);
    await web.fleet.connected(2);
    expect((await web.fleet.put('better', '--bake', '1s')).code).toBe(0);
    await web.serve('better', careful);
    await until('none reports a fallback', async () => (await client.restarts.status({ namespace })).data.counts.fallback === 0);
    expect(careful.map(({ exits }) => exits)).toEqual([0, 0]);
  });
});
