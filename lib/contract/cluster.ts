/** The response of `GET /api/v1/cluster`. Types only. */
import type { NodeEncryption } from './schemas/encryption.ts';

export type Verdict = 'healthy' | 'degraded' | 'unavailable';

/** Reason why the verdict is not `healthy`, or a warning that leaves it as it is. It tells an operator what is wrong and what helps. */
export interface Reason {
  /** Stable code in kebab-case: `no-leader`, `node-unreachable`, `replica-quarantined`, `clock-ahead`, `storage-low`, … */
  readonly code: string;
  readonly text: string;
  readonly help: string;
  /** The CLI commands suggested in `help`, spelled as there. */
  readonly commands?: readonly string[] | undefined;
  readonly node?: string | undefined;
  readonly group?: string | undefined;
}

/** A reason that leaves the verdict as it is. The alert for a cluster that is not healthy misses it, so it needs its own. */
export interface Warning extends Reason {
  readonly code:
    | 'api-key-expiring'
    | 'certificate-expiring'
    | 'encryption-off'
    | 'member-awaited'
    | 'member-change'
    | 'member-joining'
    | 'proxy-invalid'
    | 'replica-not-compared'
    | 'rollout-paused'
    | 'state-nearly-full'
    | 'store-identity-hidden'
    | 'store-outdated'
    | 'upgrade-not-finalized'
    | 'webhook-failing'
    | 'webhook-paused'
    | 'would-form-alone';
}

export interface NodeRow {
  readonly id: string;
  readonly url: string;
  readonly state: 'live' | 'suspect' | 'unreachable' | 'joining';
  readonly version: string | null;
  readonly uptimeMs: number | null;
  readonly dataBytes: number | null;
  readonly diskFreeBytes: number | null;
  /** Time since the responding node last heard from this one; 0 for itself, null if never. */
  readonly lastContactMs: number | null;
  /** Age of this row; 0 if the node was queried just now. A row with an age must never be shown as current. */
  readonly ageMs: number;
  /** Address of the peer port, `host:port`. */
  readonly peer?: string | undefined;
  /** Distinguishes this member from every earlier and later one with the same id. */
  readonly incarnation?: string | undefined;
  /** Tells builds of the same version apart. Nodes with the same build run the same programs. */
  readonly build?: string | undefined;
  /** Id of the member that this one replaces once it has caught up. */
  readonly replaces?: string | undefined;
  /** True for a member that never votes. */
  readonly readReplica?: boolean | undefined;
  /** Highest command level that its program knows. Absent if the node has not said. */
  readonly levelMax?: number | undefined;
  /** Its setting `auto-finalize`. Absent if the node has not said. */
  readonly autoFinalize?: boolean | undefined;
  /** Absent while the node has no encryption key and has never had to scrub. */
  readonly encryption?: NodeEncryption | undefined;
}

export type ReplicaRole = 'leader' | 'follower' | 'candidate' | 'learner' | 'read-replica' | 'quarantined';

export interface ReplicaRow {
  readonly node: string;
  readonly role: ReplicaRole;
  readonly voter: boolean;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The leader's commit index minus this replica's applied index; null while no leader is known. */
  readonly lagEntries: number | null;
  /** How long this replica has been behind; 0 if it has applied all committed entries, null if unknown. */
  readonly lagMs: number | null;
  /** Time since this replica last heard from the leader, or since a read replica was known to be current; 0 at the leader, null if never. */
  readonly lastContactMs: number | null;
  /** Last index that only the snapshot holds, and the log no longer does. */
  readonly snapshotIndex: number;
  readonly ageMs: number;
}

export interface GroupStatus {
  readonly id: string;
  readonly leader: string | null;
  readonly term: number;
  readonly commitIndex: number;
  readonly members: readonly ReplicaRow[];
  /** Voters before and after a change that is under way. Until it ends, decisions need a majority of both sets. */
  readonly change?: { readonly from: readonly string[]; readonly to: readonly string[] } | undefined;
}

/** The store that keeps the log of a cluster instead of its nodes. */
export interface LogStore {
  /** Program and version, such as `PostgreSQL 15.4`. */
  readonly name: string;
  /** Whether an acknowledged write is on two machines, according to the store itself. */
  readonly replicated: boolean;
  /** Set if the store does not show its members to Confman's user. `replicated` is false then, whatever the truth is. */
  readonly membersHidden?: boolean | undefined;
  /** Which of its system identifier and timeline PostgreSQL hides from Confman's role. Nodes need them to tell its servers apart. */
  readonly hidden?: readonly ('system' | 'timeline')[] | undefined;
  /** Format of the log in the store, unless it is 1. */
  readonly format?: number | undefined;
  /** First index that is still in the log. `snapshotIndex` is the index of the newest snapshot in the store; null if there is none. */
  readonly from: number;
  readonly snapshotIndex: number | null;
}

/** An upgrade that waits for an administrator to finalize it. */
export interface PendingUpgrade {
  /** Command level after the finalization. */
  readonly level: number;
  /** The main features that wait for it. */
  readonly features: readonly string[];
  /** Release to which all nodes can return with every write; null if that is not certain. */
  readonly rollbackTo: string | null;
  /** Whether all members respond, and know `level`. */
  readonly canFinalize: boolean;
}

export interface ClusterStatus {
  readonly cluster: {
    readonly id: string;
    readonly lineage: string;
    readonly name: string;
    readonly level: number;
    /** Absent unless `auto-finalize: false` keeps the cluster at its level. */
    readonly upgrade?: PendingUpgrade | undefined;
    readonly verdict: Verdict;
    readonly reasons: readonly Reason[];
    /** Number of further nodes that may fail before writes stop. */
    readonly canLose: number;
    /** Whether the nodes use mTLS among themselves. */
    readonly peerTls?: boolean | undefined;
    /** The store that keeps the log; null until this node has reached its log. Absent if the nodes keep the log themselves. */
    readonly store?: LogStore | null | undefined;
  };
  /** Id of the node that responds. */
  readonly node: string;
  readonly nodes: readonly NodeRow[];
  readonly groups: readonly GroupStatus[];
}
