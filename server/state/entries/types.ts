/** Commands, results and queries about entries and namespaces. They are part of the contract in `../types.ts`. */
import type { NameWalk } from '../../../lib/contract/name-walk.ts';
import type { EntryType, LogPosition, TypeOrigin } from '../../../lib/contract/model.ts';
import type { PublishBody, PutConditions } from '../change-requests/types.ts';
import type { Restriction } from '../../../lib/contract/restricted.ts';
import type { StopCause } from '../../../lib/contract/stops.ts';
import type { StopName } from '../stops/types.ts';
import type { Scope } from '../identity/key-types.ts';

/**
 * Precondition on the last change of a key: `If-Match`, or `If-None-Match: *`. It is checked when the command is applied, so it is exact
 * whatever else happens.
 */
export interface Precondition {
  /**
   * Version that the entry must have. `group` names the log that the position is in, if that is not the group which the command goes to.
   */
  readonly ifMatch?: (LogPosition & { readonly group?: string | undefined }) | undefined;
  readonly ifAbsent?: boolean | undefined;
}

interface Undoing {
  /** Of a verified undo: the first revision that it takes back. From command level 12 on. */
  readonly undoes?: readonly number[] | undefined;
}

interface EndingStops {
  /** The stops that the command ends. At command level 12, a command for a stopped key is refused without it. */
  readonly endsStops?: readonly StopName[] | undefined;
}

export interface PutOperation extends Precondition, PutConditions, Undoing {
  readonly op: 'put';
  readonly key: string;
  readonly value: string;
  /** The encrypted value in base64, in place of `value`. From command level 5 on. */
  readonly envelope?: string | undefined;
  /** New type of the entry; null keeps its type, and means `text` for a new entry. */
  readonly type: EntryType | null;
  /**
   * Types for which the proposer found the value valid. If the entry's type is not among them, the command is refused as `type-changed`.
   * `apply` never parses a value.
   */
  readonly validFor: readonly EntryType[];
  /** New description of the key. If value and type stay the same, such a put is a `describe`. From command level 4 on. */
  readonly description?: string | undefined;
  /** Set if files change the type. From command level 10 on. */
  readonly typeOrigin?: 'file' | undefined;
}

export interface DeleteOperation extends Precondition, Undoing {
  readonly op: 'delete';
  readonly key: string;
}

/** Changes nothing, but makes the whole write depend on a precondition for another key. From command level 3 on. */
export interface CheckOperation extends Precondition {
  readonly op: 'check';
  readonly key: string;
}

/** Sets the description of a live entry, without a new revision. From command level 4 on. */
export interface DescribeOperation extends Precondition {
  readonly op: 'describe';
  readonly key: string;
  readonly description: string;
  /** The description that the key must have; empty for none. A description has no version. */
  readonly ifDescription?: string | undefined;
}

export type Operation = PutOperation | DeleteOperation | CheckOperation | DescribeOperation;

export type EntryCommandBody =
  /** Writes entries of one namespace: all or none, at one position. A single PUT or DELETE is a batch of one. */
  | ({
      readonly type: 'write';
      readonly namespace: string;
      readonly operations: readonly Operation[];
      readonly message: string;
      readonly createNamespace: boolean;
      /** Keys whose puts make a revision even if the value is unchanged. From command level 4 on. */
      readonly blind?: readonly string[] | undefined;
      readonly unchanged?: PublishBody['unchanged'];
      /** Present if the write heeds stops: the emergencies whose stops do not bind it. From command level 13 on. */
      readonly ownEmergencies?: readonly number[] | undefined;
    } & EndingStops)
  /** Writes the value of an old revision as a new one. This also brings a deleted key back. */
  | ({
      readonly type: 'restore';
      readonly namespace: string;
      readonly key: string;
      readonly revision: number;
      readonly message: string;
    } & Precondition &
      Undoing &
      EndingStops)
  | ({
      readonly type: 'put-namespace';
      readonly namespace: string;
      readonly description: string | null;
      readonly owner: string | null;
    } & Precondition)
  /** `ifEmpty`: the namespace is under review, so the command must not delete entries. */
  | { readonly type: 'delete-namespace'; readonly namespace: string; readonly ifEmpty?: boolean | undefined };

/** State of an entry after a change or, in a conflict, before it, without the value. */
export interface EntryState {
  readonly key: string;
  /** Group in whose log `position` is, if the entry came from there and has not changed since. */
  readonly group?: string | undefined;
  readonly type: EntryType;
  readonly revision: number;
  readonly position: LogPosition;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  readonly updatedBy: string;
  readonly message: string;
}

export type Change =
  | {
      readonly op: 'put' | 'describe' | 'unchanged';
      readonly created: boolean;
      readonly previousRevision: number | null;
      readonly entry: EntryState;
    }
  | { readonly op: 'delete'; readonly key: string; readonly revision: number; readonly previousRevision: number };

/** Says that an ordinary write has stopped its keys, and whether it has replaced a value from `apply`. */
export interface OrdinaryStops {
  readonly fromApply: boolean;
}

export type EntryResult =
  | { readonly kind: 'written'; readonly namespaceCreated: boolean; readonly changes: readonly Change[]; readonly stopped?: OrdinaryStops }
  | {
      readonly kind: 'namespace';
      readonly created: boolean;
      readonly description: string;
      readonly owner: string;
      readonly createdAtMs: number;
      readonly updatedAtMs: number;
      readonly entries: number;
    }
  | { readonly kind: 'namespace-deleted'; readonly entriesDeleted: number; readonly stopped?: OrdinaryStops }
  | { readonly kind: 'refused'; readonly code: 'version-conflict'; readonly operation: number; readonly current: EntryState | null }
  | { readonly kind: 'refused'; readonly code: 'description-conflict'; readonly operation: number }
  | { readonly kind: 'refused'; readonly code: 'namespace-conflict'; readonly exists: boolean }
  /** Only at level 12, for a write of a stopped key without `endsStops`. */
  | { readonly kind: 'refused'; readonly code: 'stops-uncompared' }
  | {
      readonly kind: 'refused';
      readonly code: 'value-stopped';
      readonly operation: number;
      readonly stop: { readonly cause: StopCause; readonly actor: string; readonly number: number };
    }
  | { readonly kind: 'refused'; readonly code: 'type-changed'; readonly operation: number; readonly type: EntryType };

export interface EntryRow extends EntryState {
  readonly typeOrigin?: TypeOrigin | undefined;
  readonly namespace: string;
  /** Value of the entry. Absent if the query has `values: false`. */
  readonly value?: string | undefined;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  /** Current description of the key, also in reads of an earlier state. Absent if it has none. */
  readonly description?: string | undefined;
}

export interface RevisionRow {
  readonly namespace: string;
  readonly key: string;
  readonly revision: number;
  readonly value: string | null;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  readonly type: EntryType;
  /** Absent unless the revision is a put of a change with an id. */
  readonly typeOrigin?: TypeOrigin | undefined;
  readonly position: LogPosition;
  /** Group in whose log `position` is, as in `EntryState`. */
  readonly group?: string | undefined;
  readonly author: string;
  readonly message: string;
  readonly timeMs: number;
  readonly deleted: boolean;
  /** Whether the value was erased by a purge. */
  readonly purged?: boolean | undefined;
}

export interface NamespaceRow {
  readonly namespace: string;
  readonly description: string;
  readonly owner: string;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  readonly position: LogPosition;
  /** Group in whose log `position` is, as in `EntryState`. */
  readonly group?: string | undefined;
  readonly entries: number;
  /** Time of the last change of an entry; null if unknown. */
  readonly changedMs: number | null;
}

export interface EntryQueries {
  entry: { readonly q: { readonly namespace: string; readonly key: string }; readonly a: EntryRow | null };
  /** Type of a live entry, without its value. */
  entryType: { readonly q: { readonly namespace: string; readonly key: string }; readonly a: EntryType | null };
  revision: { readonly q: { readonly namespace: string; readonly key: string; readonly revision: number }; readonly a: RevisionRow | null };
  history: {
    readonly q: { readonly namespace: string; readonly key: string; readonly beforeRevision: number | null; readonly rowsMax: number };
    readonly a: { readonly rows: readonly RevisionRow[]; readonly more: boolean; readonly oldestKept: number | null };
  };
  namespace: { readonly q: { readonly namespace: string }; readonly a: NamespaceRow | null };
  namespaces: {
    readonly q: { readonly prefix: string; readonly scope: Scope; readonly after: string | null; readonly rowsMax: number };
    readonly a: { readonly rows: readonly NamespaceRow[]; readonly more: boolean };
  };
  naturalNamespaces: {
    readonly q: EntryQueries['namespaces']['q'] & NameWalk & { readonly search: string; readonly isRanked?: boolean };
    readonly a: readonly NamespaceRow[];
  };
  entries: {
    readonly q: {
      readonly namespace: string;
      readonly prefix: string;
      readonly values: boolean;
      readonly after: string | null;
      readonly asOf: number | null;
      readonly rowsMax: number;
      readonly bytesMax: number;
    };
    readonly a: {
      readonly rows: readonly EntryRow[];
      readonly more: boolean;
      readonly asOfGone: boolean;
      readonly namespaceExists: boolean;
    };
  };
  /** Keys whose newest revision is a deletion, in their order. A page may be empty and still have more: continue with `after` = `next`. */
  deleted: {
    readonly q: Pick<EntryQueries['entries']['q'], 'namespace' | 'prefix' | 'after' | 'asOf' | 'rowsMax'>;
    readonly a: Pick<EntryQueries['entries']['a'], 'asOfGone' | 'namespaceExists'> &
      Pick<EntryQueries['history']['a'], 'rows'> & { readonly next: string | null };
  };
  /**
   * Entries that contain a text. `prefix` and `namespacePrefix` are prefixes of the text of key and namespace. A page may be empty and
   * still have more: continue from `next`.
   */
  search: {
    readonly q: {
      readonly prefix: string;
      readonly namespacePrefix?: string | undefined;
      readonly scope: Scope;
      readonly search: string;
      readonly inKey: boolean;
      readonly inValue: boolean;
      /** Number of groups that are queried together. In encrypted values they share the work of one call. */
      readonly groups?: number | undefined;
      /** Values that never match. */
      readonly restrictions?: readonly Restriction[] | undefined;
      readonly after: { readonly namespace: string; readonly key: string } | null;
      readonly asOf: number | null;
      readonly rowsMax: number;
      readonly bytesMax: number;
    };
    readonly a: {
      readonly rows: readonly EntryRow[];
      readonly more: boolean;
      readonly next: { readonly namespace: string; readonly key: string } | null;
      readonly asOfGone: boolean;
      /** Only for encrypted values: the entries that were examined in all, and up to each row. */
      readonly scanned?: { readonly all: number; readonly upToRow: readonly number[] } | undefined;
    };
  };
}
