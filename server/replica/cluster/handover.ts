/**
 * Transfers leadership away from a node whose storage is full, that applies nothing, or that serves nothing at the cluster's command level.
 * Writes wait for the transfer, and a full node refuses them only if no voter with free space takes over. Such a node still stands for
 * election, because it may be the only one with the whole log. A stalled one lets the others go first.
 */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { belowFloorNodes, fullNodes, stalledNodes } from '../../../lib/contract/cluster-health.ts';
import { COMMAND_LEVEL_FLOOR } from '../../../lib/contract/command-levels.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import type { ReplicaHost } from '../loop/host.ts';

export interface HandoverOptions {
  readonly host: ReplicaHost;
  readonly isFull: () => boolean;
  readonly isStalled: (group: string) => boolean;
  readonly isBelowFloor: () => boolean;
  readonly status: () => Promise<ClusterStatus>;
  readonly electionTimeoutMs: number;
  readonly runtime: Runtime;
  readonly logger: Logger;
}

type Cause = 'stalled' | 'storage-full' | 'level-too-low';

/** Voters that respond, apply and have free space, the one that has applied most first. One that is no further does not help a stalled leader. */
function successors(status: ClusterStatus, group: string, cause: Cause): readonly string[] {
  const { reasons, level } = status.cluster;
  if (cause === 'level-too-low' && level >= COMMAND_LEVEL_FLOOR) return [];
  // If no node serves, one has to keep leading, to raise the level.
  const unfit = new Set([...fullNodes(reasons), ...stalledNodes(reasons), ...(cause === 'level-too-low' ? belowFloorNodes(reasons) : [])]);
  const members = status.groups.find(({ id }) => id === group)?.members ?? [];
  const stalledIndex = cause === 'stalled' ? members.find(({ node }) => node === status.node)?.appliedIndex : undefined;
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
  /** Attempts for each group that this node leads and should not. */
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
    const { host, isFull, isStalled, isBelowFloor, runtime, electionTimeoutMs } = this.#options;
    const nodeCause = isFull() ? 'storage-full' : isBelowFloor() ? 'level-too-low' : null;
    for (const group of host.groups()) {
      const hasStalled = isStalled(group);
      host.replica(group)?.deferElections(hasStalled);
      const cause = hasStalled ? 'stalled' : nodeCause;
      if (!host.leads(group) || cause === null) {
        this.#attempts.delete(group);
        continue;
      }
      const attempts = this.#attempts.get(group) ?? { count: 0, nextMs: 0, failed: false };
      this.#attempts.set(group, attempts);
      if (runtime.monotonicMs() < attempts.nextMs) continue;
      // A transfer that fails blocks proposals for one election timeout. Deletes get the other one.
      attempts.nextMs = runtime.monotonicMs() + 2 * electionTimeoutMs;
      void this.#transfer(group, attempts, cause);
    }
  }

  async #transfer(group: string, attempts: Attempts, cause: Cause): Promise<void> {
    const { host, status, logger } = this.#options;
    let candidates = successors(await status(), group, cause);
    // A report may only have been late. If all came at once, the status is still cached.
    if (candidates.length === 0) candidates = successors(await status(), group, cause);
    const replica = host.leads(group) ? host.replica(group) : null;
    const to = candidates[attempts.count % candidates.length];
    const id = replica?.raft.confState.voters.find((voter) => nameOfPeer(voter) === to);
    attempts.failed = id === undefined || attempts.count >= 2;
    if (id === undefined) return;
    attempts.count += 1;
    logger('warn', `leader-${cause}`, { group, to });
    replica?.transferLeader(id);
  }
}
