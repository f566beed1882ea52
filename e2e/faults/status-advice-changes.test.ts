/** Causes the status reasons of membership changes and of an old etcd, follows the troubleshooting pages, and sees each reason clear. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ETCD_PROGRAM, EtcdServer, hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { addressesOf, prepare } from '../cluster/advice.ts';
import { confman } from '../cluster/cli.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

test('member-joining, for a learner beyond max-voters', async () => {
  const { cluster, nodes, reports, cleared, run } = await prepare({ nodes: 4, joining: 1, flags: ['--max-voters', '3'] });
  const [n1, n2, n3, n4] = nodes;
  for (const node of [n1, n2, n3]) node.start();
  await cleared();
  await run(n1, 'members', 'add', n4.id, ...addressesOf(n4));
  n4.start();
  await until('it has caught up', async () => (await reports(n2, 'member-joining')).text.includes('n4 is catching up, 0 changes behind'));
  expect((await reports(n2, 'member-joining')).help).toContain('max-voters');
  await run(n1, 'members', 'rm', n3.id, '--yes');
  await until('the removed node has exited', () => !n3.isRunning);
  await cleared();
  expect(await cluster.voters(n1)).toEqual(['n1', 'n2', 'n4']);
});

test('member-joining for a node that the leader cannot reach, and member-change when a majority is lost in the middle', async () => {
  const { cluster, nodes, reports, cleared, run } = await prepare({ nodes: 4, joining: 1, proxied: true });
  const [founders, n4] = [nodes.slice(0, 3), nodes[3]];
  for (const node of founders) node.start();
  await cleared();
  const leader = await cluster.leader(founders);
  const [other, replaced] = cluster.others(leader, n4) as [NodeProcess, NodeProcess];
  cluster.network.cut(leader.id, n4.id);
  await run(leader, 'members', 'replace', replaced.id, '--by', n4.id, ...addressesOf(n4), '--yes');
  n4.start();
  expect(await reports(other, 'member-joining')).toMatchObject({ node: n4.id });

  // A leader ends the joint configuration as soon as it has applied it.
  await cluster.lab(leader, { holdApply: true });
  cluster.network.healAll();
  await reports(other, 'member-change');
  await Promise.all([other.kill(), replaced.kill()]);
  await cluster.lab(leader, { holdApply: false });
  expect((await cluster.put(leader, 'shop', 'k', 'v', { headers: { 'x-confman-max-wait': '1s' } })).status).toBe(503);
  expect((await reports(leader, 'member-change')).text).toContain('from n1, n2, n3 to');

  other.start();
  await cleared();
  expect(await cluster.voters(leader)).toEqual([leader.id, other.id, n4.id].toSorted());
});

/** Copies etcd with another patch version, because neither conda-forge nor Debian has a fixed release. */
function relabelled(folder: string, digit: string): string {
  const [, line = '', patch = ''] = /(\d+\.\d+\.)(\d+)/.exec(execFileSync(ETCD_PROGRAM, ['--version'], { encoding: 'utf8' })) ?? [];
  const program = readFileSync(ETCD_PROGRAM);
  for (let at = program.indexOf(line + patch); at >= 0; at = program.indexOf(line + patch, at + 1))
    program.write(line + digit.repeat(patch.length), at);
  const copy = join(folder, `etcd-${digit}`);
  writeFileSync(copy, program, { mode: 0o755 });
  return copy;
}

describe.runIf(hasEtcd)('with an etcd (apt-get install etcd-server)', () => {
  test('store-outdated clears after an upgrade of etcd, without a restart of the node', async () => {
    const server = await EtcdServer.start({ insecure: true });
    onTestFinished(async () => server.remove());
    const { cluster, nodes, reports, cleared } = await prepare({ nodes: 1, log: server.url, compares: false });
    const restartAs = async (digit: string): Promise<void> => {
      await server.end('SIGTERM');
      await server.boot(relabelled(cluster.folder, digit));
    };
    await restartAs('1');
    expect((await confman(['log', 'create', '--log', server.url])).code).toBe(0);
    nodes[0].start();
    expect((await reports(nodes[0], 'store-outdated')).help).toContain('Upgrade etcd');
    await restartAs('9');
    await cleared();
  });
});
