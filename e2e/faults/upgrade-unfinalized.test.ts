/** Upgraded nodes in a cluster of the previous release that was never finalized, and so is below the level at which they serve. */
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { HAS_PREVIOUS_RELEASE, previousRelease } from '../cluster/builds.ts';
import { confman } from '../cluster/cli.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { accepted } from '../cluster/http.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { restartWith, startRelease, untilLevel } from '../cluster/upgrade-steps.ts';
import { POSTGRES, RAFT } from '../encryption/logs.ts';
import { Fleet } from '../rollouts/fleet.ts';

const LEVEL = COMMAND_LEVEL_FLOOR - 1;
const LATEST = { 'x-confman-consistency': 'linearizable' } as const;

function envFor(cluster: RealCluster, node: NodeProcess): Readonly<Record<string, string>> {
  return { HOME: cluster.folder, CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey };
}

/** Counts how often these nodes have become the leader since their start. */
function leaderships(nodes: readonly NodeProcess[]): number {
  return nodes.flatMap((node) => [...node.logged('role-changed').filter(({ role }) => role === 'leader'), ...node.logged('writer-began')])
    .length;
}

async function untilLedBy(cluster: RealCluster, node: NodeProcess): Promise<void> {
  await untilSettled(`${node.id} leads`, async () => (await cluster.leader()) === node);
}

/** Expects a write and a read of it to work on each of these nodes. */
async function expectServing(cluster: RealCluster, nodes: readonly NodeProcess[]): Promise<void> {
  await cluster.ready(nodes);
  for (const node of nodes) {
    const { json } = await accepted(`${node.id} takes a write`, async () => cluster.put(node, 'probe', node.id, 'v'));
    const read = await accepted(`${node.id} serves a read`, async () => cluster.get(node, 'probe', node.id, LATEST));
    expect(read.json['version']).toBe(json['version']);
  }
}

async function expectRefusing(cluster: RealCluster, node: NodeProcess): Promise<void> {
  const remedy = `confman finalize-upgrade --node ${node.id}`;
  const readiness = await untilSettled(`only the level keeps ${node.id} from being ready`, async () => {
    const response = await cluster.api(node, '/health/ready');
    if (String(response.json['failing']) !== 'level') throw new Error(response.text);
    return response;
  });
  expect([readiness.status, readiness.text]).toEqual([503, expect.stringContaining(remedy)]);
  for (const { status, code, text } of await Promise.all([cluster.get(node, 'probe', 'n3'), cluster.put(node, 'probe', 'refused', 'v')]))
    expect([status, code, text]).toEqual([503, 'node-not-ready', expect.stringContaining(remedy)]);
  const { out, err } = await confman(['status'], envFor(cluster, node));
  expect(out.replaceAll(/\s+/g, ' '), err).toContain(remedy);
}

/** Kills the only old node so that an upgraded one has to win the election, and starts it again. */
async function forceElection(cluster: RealCluster, old: NodeProcess): Promise<void> {
  const upgraded = cluster.others(old);
  await untilLedBy(cluster, old);
  const before = leaderships(upgraded);
  await old.kill();
  await until('an upgraded node has won', () => leaderships(upgraded) > before);
  old.start();
}

// The two clusters spend most of their time waiting for elections and rollouts.
for (const log of [RAFT, POSTGRES])
  test
    .runIf(HAS_PREVIOUS_RELEASE && log.isInstalled)
    .concurrent(`the old nodes keep serving beside one and two upgraded ones, which say what to do, ${log.title}`, async (context) => {
      const previous = await previousRelease();
      const cluster = await startRelease(previous, log, { level: LEVEL, onEnd: context.onTestFinished });
      const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
      const fleet = await Fleet.open(cluster, context.onTestFinished);
      fleet.run(1, ['--min-uptime', '1s'], previous.cli);
      await fleet.connected();
      const load = Load.begin(cluster, 2);
      load.pauseMs = TRICKLE_MS;
      context.onTestFinished(async () => load.end());

      await restartWith(n1, PROGRAM);
      await n1.listening();
      await Promise.all([expectRefusing(cluster, n1), expectServing(cluster, cluster.others(n1))]);

      await restartWith(n2, PROGRAM);
      await expectRefusing(cluster, n2);
      await forceElection(cluster, n3);
      await untilLedBy(cluster, n3);
      await expectServing(cluster, [n3]);
      await load.burst(10);
      // Only a leader runs rollouts, so this needs the hand-over.
      await fleet.connected();
      const rollout = await confman(['put', fleet.namespace, 'v', 'new', '--rollout', '--bake', '1s'], fleet.env, previous.cli);
      context.expect(rollout.code, rollout.out + rollout.err).toBe(0);
      context.expect([fleet.starts, await fleet.revision()]).toEqual([['good new'], 2]);

      await restartWith(n2, previous.program);
      await expectServing(cluster, [n2]);
      context.expect((await cluster.status(n2)).cluster.level).toBe(LEVEL);

      await untilSettled('n1 has heard from all', async () => (await cluster.status(n1)).cluster.upgrade?.canFinalize);
      const { out, err } = await confman(['finalize-upgrade', '--node', 'n1', '--yes'], envFor(cluster, n2));
      context.expect(out, err).toContain('The upgrade is finalized');
      await untilLevel(cluster, COMMAND_LEVEL_FLOOR);
      await expectServing(cluster, cluster.nodes);
      await load.end();
      await expectAllWritten(cluster, load);
      context.expect((await cluster.get(n1, 'probe', 'refused', LATEST)).status).toBe(404);
    });
