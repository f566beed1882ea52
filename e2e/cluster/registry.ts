/** Changes groups and routes of a real cluster for tests. */
import type { RealCluster } from './cluster.ts';
import { accepted } from './http.ts';
import type { NodeProcess } from './node-process.ts';
import { untilSettled } from '../../testing/harness/until.ts';

/** Changes the registry. The request is repeated until it succeeds, because a group may still lack its leader. */
export async function changeRegistry(cluster: RealCluster, path: string, method: 'POST' | 'PUT' | 'DELETE', body?: unknown): Promise<void> {
  const request = { method, body, headers: { 'x-confman-max-wait': '20s' } };
  await accepted(`${method} ${path}`, async () => cluster.api(cluster.nodes[0] as NodeProcess, `/cluster${path}`, request));
}

/** Resolves when all moves have ended. */
export async function movesEnd(cluster: RealCluster, by: NodeProcess): Promise<void> {
  await untilSettled('the moves are done', async () => {
    const { status, json, text } = await cluster.api(by, '/cluster/registry', { headers: { 'x-confman-consistency': 'linearizable' } });
    if (status !== 200) throw new Error(text);
    const moves = json['moves'] as readonly unknown[];
    if (moves.length > 0) throw new Error(JSON.stringify(moves));
    return true;
  });
}
