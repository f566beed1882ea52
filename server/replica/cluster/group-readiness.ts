/**
 * The rule of readiness: a node has to be current in each of its groups that has a leader. A group without one, in an election or without a
 * quorum, is no better on any other node. A replica cannot tell that from being cut off or having been frozen, so the node asks its peers.
 */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { electionMsMax, isCutOff } from '../../engine/staleness.ts';
import type { Runtime } from '../../node/runtime.ts';
import type { NodeReport } from '../../node/status.ts';
import type { ReplicaHost } from '../loop/host.ts';

/** Half of the second for which probes commonly wait. */
const REQUEST_TIMEOUT_MS = 500;
/** Probes need no authentication, so those within this time share their requests to the peers. */
const CACHE_MS = 100;

interface GroupReadinessOptions {
  readonly host: ReplicaHost;
  readonly runtime: Runtime;
  readonly electionTimeoutMs: number;
  /** Returns the groups that this node should have a replica of, whether or not it has opened them. */
  readonly groups: () => readonly string[];
  readonly fetchReport: (node: string, timeoutMs: number) => Promise<NodeReport | null>;
}

export class GroupReadiness {
  readonly #options: GroupReadinessOptions;
  /** Until this time a starting node waits for every group: it may yet connect to the leader, or complete the quorum. */
  #startEndsMs = Infinity;
  #cached: { readonly atMs: number; readonly reports: Promise<readonly (NodeReport | null)[]> } | null = null;

  constructor(options: GroupReadinessOptions) {
    this.#options = options;
  }

  tick(): void {
    const { runtime, electionTimeoutMs } = this.#options;
    if (!this.#isStarting() || !this.#isCurrent(DEFAULT_GROUP)) return;
    const waitMs = this.#notCurrent().length === 0 ? 0 : electionMsMax(electionTimeoutMs);
    this.#startEndsMs = Math.min(this.#startEndsMs, runtime.monotonicMs() + waitMs);
  }

  /** Why this node is not ready; null if the rule holds, or if the check `leader` fails anyway. */
  async fault(): Promise<string | null> {
    const { host } = this.#options;
    const mayBeLeaderless = (group: string): boolean => !this.#isStarting() && host.replica(group)?.isCatchingUp !== true;
    const groups = this.#notCurrent();
    if (groups.length === 0 || host.view(DEFAULT_GROUP).leader === null) return null;
    const reports = groups.every(mayBeLeaderless) ? await this.#peerReports() : [];
    const behind = this.#notCurrent().filter((group) => !mayBeLeaderless(group) || !this.#isLeaderless(group, reports));
    return behind.length === 0 ? null : `is not current in group ${behind.join(', ')}`;
  }

  #isStarting(): boolean {
    return this.#options.runtime.monotonicMs() < this.#startEndsMs;
  }

  #isCurrent(group: string): boolean {
    const replica = this.#options.host.replica(group);
    if (replica?.serving !== true) return false;
    return replica.isReadReplica ? !isCutOff('read-replica', replica.contactMs(), this.#options.electionTimeoutMs) : replica.isCurrent;
  }

  #notCurrent(): readonly string[] {
    const { host, groups } = this.#options;
    return groups().filter((group) => !this.#isCurrent(group) && host.view(group).condition !== 'removed');
  }

  /** Whether a majority of the cluster's voters has reported, and no peer is in contact with a leader of the group besides this node. */
  #isLeaderless(group: string, reports: readonly NodeReport[]): boolean {
    const { host, electionTimeoutMs } = this.#options;
    const { voters } = host.holders(DEFAULT_GROUP);
    const heard = voters.filter((name) => name === host.name || reports.some(({ node }) => node.id === name));
    if (2 * heard.length <= voters.length) return false;
    const peers = reports.flatMap(({ replicas }) => replicas.filter((replica) => replica.group === group));
    // Entries that this node lacks in the main group may create other groups.
    if (group === DEFAULT_GROUP && peers.some(({ row }) => row.appliedIndex > host.view(group).appliedIndex)) return false;
    return !peers.some(
      ({ leader, row }) => leader !== null && leader !== host.name && (row.lastContactMs ?? Infinity) <= electionTimeoutMs,
    );
  }

  async #peerReports(): Promise<readonly NodeReport[]> {
    const { host, runtime, fetchReport } = this.#options;
    const atMs = runtime.monotonicMs();
    if (this.#cached === null || atMs - this.#cached.atMs >= CACHE_MS) {
      // A learner of the main group can lead another one.
      const peers = host.members().filter(({ name, readReplica }) => name !== host.name && readReplica !== true);
      this.#cached = { atMs, reports: Promise.all(peers.map(({ name }) => fetchReport(name, REQUEST_TIMEOUT_MS))) };
    }
    return (await this.#cached.reports).filter((report) => report !== null);
  }
}
