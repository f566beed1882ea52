/** Transfers leadership on request, and before a node stops. */
import type { PeerTransport } from '../../peers/types.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import { packEnvelope, unpackEnvelope } from '../../node/envelope.ts';
import type { ReplicaHost } from '../loop/host.ts';
import type { Runtime } from '../../node/runtime.ts';

export const METHOD_TRANSFER = 'transfer';

export type TransferOutcome = { readonly kind: 'done' | 'not-a-voter' | 'no-leader' | 'timeout' };

const POLL_MS = 20;

/** Makes `node` lead `group`, through the node that leads now. */
export async function transferLeadership(
  host: ReplicaHost,
  transport: PeerTransport,
  pause: (ms: number) => Promise<void>,
  runtime: Runtime,
  request: { readonly group: string; readonly node: string; readonly timeoutMs: number },
): Promise<TransferOutcome> {
  const { group, node, timeoutMs } = request;
  const replica = host.replica(group);
  if (replica === null) return { kind: 'no-leader' };
  const target = replica.status().confState.voters.find((id) => nameOfPeer(id) === node);
  if (target === undefined) return { kind: 'not-a-voter' };
  const { leader } = host.view(group);
  if (leader === null) return { kind: 'no-leader' };
  if (leader === node) return { kind: 'done' };
  if (leader !== host.name) {
    try {
      return unpackEnvelope(await transport.request(leader, METHOD_TRANSFER, packEnvelope({ group, node }), { timeoutMs }))
        .header as TransferOutcome;
    } catch {
      return { kind: 'timeout' };
    }
  }
  replica.transferLeader(target);
  const deadlineMs = runtime.monotonicMs() + timeoutMs;
  while (runtime.monotonicMs() < deadlineMs) {
    if (host.view(group).leader === node) return { kind: 'done' };
    await pause(POLL_MS);
  }
  return { kind: 'timeout' };
}

/** Transfers every group that this node leads to the voter with the longest log. Takes at most `graceMs`. */
export async function handOver(host: ReplicaHost, pause: (ms: number) => Promise<void>, runtime: Runtime, graceMs: number): Promise<void> {
  const deadlineMs = runtime.monotonicMs() + graceMs;
  const requested = new Set<string>();
  const isLeading = (group: string): boolean =>
    host.view(group).role === 'leader' && (host.replica(group)?.status().confState.voters.length ?? 1) > 1;
  for (;;) {
    const leading = host.groups().filter(isLeading);
    if (leading.length === 0 || runtime.monotonicMs() >= deadlineMs) return;
    for (const group of leading) if (!requested.has(group) && transferToBestVoter(host, group)) requested.add(group);
    await pause(POLL_MS);
  }
}

/**
 * Asks the voter with the longest log to take over.
 *
 * @returns false if no voter was heard from since the leader last checked its quorum; a later attempt may succeed
 */
function transferToBestVoter(host: ReplicaHost, group: string): boolean {
  const replica = host.replica(group);
  const { confState, progress } = replica?.status() ?? { confState: null, progress: null };
  const best = (confState?.voters ?? [])
    .filter((id) => id !== host.self && progress?.get(id)?.recentActive === true)
    .toSorted((a, b) => (progress?.get(b)?.match ?? 0) - (progress?.get(a)?.match ?? 0))[0];
  if (best === undefined) return false;
  replica?.transferLeader(best);
  return true;
}
