/**
 * The replicated state machine of one group: its commands, their results, and queries. Everything here is plain data, safe for structured
 * cloning and JSON, because it travels between threads and nodes.
 */
import type { WallMs } from '../clock/clock.ts';
import type { ExpiringKeys } from './identity/read/expiring-keys.ts';
import type { ApiKey, AuditEvent, LogPosition } from '../../lib/contract/model.ts';
import type { PublishBody, RequestQueries, RequestResult, StepBody } from './change-requests/types.ts';
import type { IndexProgress } from './search-index/search-index.ts';
import type { MemberInfo } from './member-info.ts';
import type { PathQueries } from './entries/path-types.ts';
import type { CompareQueries } from './entries/compare-types.ts';
import type { PeopleCommandBody, PeopleQueries, PeopleResult } from './identity/types.ts';
import type { ArchiveCommandBody, RangeCommandBody, RegistryCommandBody, ShardQueries, ShardResult } from './shards/types.ts';
import type { WatchCommand } from './watch-types.ts';
import type { Registry } from '../shards/registry.ts';
import type { ConfState, Entry as LogEntry } from '../raft/types.ts';
import type { WebhookCommandBody, WebhookQueries } from './webhooks/types.ts';
import type { UserCommandBody, UserQueries } from './identity/users/types.ts';
import type { NewNamespaceQueries, NoteInstanceBody } from './new-namespaces/types.ts';
import type { RolloutQueries } from './rollouts/types.ts';
import type { AuditReadsBody } from './restricted/types.ts';
import type { EncryptionCommandBody, EncryptionQueries, EncryptionState } from './encryption/types.ts';
import type { DescriptionQueries } from './descriptions/history.ts';
import type { HoldCommandBody, HoldResult } from './holds/types.ts';
import type { AgreeBody, LiftBody, LiftResult, StopBody, StopQueries, StopResult } from './stops/types.ts';
import type { PurgeCommandBody, PurgeQueries } from './purge/types.ts';
import type { EntryCommandBody, EntryQueries, EntryResult } from './entries/types.ts';
import type { AuditQueries } from './read/audit-types.ts';
import type { KeyCommandBody, KeyQueries, Scope } from './identity/key-types.ts';

export type * from './change-requests/authorship.ts';
export type * from './change-requests/types.ts';
export type * from './encryption/types.ts';
export type * from './holds/types.ts';
export type * from './purge/types.ts';
export type * from './stops/types.ts';
export type * from './entries/path-types.ts';
export type * from './entries/compare-types.ts';
export type * from './identity/types.ts';
export type * from './rollouts/types.ts';
export type { AuditedRead } from './restricted/types.ts';
export type * from './entries/types.ts';
export type * from './identity/key-types.ts';
export type * from './shards/types.ts';

// ---------------------------------------------------------------- commands

/** Author of a command: the id of the API key, for rights and the scope of idempotency, and the name that people read. */
export interface Actor {
  readonly keyId: string;
  readonly name: string;
}

export type CommandBody =
  | EntryCommandBody
  | KeyCommandBody
  /** Removes at most `rowsMax` expired rows. Times are milliseconds of the commands' stamps. */
  | {
      readonly type: 'expire';
      readonly revisionsPerKey: number;
      readonly revisionsBeforeMs: number;
      readonly auditBeforeMs: number;
      readonly idempotencyBeforeMs: number;
      readonly idempotencyKeep: number;
      readonly rowsMax: number;
    }
  | { readonly type: 'raise-level'; readonly level: number }
  /** Continues the deletion of namespaces, by at most `rowsMax` entries. */
  | { readonly type: 'sweep-deletions'; readonly rowsMax: number }
  | EncryptionCommandBody
  | PurgeCommandBody
  | HoldCommandBody
  | StopBody
  | LiftBody
  | AgreeBody
  | StepBody
  | AuditReadsBody
  | PublishBody
  | NoteInstanceBody
  | PeopleCommandBody
  | WebhookCommandBody
  | UserCommandBody
  | RegistryCommandBody
  | RangeCommandBody
  | ArchiveCommandBody;

/** A command as it is proposed. The leader adds the stamp just before (`encodeCommand(command, stamp)`). */
export interface Command {
  /** Level of the command's encoding and meaning, which never changes once it is released. */
  readonly level: number;
  readonly actor: Actor;
  readonly requestId: string;
  /**
   * Idempotency of the request. `scope` is a hash over API key, method, path and the caller's Idempotency-Key; `request` is a hash over the
   * body, which is encrypted wherever values are.
   */
  readonly idempotency: { readonly scope: string; readonly request: string } | null;
  /**
   * Rules epoch under which the proposer validated the command; 0 by default, and below command level 3. A group that has received a later
   * one refuses the command.
   */
  readonly epoch?: number | undefined;
  /** Id of the change that the command belongs to. It is dropped below command level 10. */
  readonly change?: string | undefined;
  readonly body: CommandBody;
}

/** Value of the hybrid logical clock in a command. The leader sets it, and `apply` only reads it. */
export interface Stamp {
  /** Milliseconds, 48 bits. */
  readonly ms: number;
  /** Counter, 16 bits. */
  readonly counter: number;
  readonly node: string;
}

// ---------------------------------------------------------------- results

export type CommandResult =
  | EntryResult
  | { readonly kind: 'key'; readonly key: ApiKey }
  /** The command was done. `more`, for an expiry: it ended at its `rowsMax`, and the same command would remove more. */
  | { readonly kind: 'done'; readonly more?: boolean | undefined }
  | { readonly kind: 'refused'; readonly code: 'idempotency-key-reused' }
  /**
   * The command was validated under rules that have changed. The caller does not get this result: the proposer waits until it has applied
   * `default` up to `epoch`, then validates and proposes again.
   */
  | { readonly kind: 'refused'; readonly code: 'rules-changed'; readonly epoch: number }
  | {
      readonly kind: 'refused';
      readonly code:
        | 'namespace-not-found'
        | 'namespace-not-empty'
        | 'entry-not-found'
        | 'revision-not-found'
        | 'revision-purged'
        | 'key-not-found'
        | 'key-exists'
        | 'last-admin-key'
        | 'person-not-found'
        | 'user-exists'
        | 'too-many-people';
      readonly operation?: number | undefined;
    }
  | RequestResult
  | HoldResult
  | StopResult
  | LiftResult
  | PeopleResult
  | ShardResult;

/** Result of applying one entry. */
export interface Applied {
  readonly position: LogPosition;
  /** Result of the command. For a repeated idempotent request, that of the first time. */
  readonly result: CommandResult | null;
  readonly replayed: boolean;
  /** Position of the command that `result` belongs to. It equals `position` unless the result was replayed. */
  readonly resultPosition: LogPosition;
  /** Group in whose log `resultPosition` is, if the request was applied before the namespace came here. */
  readonly resultGroup?: string | undefined;
  /** Request hash of the first time, if either hash is encrypted. The replay holds only if the proposer finds both equal. */
  readonly firstRequest?: string | undefined;
  /** Id of the change that `result` belongs to. */
  readonly change?: string | undefined;
  readonly stamp: Stamp | null;
}

// ---------------------------------------------------------------- identity in the state

/** One lineage of this cluster. They are ordered from the oldest to the present one. */
export interface Lineage {
  readonly id: string;
  /** Last index of this lineage that the next one took over; null for the present lineage. */
  readonly forkIndex: number | null;
}

export interface StateIdentity {
  readonly group: string;
  readonly clusterId: string;
  readonly lineages: readonly Lineage[];
}

/** First index of one term. The entries of a term reach up to the first index of the next one. */
export interface TermRow {
  readonly term: number;
  readonly firstIndex: number;
}

// ---------------------------------------------------------------- the writer

/**
 * Input of `apply`: a committed log entry whose data is not decoded yet. A configuration change comes with the configuration that it led
 * to.
 */
export interface ApplyInput {
  readonly entry: LogEntry;
  readonly confState?: ConfState | undefined;
  /** Members after the change, with their addresses. Given together with `confState`. */
  readonly members?: readonly MemberInfo[] | undefined;
  /** Author of a configuration change (null if the leader made it by itself), and the leader's stamp. */
  readonly by?: { readonly actor: Actor; readonly requestId: string } | null | undefined;
  readonly stamp?: Stamp | null | undefined;
}

/** The one writer of a group's state, on the consensus thread. It is deterministic and synchronous. */
export interface StateMachine {
  readonly identity: StateIdentity;
  applied(): LogPosition;
  /**
   * Index of the last applied command that did more than write entries, so that what namespaces have in common may have changed: keys,
   * people, rules, routes. At least the index at which the state was opened.
   */
  commonIndex(): number;
  /** Terms of the applied entries, ascending, as far back as they are retained. */
  terms(): readonly TermRow[];
  confState(): ConfState;
  members(): readonly MemberInfo[];
  /** Greatest stamp in the applied log; null if there is none. */
  lastStamp(): Stamp | null;
  level(): number;
  encryption(): EncryptionState;
  /** Whether deletions of namespaces are unfinished, so that `sweep-deletions` has work. */
  isSweeping(): boolean;
  /** API keys that are in use and expire soon after a wall time; null if there are none. */
  expiringKeys(wallMs: WallMs): ExpiringKeys | null;
  hasPausedRollout(): boolean;
  /** The applied registry; null if it has never changed, and in every group but `default`. The object stays the same until it changes. */
  registry(): Registry | null;
  /**
   * Applies entries in order, in one transaction that also contains the applied position. Their indexes must follow the applied one without
   * a gap.
   */
  apply(inputs: readonly ApplyInput[]): readonly Applied[];
  /**
   * Makes everything applied so far durable, and returns its index. Null if a long reader has kept the checkpoint from completing; then it
   * has to be tried again.
   *
   * @param shouldTruncate whether to return the space of the write-ahead log as well, unless a reader uses it
   */
  checkpoint(shouldTruncate?: boolean): number | null;
  /** Size of the write-ahead log since the last completed checkpoint. */
  walBytes(): number;
  /** SHA-256 over content and applied position in hexadecimal. Replicas at the same position have the same hash. */
  hash(): string;
  sizeBytes(): number;
  /** The size without the free pages, which later writes reuse. */
  usedBytes(): number;
  /** Sizes of the stored data, in batches that each take little time. */
  spaceUsage?(): Iterable<{ readonly kind: string; readonly bytes: number }>;
  /** Path of the live database, for readers and copies; null in memory. */
  readonly path: string | null;
  close(): void;
}

// ---------------------------------------------------------------- queries

/**
 * Queries as data, with the types of their parameters (`q`) and results (`a`). `rowsMax` limits every list, and `after` is the position of
 * the last row on the previous page. A list reads one state: later pages pass `asOf`, and rows that have changed since are read from
 * revisions.
 */
export interface Queries
  extends
    EntryQueries,
    KeyQueries,
    EncryptionQueries,
    PurgeQueries,
    UserQueries,
    CompareQueries,
    WebhookQueries,
    RequestQueries,
    NewNamespaceQueries,
    RolloutQueries,
    StopQueries,
    DescriptionQueries,
    ShardQueries,
    PeopleQueries,
    AuditQueries,
    PathQueries {
  /** Subjects of the audit events in `(afterIndex, toIndex]`. Null if they exceed `rowsMax`, or may not name every change. */
  touched: {
    readonly q: { readonly afterIndex: number; readonly toIndex: number; readonly rowsMax: number };
    readonly a: { readonly position: LogPosition; readonly rows: readonly Pick<AuditEvent, 'action' | 'namespace' | 'key'>[] } | null;
  };
  /** Commands after `afterIndex`, in the order of the log. `compacted`: the history no longer reaches back to it. */
  changes: {
    readonly q: {
      /** Retired group whose changes to read, as in `audit`. They end at its last position. */
      readonly of?: string | undefined;
      readonly afterIndex: number;
      readonly namespacePrefix: string | null;
      /** Whether namespaces below `namespacePrefix` count as well, as in `audit`. */
      readonly subtree?: boolean | undefined;
      readonly keyPrefix: string;
      readonly scope: Scope;
      readonly values: boolean;
      /** Whether rollbacks count as changes. */
      readonly rollbacks?: boolean | undefined;
      readonly rowsMax: number;
      readonly bytesMax: number;
    };
    readonly a:
      | {
          readonly kind: 'ok';
          readonly commands: readonly WatchCommand[];
          /** Position up to which the history was searched. */ readonly upTo: LogPosition;
          readonly more: boolean;
        }
      | { readonly kind: 'compacted'; readonly oldest: LogPosition };
  };
  idempotency: {
    readonly q: { readonly scope: string };
    readonly a: {
      readonly request: string;
      readonly position: LogPosition;
      readonly group?: string | undefined;
      readonly result: CommandResult;
    } | null;
  };
  hash: { readonly q: object; readonly a: string };
}

export type QueryName = keyof Queries;
/** A query as data, such as `{type: 'entry', namespace, key}`. */
export type Query<N extends QueryName = QueryName> = { readonly [K in N]: { readonly type: K } & Queries[K]['q'] }[N];
export type QueryResult<N extends QueryName> = Queries[N]['a'];

/** Result of a query, with the position of the state that it was read from. Both come from one transaction. */
export interface StateReadResult<N extends QueryName> {
  readonly applied: LogPosition;
  readonly data: QueryResult<N>;
  /** Whether the group does not own the namespace of the query. `data` then means nothing, and the query has to be routed again. */
  readonly moved?: boolean | undefined;
  /**
   * Index at which the group's set of namespaces last changed, in the state that was read; absent or 0 if it never did. Equal indexes of a
   * group mean equal records of moves (query `moves`).
   */
  readonly ownershipIndex?: number | undefined;
  /** Epoch of the rules that a node has to know before it sends anything of this state. */
  readonly guard?: number | undefined;
  /** Whether the rules have ever restricted values or linked namespaces. */
  readonly restricts?: true | undefined;
}

/** A read-only view of a group's state, for any thread. Its owner opens it again when the generation changes. */
export interface StateReader {
  /** Identity of the cluster with its lineages, as of the last opening. */
  identity(): StateIdentity;
  read<N extends QueryName>(query: Query<N>): StateReadResult<N>;
  /**
   * Term of the entry at `index` by the terms table. `'below-floor'` if the table does not reach back so far, `'not-applied'` above the
   * applied index.
   */
  termAt(index: number): number | 'below-floor' | 'not-applied';
  /** Indexes up to `rows` more rows of each kind, if this reader keeps an index, and begins no other row once `shouldStop` says so. */
  advanceIndex?(rows: number, shouldStop: () => boolean): IndexProgress;
  /** Called instead of `advanceIndex` while disk space is low. Removes the index if deleted values still take space in it. */
  pauseIndex?(): void;
  /** Removes the index with its file, as `close` does. The next `advanceIndex` begins a new one. */
  removeIndex?(): void;
  close(): void;
}
