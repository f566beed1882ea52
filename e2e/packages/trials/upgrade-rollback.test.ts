/** Until an upgrade is finalized, all nodes can return to the previous release with every write: `npm run test:release -- upgrade`. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { nextLevelBuild, previousRelease } from '../../cluster/builds.ts';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { expectAllWritten } from '../../cluster/convergence.ts';
import { Load } from '../../cluster/load.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../../cluster/registry.ts';
import {
  COMPARING,
  SHORT_LOG,
  expectPending,
  finalize,
  install,
  restartWith,
  startRelease,
  statesAgree,
} from '../../cluster/upgrade-steps.ts';
import { POSTGRES, RAFT } from '../../encryption/logs.ts';
import { Fleet } from '../../rollouts/fleet.ts';

const MANUAL = { stages: [50, 100], bake: 'manual' };

describe.each([RAFT, POSTGRES])('$title', (log) => {
  test.runIf(log.isInstalled)('all nodes return to the previous release under load, until the upgrade is finalized', async () => {
    const [release, next] = await Promise.all([previousRelease(), nextLevelBuild(onTestFinished)]);
    const cluster = await startRelease(release, log, { flags: [...COMPARING, ...SHORT_LOG] });
    const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
    const fleet = await Fleet.open(cluster, onTestFinished);
    const { client, namespace } = fleet;
    fleet.run(2, ['--min-uptime', '1s'], release.cli);
    await fleet.confirmed(2);
    const load = Load.begin(cluster, 4);
    onTestFinished(async () => load.end());

    const replaceDisk = async (node: NodeProcess, program: string): Promise<void> => {
      await node.terminate();
      await rm(node.spec.data, { recursive: true });
      if (log === RAFT) await until('it is replaced', async () => (await cluster.addMember(n1, node, node.id)).status < 300);
      node.program = program;
      node.start();
      await cluster.ready();
    };
    const advance = async (accepted: number): Promise<void> => {
      await fleet.connected();
      expect(await fleet.until(({ counts }) => counts.accepted === accepted)).toMatchObject({ state: 'running' });
      await fleet.control('advance');
    };
    const expectPublished = async (value: string): Promise<void> => {
      expect(await fleet.until()).toMatchObject({ state: 'published' });
      expect((await client.config.get(namespace, 'v', { consistency: 'linearizable' })).data.value).toBe(value);
    };

    await install(load, next.program, [n1, n2]);
    const early = await confman(['finalize-upgrade', '--yes'], { ...fleet.env, CONFMAN_ENDPOINT: n1.url });
    expect(early.err).toContain('n3 runs the older version');
    expect((await confman(['finalize-upgrade', '--yes'], { ...fleet.env, CONFMAN_ENDPOINT: n3.url })).code).toBe(4);
    await install(load, next.program, [n3]);
    await expectPending(load);
    if (log === RAFT) {
      await changeRegistry(cluster, '/groups', 'POST', { id: 'second' });
      await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'load', group: 'second' });
      await movesEnd(cluster, n1);
    } else {
      // Each node replays the log from its first level, as new pods do.
      for (const node of cluster.nodes) await node.terminate();
      for (const node of cluster.nodes) await rm(node.spec.data, { recursive: true });
      for (const node of cluster.nodes) node.start();
      await cluster.ready();
    }
    await fleet.connected();
    await fleet.start('published', MANUAL);
    await advance(1);
    await advance(2);
    await expectPublished('published');
    await fleet.start('bad', MANUAL);
    expect(await fleet.until()).toMatchObject({ state: 'rolled-back' });
    // The previous release has to finish this rollout, and to start the one that waits for it.
    await client.config.put('shared', 's', { value: '0' });
    await client.policies.put('shared', { sharedWith: [namespace] });
    await client.policies.put(namespace, { inherits: ['shared'] });
    await fleet.connected();
    await fleet.start('running', MANUAL);
    expect(await fleet.cli('put', 'shared', 's', 'waited', '--bake', '1s', '--detach')).toMatchObject({ code: 0 });
    const backup = join(cluster.folder, 'unfinalized.confman-backup');
    expect((await fleet.cli('backup', backup)).code).toBe(0);
    await expectPending(load);

    await install(load, release.program, [n2]);
    await replaceDisk(n3, release.program);
    await statesAgree(cluster);
    await install(load, release.program, [n1]);
    await advance(1);
    await advance(2);
    await expectPublished('running');
    await until('the waiting rollout is published', async () => (await client.config.get('shared', 's')).data.value === 'waited');
    for (const args of [['status', '--check'], ['audit'], ['history', namespace], ['requests', 'list']])
      await until(`${args.join(' ')} works`, async () => (await confman(args, fleet.env, release.cli)).code === 0);

    await install(load, next.program);
    await expectPending(load);
    await finalize(cluster);
    await load.burst(25);
    await load.end();
    await expectAllWritten(cluster, load);
    const { items } = await cluster.history(n3, namespace, 'v');
    expect(items.map(({ value }) => value)).toEqual(['running', 'published', 'good']);
    await restartWith(n3, release.program);
    expect((await n3.ended()).code).toBe(1);
    expect(n3.output).toContain('start a newer version of Confman');

    const restored = await RealCluster.prepare({ nodes: 1, adminKey: cluster.adminKey, program: release.program });
    onTestFinished(async () => restored.stop());
    const node = restored.node('n1');
    expect(await confman(['restore-backup', backup, ...node.spec.flags], {}, release.cli)).toMatchObject({ code: 0 });
    node.start();
    await restored.ready();
    expect((await restored.get(node, namespace, 'v')).json['value']).toBe('published');
  });
});
