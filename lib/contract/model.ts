/**
 * The data model of Confman, which the REST API, the console, the command line and the state machine share. It contains only types. The zod
 * schemas in `schemas/` are checked against them.
 */
import type { AUDIT_ACTIONS } from './audit-actions.ts';
import type { ActorKind } from './names.ts';

/** Maximum number of revisions in one purge. */
export const PURGED_REVISIONS_MAX = 100;

export const ENTRY_TYPES = ['text', 'json', 'yaml', 'number', 'boolean'] as const;
/** Declared type of an entry's value. The value itself is always a string. */
export type EntryType = (typeof ENTRY_TYPES)[number];

export const ROLES = ['viewer', 'editor', 'admin'] as const;
/** Role of a key or person. A `viewer` reads, an `editor` also writes entries, and an `admin` may do everything. */
export type Role = (typeof ROLES)[number];

export const CONSISTENCY_MODES = ['eventual', 'read-your-writes', 'linearizable'] as const;
export type ConsistencyMode = (typeof CONSISTENCY_MODES)[number];

/** Position in the log of a group. The index determines the order. Index and term together identify the entry. */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

/** A namespace as clients see it. `version` is the token of its last change: `term:index`, with the group unless that is `default`. */
export interface Namespace {
  readonly namespace: string;
  readonly description: string;
  readonly owner: string;
  /** Time in RFC 3339, in UTC with milliseconds, like all times. */
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: string;
  /** Number of entries that the namespace holds now. */
  readonly entries: number;
  /** Time of the last change to the namespace or any of its entries. Absent in the response to a write. */
  readonly changedAt?: string | undefined;
}

export interface Entry {
  readonly namespace: string;
  readonly key: string;
  /** Value of the entry. Absent in lists that were requested with `values=false`, and if `restricted` is set. */
  readonly value?: string | undefined;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  /** What the key is for. Absent if it has no description. */
  readonly description?: string | undefined;
  readonly type: EntryType;
  /** Number of changes to this key, from 1. It is never reset, not even by a deletion. */
  readonly revision: number;
  readonly version: string;
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly updatedBy: string;
  readonly message: string;
  /** In reads, as in the entry's newest `Revision`. `caller` is usually left out. */
  readonly typeOrigin?: TypeOrigin | undefined;
}

export const TYPE_ORIGINS = ['file', 'caller'] as const;
export type TypeOrigin = (typeof TYPE_ORIGINS)[number];

/** A retained revision of a key. A deletion is a revision too, without a value. */
export interface Revision {
  readonly namespace: string;
  readonly key: string;
  readonly revision: number;
  readonly value: string | null;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  readonly type: EntryType;
  readonly version: string;
  readonly author: string;
  readonly message: string;
  readonly time: string;
  readonly deleted: boolean;
  /** With `restricted: 'omit'`: set if a display should mask the value because it was restricted, or contains a secret. */
  readonly secret?: boolean | undefined;
  /** Whether the value was erased by a purge. */
  readonly purged?: boolean | undefined;
  /** `file` if the write was sent with that value, `caller` for any other put of a change with an id. Absent otherwise. */
  readonly typeOrigin?: TypeOrigin | undefined;
}

export type AuditAction = (typeof AUDIT_ACTIONS)[number];

export interface AuditEvent {
  /** Unique id, equal on all replicas: `group:index:ordinal`. */
  readonly id: string;
  readonly hlc: string;
  readonly group: string;
  readonly version: string;
  readonly action: AuditAction;
  readonly actor: string;
  /** Id of the key, person or workload; empty for the system, null in older events. */
  readonly actorId?: string | null | undefined;
  /** Kind of the actor; null in older events. */
  readonly actorKind?: ActorKind | null | undefined;
  /** Username of a local user. */
  readonly actorUsername?: string | undefined;
  /** Present e-mail address of an SSO user. */
  readonly actorEmail?: string | undefined;
  readonly namespace: string | null;
  readonly key: string | null;
  readonly oldRevision: number | null;
  readonly newRevision: number | null;
  readonly message: string;
  readonly requestId: string;
  readonly time: string;
  /** Id of the change. Absent if the client sent no change key, and in older events. */
  readonly change?: string | undefined;
  /** Number of the change request in `namespace` that the event belongs to. */
  readonly request?: number | undefined;
  /** Name of the access rule, webhook, user, API key, group, move or routes that the event is about. Absent in older events. */
  readonly subject?: string | undefined;
  /** With `policy.weakened`: whether sharing the namespace is all that weakens it. Absent in older events. */
  readonly sharing?: boolean | undefined;
}

/** A role, and the namespaces where it applies. */
export interface Grant {
  readonly role: Role;
  /** Namespace prefixes; null for all namespaces. */
  readonly scope: readonly string[] | null;
  /** Whether restricted values may be read. */
  readonly reveal?: boolean | undefined;
  /** Sources whose restricted values may be read, but only through a link from a namespace of the scope. */
  readonly revealSources?: readonly string[] | undefined;
}

/** An API key without its secret. `scope` contains the namespace prefixes to which the key is limited; null if it is not limited. */
export interface ApiKey extends Grant {
  readonly id: string;
  readonly name: string;
  readonly createdAt: string;
  readonly createdBy: string;
  readonly expiresAt: string | null;
  readonly lastUsedAt: string | null;
  readonly revokedAt: string | null;
  /** Whether the key may only download backups. */
  readonly backupOnly?: boolean | undefined;
  /** Owner of a personal access token. */
  readonly owner?: { readonly id: string; readonly name: string } | undefined;
  /** Effective permissions of a personal access token, which `role` and `scope` summarise. */
  readonly grants?: readonly Grant[] | undefined;
}
