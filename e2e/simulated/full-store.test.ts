/** What a node keeps on its disk, and the ways out of a full store that the manual gives. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { bytesIn, deleteAsDocumented, large, singleNode, start } from '../scenarios/full-store.ts';

test('a store at state-bytes-max accepts writes again once the limit is raised, or its entries are deleted', async () => {
  const [cluster, node] = await singleNode();
  let count = 0;
  const isRefused = async (): Promise<boolean> => {
    const { status } = await cluster.put(node, 'big', `k${count}`, large(count));
    if (status === 201) count += 1;
    return status === 507;
  };
  // The node measures its state between two of these writes, so it ends up just above the limit.
  const fill = async (): Promise<unknown> => until('it is full', isRefused, { timeoutMs: 150_000, intervalMs: 1_000 });
  await start(cluster, node, { '--state-bytes-max': '2MiB' });
  await fill();
  await node.terminate();
  node.spec = { ...node.spec, flags: [...node.spec.flags, '--state-bytes-max', '4MiB'] };
  await start(cluster, node);
  expect((await cluster.put(node, 'big', 'raised', large(0))).status).toBe(201);
  await fill();
  await deleteAsDocumented(cluster, node, 'state-bytes-max', `k${count - 1}`);
});

test('opening the console starts the search index, and a restart removes it', async () => {
  const [cluster, node] = await singleNode();
  const indexBytes = (): number => bytesIn(join(node.spec.data, 'state'), /-find/);
  node.start();
  await cluster.ready();
  const events = await fetch(`${node.url}/api/v1/events?topics=cluster`, { headers: { authorization: `Bearer ${cluster.adminKey}` } });
  await events.body?.cancel();
  await until('there is an index', () => indexBytes() > 0);
  await node.kill();
  node.start();
  await cluster.ready();
  expect(indexBytes()).toBe(0);
});
