/**
 * Compares a resolved read of three layers with a list of as many entries, on one node: unchanged, and after each write.
 * Then measures the memory for many readers of a large source.
 */
import { createClient } from '../lib/client/create-client.ts';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../e2e/cluster/node-process.ts';
import { measureLargeSource } from './parts/large-source.ts';

const ROUNDS = 1000;

const median = (times: readonly number[]): number => times.toSorted((a, b) => a - b)[times.length >> 1] ?? Number.NaN;

const cluster = await RealCluster.start({ productDefaults: true, nodes: 1 });
try {
  const node = cluster.nodes[0] as NodeProcess;
  const { config, policies } = createClient({ endpoints: [node.url], key: cluster.adminKey });
  const timed = async (path: string): Promise<number> => {
    const startMs = performance.now();
    await (
      await fetch(`${node.url}/api/v1/namespaces/${path}`, { headers: { authorization: `Bearer ${cluster.adminKey}` } })
    ).arrayBuffer();
    return performance.now() - startMs;
  };
  for (const perLayer of [10, 100]) {
    const [flat, ...layers] = ['flat', 'base', 'shared', 'own'].map((name) => `${name}-${perLayer}`) as [string, string, string, string];
    for (const layer of layers) {
      const operations = Array.from({ length: perLayer }, (_, at) => ({
        op: 'put' as const,
        key: `${layer}/${at}`,
        value: 'v'.repeat(100),
      }));
      for (const namespace of [flat, layer]) await config.batch(namespace, { operations });
    }
    const [base, shared, own] = layers;
    for (const source of [base, shared]) await policies.put(source, { sharedWith: [own] }, { maxWaitMs: 10_000 });
    await policies.put(own, { inherits: [base, shared] });
    for (const isWritten of [false, true]) {
      const [lists, resolved]: [number[], number[]] = [[], []];
      for (let round = 0; round < ROUNDS; round++) {
        await Promise.all((isWritten ? [flat, shared] : []).map(async (one) => config.put(one, `${shared}/0`, { value: String(round) })));
        lists.push(await timed(`${flat}/config?limit=1000`));
        resolved.push(await timed(`${own}/resolved`));
      }
      const [list, read] = [median(lists), median(resolved)];
      const when = isWritten ? 'after a write' : 'unchanged';
      console.log(
        `${3 * perLayer} entries, ${when}: list ${list.toFixed(2)} ms, resolved ${read.toFixed(2)} ms, ratio ${(read / list).toFixed(2)}`,
      );
    }
  }
  await measureLargeSource(cluster);
} finally {
  await cluster.stop();
}
