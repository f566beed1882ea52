/** Checks that all replicas of a cluster agree. */
import { expect } from 'vitest';
import type { RealCluster } from './cluster.ts';
import { type Content, contentsAtOneIndex } from './content.ts';
import type { Load } from './load.ts';
import type { NodeProcess } from './node-process.ts';

/** Waits until all nodes have applied the same index, and expects equal contents there. */
export async function expectEqualContents(nodes: readonly NodeProcess[]): Promise<Content> {
  const contents = await contentsAtOneIndex(nodes);
  expect(contents.map(({ hash }) => hash)).toEqual(contents.map(() => contents[0]?.hash));
  return contents[0] as Content;
}

/** Expects every acknowledged write on every node, once, with its version and in order, and no other writes. */
export async function expectAllWritten(cluster: RealCluster, load: Load, nodes: readonly NodeProcess[] = cluster.nodes): Promise<void> {
  expect(load.violations).toEqual([]);
  for (const { namespace, key, written } of load.entries()) {
    const token = written.at(-1)?.token ?? '';
    for (const node of nodes) {
      const headers = { 'x-confman-min-version': token, 'x-confman-max-wait': '20s' };
      const { status, items } = await cluster.history(node, namespace, key, headers);
      expect([node.id, status, items.map(({ value, version, revision }) => ({ value, version, revision }))]).toEqual([
        node.id,
        200,
        written.map(({ value, version }, at) => ({ value, version, revision: at + 1 })).toReversed(),
      ]);
    }
  }
  await expectEqualContents(nodes);
}
