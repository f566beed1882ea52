/**
 * Transfers leadership away from a node whose storage is full, or that applies nothing. Writes wait for the transfer, and a full node refuses
 * them only if no voter with free space takes over. Such a node still stands for election, because it may be the only one with the whole
 * log. A stalled one lets the others go first.
 */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { fullNodes, stalledNodes } from '../../../lib/contract/cluster-health.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import type { ReplicaHost } from '../loop/host.ts';

export interface HandoverOptions {
  readonly host: ReplicaHost;
  readonly isFull: () => boolean;
  readonly isStalled: (group: string) => boolean;
  readonly status: () => Promise<ClusterStatus>;
  readonly electionTimeoutMs: number;
  readonly runtime: Runtime;
  readonly logger: Logger;
}

/** Voters that respond, apply and have free space, the one that has applied most first. One that is no further does not help a stalled leader. */
function successors(status: ClusterStatus, group: string, isStalled: boolean): readonly string[] {
  const unfit = new Set([...fullNodes(status.cluster.reasons), ...stalledNodes(status.cluster.reasons)]);
  const members = status.groups.find(({ id }) => id === group)?.members ?? [];
  const stalledIndex = isStalled ? members.find(({ node }) => node === status.node)?.appliedIndex : undefined;
  return members
    .filter(({ appliedIndex }) => stalledIndex === undefined || appliedIndex > stalledIndex)
    .filter(({ node, voter, role, ageMs }) => voter && role === 'follower' && ageMs === 0 && node !== status.node && !unfit.has(node))
    .toSorted((a, b) => b.appliedIndex - a.appliedIndex)
    .map(({ node }) => node);
}

interface Attempts {
  count: number;
  nextMs: number;
  /** Whether no successor was found, or two transfers have failed. */
  failed: boolean;
}

export class Handover {
  readonly #options: HandoverOptions;
  /** Attempts for each group that this node leads while it is full or stalled. */
  readonly #attempts = new Map<string, Attempts>();

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  /** Whether another node may soon lead a group that this full node leads. */
  isExpected(group: string): boolean {
    return this.#attempts.get(group)?.failed !== true;
  }

  /** Called at every tick of the node. */
  tick(): void {
    const { host, isFull, isStalled, runtime, electionTimeoutMs } = this.#options;
    const hasNoSpace = isFull();
    for (const group of host.groups()) {
      const hasStalled = isStalled(group);
      host.replica(group)?.deferElections(hasStalled);
      if (!host.leads(group) || !(hasNoSpace || hasStalled)) {
        this.#attempts.delete(group);
        continue;
      }
      const attempts = this.#attempts.get(group) ?? { count: 0, nextMs: 0, failed: false };
      this.#attempts.set(group, attempts);
      if (runtime.monotonicMs() < attempts.nextMs) continue;
      // A transfer that fails blocks proposals for one election timeout. Deletes get the other one.
      attempts.nextMs = runtime.monotonicMs() + 2 * electionTimeoutMs;
      void this.#transfer(group, attempts, hasStalled);
    }
  }

  async #transfer(group: string, attempts: Attempts, isStalled: boolean): Promise<void> {
    const { host, status, logger } = this.#options;
    let candidates = successors(await status(), group, isStalled);
    // A report may only have been late. If all came at once, the status is still cached.
    if (candidates.length === 0) candidates = successors(await status(), group, isStalled);
    const replica = host.leads(group) ? host.replica(group) : null;
    const to = candidates[attempts.count % candidates.length];
    const id = replica?.raft.confState.voters.find((voter) => nameOfPeer(voter) === to);
    attempts.failed = id === undefined || attempts.count >= 2;
    if (id === undefined) return;
    attempts.count += 1;
    logger('warn', isStalled ? 'leader-stalled' : 'leader-storage-full', { group, to });
    replica?.transferLeader(id);
  }
}
