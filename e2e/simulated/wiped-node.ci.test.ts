/** A node loses its disk after the members have changed, so that its settings name none of them. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { addressesOf, prepare } from '../cluster/advice.ts';
import { confman } from '../cluster/cli.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

/** n1 forms a cluster alone, and n2 and n3 join it. n1 is then killed and wiped. */
async function grownAndWiped(): Promise<Awaited<ReturnType<typeof prepare>> & { readonly token: string }> {
  const prepared = await prepare({ nodes: 3, joining: 2, env: { CONFMAN_FORM_ALONE_AFTER: '' } });
  const { cluster, nodes, run, cleared } = prepared;
  const [n1, n2, n3] = nodes;
  n1.start();
  await cluster.ready([n1]);
  for (const node of [n2, n3]) {
    await run(n1, 'members', 'add', node.id, ...addressesOf(node));
    node.start();
    await cleared();
  }
  await until('all vote', async () => (await cluster.voters(n2)).length === 3);
  const { token } = await cluster.put(n1, 'shop', 'k', 'v');
  await n1.kill();
  await n1.wipe();
  return { ...prepared, token };
}

async function expectWiped(cluster: RealCluster, node: NodeProcess): Promise<void> {
  const readiness = async (): Promise<string> => (await cluster.api(node, '/health/ready', { key: null })).text;
  await until(`${node.id} is wiped`, async () => (await readiness()).includes('wiped-node'));
  expect((await cluster.put(node, 'shop', 'k', 'lost', { headers: { 'x-confman-max-wait': '100ms' } })).status).toBe(503);
}

test('the node that began the cluster alone forms no second one, and rejoins', async () => {
  const { cluster, nodes, run, reports, cleared, token } = await grownAndWiped();
  const [n1, n2, n3] = nodes;
  n1.start();
  await expectWiped(cluster, n1);
  await reports(n2, 'wiped-node');
  expect(await run(n2, 'members', 'replace', n1.id, '--yes')).toContain(`--join ${n2.url},${n3.url}\n`);
  await cleared();
  expect((await cluster.getAt(token, n1, 'shop', 'k')).json['value']).toBe('v');
});

test('a wiped node stays one after a restart during which no member runs', async () => {
  const { cluster, nodes, run, cleared, token } = await grownAndWiped();
  const [n1, n2, n3] = nodes;
  n1.start();
  await expectWiped(cluster, n1);
  for (const node of nodes) await node.kill();
  n1.start();
  await expectWiped(cluster, n1);
  for (const node of [n2, n3]) node.start();
  await run(n2, 'members', 'replace', n1.id, '--yes');
  await cleared();
  expect((await cluster.getAt(token, n1, 'shop', 'k')).json['value']).toBe('v');
});

test('a node that hears from the members too late stops serving for good, and rejoins with an empty disk', async () => {
  const { cluster, nodes, run, reports, cleared, token } = await grownAndWiped();
  const [n1, n2, n3] = nodes;
  for (const node of [n2, n3]) await node.kill();
  n1.start();
  await cleared();
  for (const node of [n2, n3]) node.start();
  expect((await reports(n1, 'accidental-cluster')).text).toMatch(/but n[23] counts it as a member/);
  for (const node of nodes) await node.kill();
  n1.start();
  // No request is served, however early it comes.
  const statuses = new Set<number>();
  await n1.listening();
  await until('it is up', async () => {
    const { status, text } = await cluster.put(n1, 'shop', 'k', 'lost');
    statuses.add(status);
    return text.includes('accidental-cluster');
  });
  expect([...statuses]).toEqual([503]);
  await reports(n1, 'accidental-cluster');
  expect((await cluster.status(n1)).cluster.verdict).toBe('unavailable');
  expect((await cluster.api(n1, '/health/readable', { key: null })).status).toBe(503);

  await n1.kill();
  await n1.wipe();
  for (const node of [n2, n3]) node.start();
  await run(n2, 'members', 'replace', n1.id, '--yes');
  n1.start();
  await cleared();
  expect((await cluster.getAt(token, n1, 'shop', 'k')).json['value']).toBe('v');
});

test('a forgotten node stops no cluster that was restored, or has had a second member', async () => {
  const { cluster, nodes, run, reports, cleared } = await prepare({ nodes: 3, joining: 2 });
  const [n1, forgotten, n3] = nodes;
  const add = async (node: NodeProcess): Promise<void> => {
    await run(n1, 'members', 'add', node.id, '--read-replica', ...addressesOf(node));
    node.start();
    await cleared();
  };
  const expectOnlyWarned = async (): Promise<void> => {
    forgotten.start();
    await reports(n1, 'duplicate-cluster');
    expect((await cluster.put(n1, 'shop', 'k', 'kept')).status).toBeLessThan(300);
    await forgotten.kill();
  };
  n1.start();
  await cleared();
  await add(forgotten);
  for (const node of nodes) await node.kill();
  await n1.wipe();
  n1.start();
  await cleared();
  await add(n3);
  await run(n1, 'members', 'rm', n3.id, '--yes');
  await expectOnlyWarned();

  const file = join(cluster.folder, 'saved');
  await run(n1, 'backup', file);
  await n1.kill();
  await n1.wipe();
  expect(await confman(['restore-backup', file, ...n1.spec.flags], n1.spec.env)).toMatchObject({ code: 0, err: '' });
  n1.start();
  await cleared();
  await expectOnlyWarned();
});

test('every node warns of a founder that would form alone, until it has join instead', async () => {
  const { cluster, nodes, run, reports, cleared } = await prepare({ nodes: 2, joining: 1 });
  const [n1, n2] = nodes;
  const codes = async (): Promise<readonly string[]> => (await cluster.status(n1)).cluster.reasons.map(({ code }) => code);
  n1.start();
  await cleared();
  await run(n1, 'members', 'add', n2.id, ...addressesOf(n2));
  await reports(n1, 'member-awaited');
  expect(await codes()).toEqual(['member-awaited']);
  n2.start();
  await cleared();
  const { node, help } = await reports(n2, 'would-form-alone');
  expect([node, help]).toEqual([n1.id, expect.stringContaining(`set join to ${n2.url}`)]);
  expect((await cluster.status(n2)).cluster.verdict).toBe('healthy');

  await n1.kill();
  n1.joinBy([n2.url]);
  n1.start();
  await cleared();
  expect(await codes()).toEqual([]);
});

test('a node whose list names only removed nodes rejoins through the present members', async () => {
  const { cluster, nodes, run, cleared } = await prepare({ nodes: 4, joining: 2 });
  const [n1, n2, n3, n4] = nodes;
  for (const node of [n1, n2]) node.start();
  await cleared();
  for (const node of [n3, n4]) {
    await run(n1, 'members', 'add', node.id, ...addressesOf(node));
    node.start();
    await cleared();
  }
  await until('all vote', async () => (await cluster.voters(n1)).length === 4);
  await run(n1, 'members', 'rm', n2.id, '--yes');
  await n2.ended();
  const { token } = await cluster.put(n1, 'shop', 'k', 'v');
  for (const node of [n1, n3, n4]) await node.kill();
  await n1.wipe();

  n1.start();
  await until('it waits', async () => (await cluster.api(n1, '/cluster')).text.includes('It waits for n2'));
  expect((await cluster.api(n1, '/cluster')).json['detail']).toMatch(
    /has found no existing cluster.*start no further node without its data/,
  );
  for (const node of [n3, n4]) node.start();
  await expectWiped(cluster, n1);
  await run(n3, 'members', 'replace', n1.id, '--yes');
  await cleared();
  expect((await cluster.getAt(token, n1, 'shop', 'k')).json['value']).toBe('v');
});

test('a read replica makes its only voter a wiped node, and is reported as left over after a restore', async () => {
  const { cluster, nodes, run, reports, cleared } = await prepare({ nodes: 2, joining: 1, env: { CONFMAN_FORM_ALONE_AFTER: '' } });
  const [n1, n2] = nodes;
  n1.start();
  await cleared();
  await run(n1, 'members', 'add', n2.id, '--read-replica', ...addressesOf(n2));
  n2.start();
  await cleared();
  const file = join(cluster.folder, 'saved');
  await run(n1, 'backup', file);
  await n1.kill();
  await n1.wipe();
  n1.start();
  await expectWiped(cluster, n1);

  await n1.kill();
  await n1.wipe();
  expect(await confman(['restore-backup', file, ...n1.spec.flags], n1.spec.env)).toMatchObject({ code: 0, err: '' });
  n1.start();
  expect((await reports(n1, 'duplicate-cluster')).help).toContain('left from before a restore');
  await n2.kill();
  await cleared();
});
