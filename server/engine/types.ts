/**
 * The interface between the API and the engine, which keeps the data consistent. Code above it knows nothing of Raft, so an engine could
 * also be an adapter to an existing distributed store. Each thread has a client object of this type.
 *
 * Durations are milliseconds. Every operation that waits ends after its `timeoutMs` at the latest, and earlier if its `signal` is aborted.
 */
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { ReplicaJournal } from '../../lib/contract/schemas/journal.ts';
import type { ClockValue } from '../clock/hlc.ts';
import type { LogPosition } from '../../lib/contract/model.ts';
import type { MemberInfo } from '../state/member-info.ts';
import type { Actor, Applied, Command, Query, QueryName, StateReadResult, StateIdentity } from '../state/types.ts';
import type { Keyring } from '../libraries/encryption/keyring.ts';

/** A command without its level. The engine adds the level of the cluster. */
export type ProposedCommand = Omit<Command, 'level'>;

/** The value of one Prometheus series. Samples with the same name have the same type and help. */
export interface MetricSample {
  readonly name: string;
  readonly type: 'counter' | 'gauge';
  readonly help: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly value: number;
}

export interface WaitOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface ProposeOptions extends WaitOptions {
  /** `always`: this node hands the command to the leader. `never`: it returns `not-leader` with the leader's address instead. */
  readonly forward: 'always' | 'never';
  /** Whether the command frees space. Such commands are accepted even if storage is nearly full. */
  readonly frees: boolean;
  /**
   * Latest stamp that the caller has seen. The new stamp is above it, unless it is too far ahead of the clocks of this cluster. The stamp
   * in the result shows which.
   */
  readonly after: ClockValue | null;
  /** Whether the command has waited for others already. It then leaves with them, and waits for no more. */
  readonly isBatched?: boolean;
}

export type ProposeOutcome =
  /** The command is committed, and the leader has applied it. This replica may not have applied it yet. */
  | { readonly kind: 'applied'; readonly applied: Applied }
  /** The command was certainly never proposed, because no leader was found in time. */
  | { readonly kind: 'no-leader'; readonly waitedMs: number }
  /** This node is not the leader. Returned only with `forward: 'never'`. */
  | { readonly kind: 'not-leader'; readonly leader: { readonly node: string; readonly url: string } | null }
  /** The command was not proposed, because an encryption key was activated after it was prepared, in this epoch of the rules. */
  | { readonly kind: 'key-changed'; readonly epoch: number }
  /** Nobody knows whether the command was, or will be, carried out. */
  | { readonly kind: 'unknown'; readonly reason: 'leadership-lost' | 'connection-lost' | 'deadline' | 'stopping' }
  /** The command was certainly not carried out, because the node that had to propose it refused. */
  | {
      readonly kind: 'refused';
      readonly code: 'storage-full' | 'too-busy' | 'too-large' | 'stopping' | 'not-ready';
      /** Whether the store of an external log refused, not a node. */
      readonly byStore?: true;
    };

export type ReadIndexOutcome =
  /** Everything that was acknowledged before the request has an index of at most `index`. */
  | { readonly kind: 'ok'; readonly index: number; readonly term: number }
  | { readonly kind: 'no-leader' | 'timeout' | 'aborted' | 'stopping' | 'too-busy' };

export type WaitOutcome = { readonly kind: 'applied' | 'timeout' | 'aborted' | 'stopping' | 'too-many' };

/** Reason why a replica does not serve reads; `ok` if it does. */
export type ReplicaCondition = 'ok' | 'forming' | 'wiped-node' | 'joining' | 'removed' | 'quarantined' | 'stopping';

/** Why the data of this node is no longer that of its cluster. It is also the code of the reason in the status. */
export type Abandonment = 'accidental-cluster' | 'log-replaced';

/** What this node knows of a group without asking any other thread or node: values from shared memory. */
export interface GroupView {
  readonly group: string;
  readonly condition: ReplicaCondition;
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner' | 'read-replica';
  readonly term: number;
  /** Last commit index that this replica knows of. */
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Index of the last applied command that may have changed what all namespaces share: keys, people, rules, routes. */
  readonly commonIndex: number;
  /** Level of the cluster's commands, as far as this replica has applied it. */
  readonly level: number;
  readonly leader: { readonly node: string; readonly url: string } | null;
  /** Time since this replica heard from the leader; null if it never has. It is 0 on a leader that a quorum confirms. */
  readonly contactMs: number | null;
  /** Whether there has been no contact with the leader for an election timeout or longer, so that the commit index may be outdated. */
  readonly cutOff: boolean;
  /** Time for which a committed entry has waited to be applied here. */
  readonly behindMs: number;
  /** Whether the state may be outdated, as `staleness.ts` defines it. */
  readonly stale: boolean;
  /** Whether it has been stale for longer than an election takes. Time in which the process was paused does not count. */
  readonly longStale: boolean;
}

/** Change of the members that an administrator asks for. It applies to every group of the cluster. */
export type MemberChange =
  | {
      readonly type: 'add';
      readonly name: string;
      /** Address of the member's peer port, `host:port`. */
      readonly peer: string;
      readonly url: string;
      /** Name of the member that this one replaces. It may be the same name, for a member that has lost its disk. */
      readonly replaces: string | null;
      readonly readReplica?: true | undefined;
    }
  | { readonly type: 'role'; readonly name: string; readonly readReplica: boolean }
  | { readonly type: 'remove'; readonly name: string };

/** Reason why the members were certainly not changed. */
export type MemberRefusal =
  | 'member-not-found'
  | 'member-exists'
  | 'member-alive'
  | 'member-change-pending'
  | 'last-voter'
  | 'too-many-voters'
  | 'quorum-at-risk'
  /** This engine keeps no list of members that could be changed. */
  | 'engine-unsupported'
  | 'not-ready';

export type MemberChangeOutcome =
  | { readonly kind: 'done'; readonly member: MemberInfo; readonly position: LogPosition; readonly repeated: boolean }
  /** The change was refused. `detail` gives the reason in words. */
  | { readonly kind: 'refused'; readonly code: MemberRefusal; readonly detail: string }
  /** The change was certainly never proposed, because no leader was found. */
  | { readonly kind: 'no-leader' }
  | { readonly kind: 'unknown' };

/** A request that another node serves instead of this one (`X-Confman-Node`, `On-Timeout: forward`, gateway). */
export interface RelayRequest {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  /** Headers with lower-case names. They never contain a secret: `principal` names the caller. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | null;
  /** The authenticated caller as JSON, which the engine does not interpret. */
  readonly principal: string;
}

export interface RelayResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export type RelayOutcome =
  | { readonly kind: 'answered'; readonly answer: RelayResponse }
  | { readonly kind: 'unknown-node' }
  /** The request was certainly not carried out. */
  | { readonly kind: 'unreachable' }
  /** The request was sent, but no response came. */
  | { readonly kind: 'timeout' };

export interface LabState {
  readonly holdApply: boolean;
  readonly dropPeers: readonly string[];
  readonly clockOffsetMs: number;
}

/** One check of the node's health. Its name shows why a node is not ready. */
export interface HealthCheck {
  /** Whether this check permits reads, where that takes less than `ok`. */
  readonly okForReads?: boolean | undefined;
  readonly name: 'member' | 'leader' | 'log' | 'applied' | 'disk' | 'replica';
  readonly ok: boolean;
  readonly detail: string;
}

/** Backup of everything that this node stores, as one file (`server/libraries/backup`) that is ready to be streamed. */
export interface Backup {
  readonly clusterName: string;
  /** Groups in the backup, and the position up to which each was applied. */
  readonly groups: readonly { readonly group: string; readonly applied: LogPosition }[];
  /** Ids of the encryption keys that a restore needs. */
  readonly keyIds: readonly string[];
  /** Size of the whole file. */
  readonly sizeBytes: number;
  /** Returns the contents of the file; can be called once. The backup is released when reading ends for any reason. */
  chunks(): AsyncIterable<Uint8Array>;
  /** Releases a backup that nobody reads. */
  close(): Promise<void>;
}

export type BackupOutcome =
  | { readonly kind: 'ready'; readonly backup: Backup }
  /** `busy`: a node makes one backup at a time. `moving`: namespaces are moving from one group to another, so a backup might miss them. */
  | { readonly kind: 'busy' | 'not-ready' | 'aborted' | 'moving' }
  /** This node has no readable state of the groups in `missing`. */
  | { readonly kind: 'incomplete'; readonly missing: readonly string[] }
  | { readonly kind: 'failed'; readonly detail: string }
  | { readonly kind: 'no-space'; readonly neededBytes: number; readonly freeBytes: number };

export interface Engine {
  /** Name of this node, for example `n1`. */
  readonly nodeId: string;
  /** The encryption keys of this node. Reads decrypt with them, and throw an `EncryptionError` if they cannot. */
  readonly keyring: Keyring;
  /** Returns the groups with a replica on this node, sorted. */
  groups(): readonly string[];
  /** Whether the cluster can have only the main group. */
  readonly hasOneGroup: boolean;
  view(group: string): GroupView;
  /** Aborts with an `Abandonment` when this node stops serving for good. Its state stays readable, for the status and for backups. */
  readonly abandoned: AbortSignal;
  /** Returns the cluster id and the lineages in this replica's state; null before the cluster is formed or joined. */
  identity(group: string): StateIdentity | null;

  /** Proposes a command at the level of the cluster. The leader stamps it. Rejects only on a programming error. */
  propose(group: string, command: ProposedCommand, options: ProposeOptions): Promise<ProposeOutcome>;

  /**
   * Requests the leader's commit index. The leader confirms it by a quorum round that begins after the request. Requests from the same turn
   * of the event loop share one response.
   */
  readIndex(group: string, options: WaitOptions): Promise<ReadIndexOutcome>;

  /** Resolves once this replica has applied `index`, and the next `read` in this thread sees it. Waiting costs nothing. */
  waitApplied(group: string, index: number, options: WaitOptions): Promise<WaitOutcome>;

  /**
   * Reads this replica's state at once, in one transaction on this thread. Only for short queries.
   * @throws ReplicaUnavailableError if there is no readable state (condition other than `ok`)
   */
  read<N extends QueryName>(group: string, query: Query<N>): StateReadResult<N>;

  /** Reads this replica's state on the reader thread. For searches, exports, audit scans, long lists and hashes. */
  scan<N extends QueryName>(group: string, query: Query<N>): Promise<StateReadResult<N>>;

  /** Starts this node's search indexes, as a search does. Never rejects: a group that cannot be read is indexed from its next scan on. */
  prepareSearch(): Promise<void>;

  /** Returns the term of the entry at `index`, as `StateReader.termAt` does. */
  termAt(group: string, index: number): number | 'below-floor' | 'not-applied';

  /** Calls `listener` when the applied index has risen, until the returned function is called. Several rises may cause one call. */
  onApplied(group: string, listener: (appliedIndex: number) => void): () => void;

  /** Like `onApplied`, but plain writes need not cause a call, nor anything that is applied while another node leads the group. */
  onCommonApplied(group: string, listener: () => void): () => void;

  /** Returns the status of the whole cluster as this node sees it, within 1 s even if other nodes are down. */
  status(): Promise<ClusterStatus>;

  /**
   * Returns the recent events of this node's replica, and those of the entry at `index` unless that is null. Returns null if no replica is
   * in service.
   */
  journal(group: string, index: number | null): Promise<ReplicaJournal | null>;

  health(): Promise<readonly HealthCheck[]>;

  /** Returns the name, public URL and peer address of every member in the configuration that this node has applied. */
  members(): readonly { readonly node: string; readonly url: string; readonly peer: string; readonly readReplica?: true | undefined }[];

  /**
   * Adds or removes a member or changes its role, through the leader. A new member starts as a learner, and becomes a voter by itself once it has caught up.
   */
  changeMembers(
    change: MemberChange,
    by: { readonly actor: Actor; readonly requestId: string },
    options: WaitOptions,
  ): Promise<MemberChangeOutcome>;

  /** Lets another node serve a request. */
  relay(node: string, request: RelayRequest, options: WaitOptions): Promise<RelayOutcome>;

  /** Sets the function that handles requests relayed by other nodes. The thread that serves the API sets it once. */
  serveRelays(handler: (request: RelayRequest) => Promise<RelayResponse>): void;

  /** Transfers the leadership of a group to another node. */
  transferLeadership(
    group: string,
    node: string,
    options: WaitOptions,
  ): Promise<{ readonly kind: 'done' | 'not-a-voter' | 'no-leader' | 'timeout' }>;

  /** Copies the states of this node's replicas and verifies the copies. Each is consistent in itself. The time depends on their size. */
  backup(signal: AbortSignal): Promise<BackupOutcome>;
  /** Sets the time of the last successful backup in the metrics. */
  recordBackup(): void;

  /** Returns the counters and gauges of the consensus thread. */
  metrics(): Promise<readonly MetricSample[]>;

  /** Returns the number of callers that are waiting in this thread (gauge `confman_read_waiters`). */
  waiters(): number;

  /** Injects faults, for demonstrations and tests; null unless CONFMAN_LAB=1. */
  readonly lab: { state(): Promise<LabState>; set(change: Partial<LabState>): Promise<LabState> } | null;
}

/** The reader thread has too many unfinished reads. */
export class ScanBusyError extends Error {
  override readonly name = 'ScanBusyError';
}

/** This node has no readable state at the moment. */
export class ReplicaUnavailableError extends Error {
  override readonly name = 'ReplicaUnavailableError';
  readonly condition: ReplicaCondition;
  constructor(condition: ReplicaCondition) {
    super(`this node has no readable state: ${condition}`);
    this.condition = condition;
  }
}
