/** Arranges open requests as the queues that pages show. The order is the server's, from `lib/contract/queue.ts`. Pure. */
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { inQueueOrder, isQueued } from '../../lib/contract/queue.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';

export interface Queue {
  /** Running or paused. Only the consumers of one source have several. */
  readonly active: readonly RequestSummary[];
  /** In their order. */
  readonly waiting: readonly RequestSummary[];
}

export const isSameRequest = (a: RequestName, b: RequestName | undefined): boolean => a.namespace === b?.namespace && a.number === b.number;

export const requestsIn = ({ active, waiting }: Queue): readonly RequestSummary[] => [...active, ...waiting];

/** @param namespaces those that take turns: a namespace, its sources and its consumers */
export function queueOf(open: readonly RequestSummary[], namespaces: readonly string[]): Queue {
  const names = new Set(namespaces);
  const requests = open.filter(({ namespace }) => names.has(namespace));
  const active = requests.filter(({ rollout }) => isActive(rollout?.state));
  return { active, waiting: inQueueOrder(requests).filter((one) => isQueued(one) && !active.includes(one)) };
}

/**
 * The fewest queues that show every rollout of `wanted`. Namespaces without a link have separate ones, because they roll out side by side.
 *
 * @param turnsOf a namespace, its sources and its consumers
 */
export function queuesOf(
  open: readonly RequestSummary[],
  wanted: readonly RequestSummary[],
  namespaces: readonly string[],
  turnsOf: (namespace: string) => readonly string[],
): readonly Queue[] {
  const missing = new Set(wanted);
  const candidates = namespaces.map((namespace) => {
    const queue = queueOf(open, turnsOf(namespace));
    const requests = requestsIn(queue);
    // An idle source would join the queues of consumers that do not wait for each other.
    return { queue, requests, rank: requests.some((one) => one.namespace === namespace) ? requests.length : 0 };
  });
  return candidates
    .toSorted((a, b) => b.rank - a.rank)
    .filter(({ requests }) => requests.filter((one) => missing.delete(one)).length > 0)
    .map(({ queue }) => queue);
}

/** Puts the active rollouts first, and then those that are set to roll out, in their order. The other requests keep theirs. */
export function withQueueFirst(requests: readonly RequestSummary[]): readonly RequestSummary[] {
  return [...new Set([...requests.filter(({ rollout }) => isActive(rollout?.state)), ...inQueueOrder(requests), ...requests])];
}

/** Names the request whose turn comes when a rollout ends; undefined if none waits for it. */
export function nextText(open: readonly RequestSummary[], ended: RequestName): string | undefined {
  const follows = (one: RequestSummary): boolean => one.namespace === ended.namespace || isSameRequest(ended, one.waiting?.behind);
  const next = inQueueOrder(open).find((one) => isQueued(one) && !isSameRequest(one, ended) && follows(one));
  return next && `Next in the queue is ${next.namespace} #${next.number}, “${next.title}”, which starts by itself.`;
}
