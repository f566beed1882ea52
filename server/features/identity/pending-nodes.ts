/** Finds the nodes that lack a withdrawal of access. They keep serving reads to its credentials. */
import { sleep } from '../../engine/timers.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';

/** Time that nodes get to apply the change. It includes the round trips to another region. */
const WAIT_MS = 1_000;
const POLL_MS = 50;

/** @returns the sorted names of the members that are not known to have applied an index of `default` */
export async function pendingNodes({ engine, sources }: Services, index: number): Promise<string[]> {
  const deadlineMs = sources.monotonicMs() + WAIT_MS;
  for (let polls = WAIT_MS / POLL_MS; ; polls -= 1) {
    const { nodes, groups } = await engine.status();
    const replicas = groups.find(({ id }) => id === CLUSTER_GROUP)?.members ?? [];
    const pending = nodes
      .map(({ id }) => id)
      .filter((id) => !replicas.some(({ node, appliedIndex }) => node === id && appliedIndex >= index));
    if (pending.length === 0 || polls === 0 || sources.monotonicMs() >= deadlineMs) return pending.toSorted();
    await sleep(sources, POLL_MS);
  }
}
