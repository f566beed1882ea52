/**
 * Adds and removes members while other faults are active. A change is requested from any node, again and again, until it is known to have
 * happened. Repeating the same change has no further effect.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { RealCluster } from '../cluster/cluster.ts';
import type { RawResponse } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

/** Exit status of a node that was removed. */
const EXIT_REMOVED = 6;
/** Time limit for a change. It is long, because some faults last until the cluster is healed. */
const CHANGE_MS_MAX = 120_000;

/** Sends a request to the other nodes in turn until the status of a response is in `done`. */
async function retryRequest(
  cluster: RealCluster,
  node: NodeProcess,
  what: string,
  request: { readonly path: string; readonly method: string; readonly body?: unknown },
  done: readonly number[],
): Promise<void> {
  const others = cluster.others(node);
  let turn = 0;
  await until(
    what,
    async () => {
      turn += 1;
      const target = others[turn % others.length] as NodeProcess;
      const { path, ...rest } = request;
      const response: RawResponse = await cluster.api(target, path, { ...rest, headers: { 'x-confman-max-wait': '2s' }, timeoutMs: 3_000 });
      if (!done.includes(response.status)) throw new Error(`${target.id} answers ${response.status}: ${response.text}`);
      return true;
    },
    CHANGE_MS_MAX,
  );
}

/** Adds a node with an empty disk as a new member, or as the replacement of `replaces`. */
export async function add(cluster: RealCluster, node: NodeProcess, replaces?: string): Promise<void> {
  const body = { id: node.id, peer: node.spec.peer, url: node.url, ...(replaces === undefined ? {} : { replaces }) };
  await retryRequest(cluster, node, `${node.id} is added`, { path: '/cluster/members', method: 'POST', body }, [200, 201]);
  node.joinBy(cluster.others(node).map(({ url }) => url));
}

/**
 * Removes a running node, and waits until its process has ended by itself. A status of 404 means that it was already removed, but the
 * response was lost.
 */
export async function remove(cluster: RealCluster, node: NodeProcess): Promise<void> {
  await retryRequest(cluster, node, `${node.id} is removed`, { path: `/cluster/members/${node.id}`, method: 'DELETE' }, [200, 404]);
  const timer = new AbortController();
  const exit = await Promise.race([node.ended(), pause(CHANGE_MS_MAX, null, { signal: timer.signal }).catch(() => null)]);
  timer.abort();
  if (exit?.code !== EXIT_REMOVED) throw new Error(`${node.id} was removed and ends with ${JSON.stringify(exit)}`);
}

/** Resolves when the node votes. Until then, no other disk may be lost. */
export async function untilVoter(cluster: RealCluster, node: NodeProcess): Promise<void> {
  const others = cluster.others(node);
  let turn = 0;
  await until(
    `${node.id} votes`,
    async () => {
      turn += 1;
      return (await cluster.voters(others[turn % others.length] as NodeProcess)).includes(node.id);
    },
    CHANGE_MS_MAX,
  );
}
