/** The status reports a listed peer that belongs to another cluster. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { prepare } from '../cluster/advice.ts';
import { confman } from '../cluster/cli.ts';

test('duplicate-cluster, after a restore on every machine', async () => {
  const { cluster, nodes, reports, cleared, run } = await prepare({ nodes: 2 });
  const [n1, n2] = nodes;
  for (const node of nodes) node.start();
  await cleared();
  const file = join(cluster.folder, 'saved');
  await run(n1, 'backup', file);
  for (const node of nodes) await node.kill();
  for (const node of nodes) {
    await node.wipe();
    expect(await confman(['restore-backup', file, ...node.spec.flags], node.spec.env)).toMatchObject({ code: 0, err: '' });
    node.start();
  }
  expect((await reports(n1, 'duplicate-cluster')).text).toContain(`${n2.id} at`);
  await reports(n2, 'duplicate-cluster');
  expect((await cluster.status(n1)).cluster.verdict).toBe('degraded');
  await n2.kill();
  await cleared();

  const { flags } = n2.spec;
  n2.spec = { ...n2.spec, flags: flags.toSpliced(flags.indexOf('--initial-cluster'), 2, '--join', n1.url) };
  n2.start();
  expect((await reports(n2, 'duplicate-cluster')).text).toContain(`${n1.id} at`);
});

test('duplicate-cluster, at a later join address of a node that has peers', async () => {
  const { cluster, nodes, reports } = await prepare({ nodes: 3, joining: 1 });
  const [n1, n2, n3] = nodes;
  const replaceFlag = (node: typeof n1, old: string, ...flag: readonly string[]): void => {
    node.spec = { ...node.spec, flags: node.spec.flags.toSpliced(node.spec.flags.indexOf(old), 2, ...flag) };
  };
  replaceFlag(n3, '--join', '--initial-cluster', `${n3.id}=${n3.spec.peer}`);
  for (const node of nodes) node.start();
  await cluster.ready();
  await n2.kill();
  replaceFlag(n2, '--initial-cluster', '--join', `${n1.url},${n3.url}`);
  n2.start();
  expect((await reports(n2, 'duplicate-cluster')).text).toContain(`${n3.id} at`);
});
