/** Writes some entries through all nodes in turn, and checks that they can be read. */
import { expect } from 'vitest';
import type { RealCluster } from './cluster.ts';
import type { NodeProcess } from './node-process.ts';
import { until } from '../../testing/harness/until.ts';

const COUNT = 12;

/** Writes the keys `0` to `11` into a namespace. @returns the token of the last write */
export async function fill(cluster: RealCluster, namespace: string, nodes: readonly NodeProcess[] = cluster.nodes): Promise<string> {
  let last = '';
  for (let at = 0; at < COUNT; at += 1) {
    // The idempotency key makes sure that each entry is written only once, even if the request is repeated because a leader was lost.
    const headers = { 'idempotency-key': `${namespace} ${at}` };
    const put = await until(`${namespace} ${at} is acknowledged`, async () => {
      const response = await cluster.put(nodes[at % nodes.length] as NodeProcess, namespace, String(at), `${namespace} ${at}`, { headers });
      if (response.status === 503) throw new Error(response.text);
      return response;
    });
    expect([put.status, put.text]).toEqual([201, expect.anything() as unknown]);
    last = put.token;
  }
  return last;
}

/** Expects all entries of `fill` on a node, if they are read with these headers. */
export async function expectFilled(
  cluster: RealCluster,
  node: NodeProcess,
  namespace: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<void> {
  for (let at = 0; at < COUNT; at += 1) {
    const read = await cluster.get(node, namespace, String(at), { 'x-confman-max-wait': '20s', ...headers });
    expect([node.id, at, read.status, read.json['value']]).toEqual([node.id, at, 200, `${namespace} ${at}`]);
  }
}
