/** New clusters, and data below the floor: with groups, a read replica and a lost member, and restored from a backup. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { connectWriter } from '../../server/state/database.ts';
import { until } from '../../testing/harness/until.ts';
import { type CliResult, confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';

const OLD_LEVEL = COMMAND_LEVEL_FLOOR - 1;
const DEFERRED = { CONFMAN_AUTO_FINALIZE: 'false' };
/** Virtual time in which a leader would have raised the level several times over. */
const RISE_MS = 2000;

async function cli({ nodes, adminKey }: RealCluster, ...args: string[]): Promise<CliResult> {
  return confman(args, { CONFMAN_ENDPOINT: nodes[0]?.url ?? '', CONFMAN_KEY: adminKey });
}

/** Returns the groups that have risen from the old level, and who did it. */
async function finalizations(cluster: RealCluster): Promise<readonly string[]> {
  const { out } = await cli(cluster, 'audit', '--action', 'cluster.level-raised', '--consistency', 'linearizable', '-o', 'json');
  const events = JSON.parse(out) as readonly { readonly group: string; readonly actor: string }[];
  return [...new Set(events.map(({ group, actor }) => `${group} by ${actor}`))].toSorted();
}

/** The simulated host has no old releases, so this stops all nodes, and makes their states look like those of one. */
async function lowerLevel(cluster: RealCluster, groups: readonly string[]): Promise<void> {
  await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
  for (const { spec } of cluster.nodes) {
    const folder = join(spec.data, 'state');
    const files = (await readdir(folder)).filter((file) =>
      groups.some((group) => file.startsWith(`state-${group}-`) && file.endsWith('.db')),
    );
    for (const file of files) {
      const { sqlite } = connectWriter(join(folder, file));
      sqlite.exec(`UPDATE meta SET level = ${OLD_LEVEL}; DELETE FROM audit WHERE action = 'cluster.level-raised'`);
      sqlite.close();
    }
  }
}

function startWith(node: NodeProcess, env: Readonly<Record<string, string>>): void {
  node.spec = { ...node.spec, env: { ...node.spec.env, ...env } };
  node.start();
}

/** Waits until the first node has a leader, and expects that it refuses to serve, also a while later. */
async function expectHeld(cluster: RealCluster): Promise<void> {
  const n1 = cluster.node('n1');
  await until(
    'only the level keeps n1 from serving',
    async () => String((await cluster.api(n1, '/health/ready')).json['failing']) === 'level',
  );
  await pause(RISE_MS);
  const refused = await cluster.get(n1, 'shop', 'a');
  expect([refused.status, refused.json['detail']]).toEqual([503, expect.stringContaining('"confman finalize-upgrade --node n1"')]);
  expect((await cluster.status(n1)).cluster).toMatchObject({ level: OLD_LEVEL, verdict: 'unavailable' });
}

/** Starts three voters and a read replica, with a value in a second group. Then it stops them, and lowers their level. */
async function oldCluster(): Promise<RealCluster> {
  const cluster = await RealCluster.prepare({ nodes: 4, joining: 1 });
  onTestFinished(async () => cluster.stop());
  const voters = cluster.nodes.slice(0, 3);
  for (const node of voters) node.start();
  await cluster.ready(voters);
  await cluster.addReadReplica(cluster.node('n1'), cluster.node('n4'));
  await changeRegistry(cluster, '/groups', 'POST', { id: 'second' });
  await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'shop', group: 'second' });
  await movesEnd(cluster, cluster.node('n1'));
  await accepted('the write', async () => cluster.put(cluster.node('n1'), 'shop', 'a', '1'));
  await pause(RISE_MS);
  await lowerLevel(cluster, ['default', 'second']);
  return cluster;
}

test.each([false, true])('a new cluster with the setting serves at the newest level; encrypted: %s', async (isEncrypted) => {
  const cluster = await RealCluster.prepare({ nodes: 1, env: DEFERRED });
  onTestFinished(async () => cluster.stop());
  const [keys, n1] = [join(cluster.folder, 'keys'), cluster.node('n1')];
  await confman(['encryption', 'keygen', keys]);
  n1.start(isEncrypted ? { '--encryption-key-file': keys } : {});
  const responses: string[] = [];
  await until('n1 takes a write', async () => {
    const { status, text } = await cluster.put(n1, 'shop', 'a', '1');
    responses.push(text);
    return status === 201;
  });
  expect(responses.join()).not.toContain('level');
  expect((await cluster.status(n1)).cluster).toMatchObject({ level: COMMAND_LEVEL_MAX, verdict: 'healthy' });
  expect((await cli(cluster, 'status')).out).not.toContain('finalized');
});

test('old data waits for a lost member, and is raised and served once that is removed', async () => {
  const cluster = await oldCluster();
  const running = cluster.others(cluster.node('n3'));
  for (const node of running) node.start();
  await expectHeld(cluster);
  expect((await cli(cluster, 'finalize-upgrade', '--yes')).err).toMatch(/n3 does not respond.*upgrade-incomplete/s);
  expect(await cli(cluster, 'members', 'rm', 'n3', '--yes')).toMatchObject({ code: 0 });
  await cluster.ready(running);
  for (const node of running) expect((await cluster.get(node, 'shop', 'a')).json['value']).toBe('1');
  expect(await finalizations(cluster)).toEqual(['default by system', 'second by system']);
});

test('the setting of one read replica holds every group, until an administrator finalizes', async () => {
  const cluster = await oldCluster();
  const n1 = cluster.node('n1');
  for (const node of cluster.nodes) startWith(node, node.id === 'n4' ? DEFERRED : {});
  await expectHeld(cluster);
  const status = await cli(cluster, 'status', '--check');
  expect(status.code).not.toBe(0);
  expect(status.out).toMatch(/n1 serves no requests.*finalize-upgrade --node n1.*on n1, n2, n3 too/s);

  const backup = join(cluster.folder, 'unfinalized.confman-backup');
  expect(await cli(cluster, 'backup', backup)).toMatchObject({ code: 0 });
  expect((await cli(cluster, 'finalize-upgrade', '--node', 'n2', '--yes')).out).toContain('The upgrade is finalized');
  const linearizable = { 'x-confman-consistency': 'linearizable' };
  // The node learns of the raise with the next message of its leader.
  await until('n1 has risen', async () => !(await cluster.api(n1, '/health/ready')).text.includes('serves no requests'));
  expect((await cluster.get(n1, 'shop', 'a', linearizable)).json['value']).toBe('1');
  await cluster.ready();
  expect(await finalizations(cluster)).toEqual(['default by admin', 'second by system']);
  const { json } = await cluster.api(n1, '/keys', { method: 'POST', body: { name: 'team', role: 'admin', scope: ['team'] } });
  expect((await cluster.api(n1, '/cluster/finalize-upgrade', { method: 'POST', key: String(json['secret']) })).status).toBe(403);
  await cli(cluster, 'finalize-upgrade', '--yes');
  expect((await cli(cluster, 'finalize-upgrade', '--yes')).out).toContain('Nothing to finalize');
  expect((await cluster.status(cluster.node('n4'))).cluster).not.toHaveProperty('upgrade');

  const restored = await RealCluster.prepare({ nodes: 1, adminKey: cluster.adminKey, env: DEFERRED });
  onTestFinished(async () => restored.stop());
  const node = restored.node('n1');
  await confman(['restore-backup', backup, ...node.spec.flags]);
  node.start();
  await expectHeld(restored);
  await node.terminate();
  startWith(node, { CONFMAN_AUTO_FINALIZE: 'true' });
  await restored.ready();
  expect((await restored.get(node, 'shop', 'a')).json['value']).toBe('1');
});
