/** The status reports a listed peer that belongs to another cluster. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { joinInstead, prepare } from '../cluster/advice.ts';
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

  joinInstead(n2, [n1]);
  n2.start();
  expect((await reports(n2, 'duplicate-cluster')).text).toContain(`${n1.id} at`);
});

test('duplicate-cluster, at a later join address of a node that has peers', async () => {
  const { cluster, nodes, reports } = await prepare({ nodes: 3, joining: 1 });
  const [n1, n2, n3] = nodes;
  const { flags } = n3.spec;
  n3.spec = { ...n3.spec, flags: flags.toSpliced(flags.indexOf('--join'), 2, '--initial-cluster', `${n3.id}=${n3.spec.peer}`) };
  for (const node of nodes) node.start();
  await cluster.ready();
  await n2.kill();
  joinInstead(n2, [n1, n3]);
  n2.start();
  expect((await reports(n2, 'duplicate-cluster')).text).toContain(`${n3.id} at`);
});
