/**
 * Transfers leadership away from a node whose storage is full. Writes wait for the transfer, and are refused only if no voter with free
 * space takes over. A full node still stands for election, because it may be the only one with the whole log.
 */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { fullNodes } from '../../../lib/contract/cluster-health.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import type { ReplicaHost } from '../loop/host.ts';

export interface StorageHandoverOptions {
  readonly host: ReplicaHost;
  readonly isFull: () => boolean;
  readonly status: () => Promise<ClusterStatus>;
  readonly electionTimeoutMs: number;
  readonly runtime: Runtime;
  readonly logger: Logger;
}

/** Voters that respond and have free space, the one that has applied most first. */
function successors(status: ClusterStatus, group: string): readonly string[] {
  const full = fullNodes(status.cluster.reasons);
  return (status.groups.find(({ id }) => id === group)?.members ?? [])
    .filter(({ node, voter, role, ageMs }) => voter && role === 'follower' && ageMs === 0 && node !== status.node && !full.has(node))
    .toSorted((a, b) => b.appliedIndex - a.appliedIndex)
    .map(({ node }) => node);
}

interface Attempts {
  count: number;
  nextMs: number;
  /** Whether no successor was found, or two transfers have failed. */
  failed: boolean;
}

export class StorageHandover {
  readonly #options: StorageHandoverOptions;
  /** Attempts for each group that this node leads while it is full. */
  readonly #attempts = new Map<string, Attempts>();

  constructor(options: StorageHandoverOptions) {
    this.#options = options;
  }

  /** Whether another node may soon lead a group that this full node leads. */
  isExpected(group: string): boolean {
    return this.#attempts.get(group)?.failed !== true;
  }

  /** Called at every tick of the node. */
  tick(): void {
    const { host, isFull, runtime, electionTimeoutMs } = this.#options;
    if (!isFull()) return this.#attempts.clear();
    for (const group of host.groups()) {
      if (!host.leads(group)) {
        this.#attempts.delete(group);
        continue;
      }
      const attempts = this.#attempts.get(group) ?? { count: 0, nextMs: 0, failed: false };
      this.#attempts.set(group, attempts);
      if (runtime.monotonicMs() < attempts.nextMs) continue;
      // A transfer that fails blocks proposals for one election timeout. Deletes get the other one.
      attempts.nextMs = runtime.monotonicMs() + 2 * electionTimeoutMs;
      void this.#transfer(group, attempts);
    }
  }

  async #transfer(group: string, attempts: Attempts): Promise<void> {
    const { host, status, logger } = this.#options;
    let candidates = successors(await status(), group);
    // A report may only have been late. If all came at once, the status is still cached.
    if (candidates.length === 0) candidates = successors(await status(), group);
    const replica = host.leads(group) ? host.replica(group) : null;
    const to = candidates[attempts.count % candidates.length];
    const id = replica?.raft.confState.voters.find((voter) => nameOfPeer(voter) === to);
    attempts.failed = id === undefined || attempts.count >= 2;
    if (id === undefined) return;
    attempts.count += 1;
    logger('warn', 'leader-storage-full', { group, to });
    replica?.transferLeader(id);
  }
}
