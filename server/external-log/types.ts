/**
 * Interface to a store that keeps the log of a cluster and that somebody else operates. The store provides order and durability only. The
 * nodes interpret the entries, and each applies them to its own state.
 *
 * A call times out when no data arrives for it. It then rejects with `StoreUnreachableError`, except `append`, which never rejects.
 */
import type { LogStore } from '../../lib/contract/cluster.ts';
import type { LogPosition } from '../../lib/contract/model.ts';
import type { Lineage } from '../state/types.ts';
import type { ServerIdentity } from './server-identity.ts';

/** Position at which every log begins, before anything was written. */
export const LOG_BEGINNING = { term: 1, index: 1 } as const;

/** Size of the records that one read returns at most. A larger record is returned alone. */
export const READ_BYTES = 2 * 1024 * 1024;

/** Identity of the cluster that a log belongs to. It never changes. */
export interface LogIdentity {
  readonly clusterId: string;
  readonly lineages: readonly Lineage[];
  /** Command level of the state that the log begins with. */
  readonly level: number;
  /** Position of the snapshot that the log begins with, if it has one. Versions up to 0.9.0 did not store it. */
  readonly anchor?: LogPosition;
  /** The `historyId` of each log that had this name in this store before, oldest first. */
  readonly replaced?: readonly string[];
}

/** Entries `first` to `last` of one term, written together. */
export interface LogRecord {
  readonly first: number;
  readonly last: number;
  readonly term: number;
  /** Name of the node that wrote the record. */
  readonly writer: string;
  /** The entries, as `record.ts` encodes them. */
  readonly body: Uint8Array;
}

/** Position of the last entry in the store, the node that wrote it, and the server that has responded. */
export interface LogHead extends LogPosition, ServerIdentity {
  readonly writer: string;
  /** Changes whenever another server may be answering: one that has taken over may lack the newest entries. */
  readonly epoch: number;
  /** Why the store would refuse an append now, if that is known without trying. */
  readonly refusal?: string | undefined;
  /** Whether this node's role may not insert. A move leaves the old database so, and the log may continue elsewhere. */
  readonly isRevoked?: boolean | undefined;
  /** Whether another primary has the log too, and may be the one on which it continues. */
  readonly hasRival?: boolean | undefined;
  /** Servers whose promotion would go unnoticed, because logins keep failing there. */
  readonly loginFailures?: readonly LoginFailure[];
  /** The address of this server, if new connections to it reach a replaced primary. */
  readonly staleAddress?: string | undefined;
}

export interface LoginFailure {
  readonly address: string;
  readonly detail: string;
}

export type AppendResult =
  | { readonly kind: 'appended' }
  /** The store ends with another entry, so nothing was appended. */
  | { readonly kind: 'moved' }
  /** No response came. The record may be in the log, or get there later. */
  | { readonly kind: 'unknown'; readonly detail: string }
  /** Nothing was appended, and repeating the call would not help. */
  | { readonly kind: 'refused'; readonly code: 'too-large' | 'full' | 'forbidden'; readonly detail: string };

/** Addresses of a node, which it puts into the store so that the others find it. */
export interface NodeDescriptor {
  readonly name: string;
  /** Random id of this run of the process. */
  readonly incarnation: string;
  /** `host:port` of the node's peer port. */
  readonly peer: string;
  readonly url: string;
}

/** Descriptor of a node with its age, by the store's clock. */
export interface NodeWithAge extends NodeDescriptor {
  readonly ageMs: number;
}

/** An entry that was confirmed to a node, and that the store lacked later. */
export interface MissingEntry extends LogPosition {
  readonly node: string;
}

/** A copy of the state in the store, besides the log. It is kept in parts, and is valid once its descriptor exists. */
export interface SnapshotDescriptor {
  readonly id: string;
  readonly position: LogPosition;
  /** Id of the run of the node that made the snapshot: `name@incarnation`. */
  readonly maker: string;
  readonly parts: number;
  /** Total size of the parts, as they are stored. */
  readonly bytes: number;
}

/** Descriptor of a snapshot with its age, by the store's clock. */
export interface SnapshotWithAge extends SnapshotDescriptor {
  readonly ageMs: number;
}

export interface ExternalLog {
  /** Finds the log that has the cluster's name now; null if the store responds but has none. All other calls keep to the log found last. */
  identity(): Promise<LogIdentity | null>;
  /** Lists the cluster names of all logs in the store, as far as this user may see them. */
  names(): Promise<readonly string[]>;
  /** Begins the log with one empty entry at `anchor`. */
  create(identity: LogIdentity, anchor: LogPosition): Promise<'created' | 'exists'>;
  /**
   * Returns the end of the log. It includes every append that was acknowledged before the call, and is as durable as they are.
   *
   * @throws LogReplacedError if another log has replaced this one
   */
  head(): Promise<LogHead>;
  /** Appends a record if the last entry is exactly `after`. */
  append(after: LogPosition, record: LogRecord): Promise<AppendResult>;
  /**
   * Reads records, up to `READ_BYTES`. The first one contains the entry `from`, unless that was trimmed. The list is empty if there is no such
   * entry yet.
   */
  read(from: number, recordsMax: number): Promise<readonly LogRecord[]>;
  /** Total size of the records after an entry. */
  bytesAfter(index: number): Promise<number>;
  /** Removes the records that a snapshot covers, if the snapshot exists. The last record always stays. */
  trim(snapshot: string): Promise<void>;
  putPart(snapshot: string, part: number, bytes: Uint8Array): Promise<void>;
  part(snapshot: string, part: number): Promise<Uint8Array | null>;
  /**
   * Adds the descriptor of a snapshot. @returns false if parts are missing or the log lacks the snapshot's last entry; the snapshot is then
   * not valid
   */
  putSnapshot(descriptor: SnapshotDescriptor): Promise<boolean>;
  /** Lists the valid snapshots, oldest state first. */
  snapshots(): Promise<readonly SnapshotWithAge[]>;
  dropSnapshot(id: string): Promise<void>;
  /** Facts about the store for the status. */
  facts(): Promise<LogStore>;
  /** Writes or renews the descriptor of a node. */
  announce(descriptor: NodeDescriptor): Promise<void>;
  nodes(): Promise<readonly NodeWithAge[]>;
  /** Removes the descriptor of a node that has left. */
  forget(name: string): Promise<void>;
  /** Stores a note, in place of one with the same node and term. */
  noteMissing(entry: MissingEntry): Promise<void>;
  missing(): Promise<readonly MissingEntry[]>;
  /** Removes the notes on the entries of a node. */
  forgetMissing(node: string): Promise<void>;
  readonly recordBytesMax: number;
  close(): Promise<void>;
}

/** The calls that only the commands of an administrator make. Each step is one transaction, so that repeating a command completes it. */
export interface ManagedLog extends ExternalLog {
  /**
   * Ends the log that was found last, and begins another one with its name, as `create` does. The old data stays.
   *
   * @returns false if the name belongs to another log by now
   */
  replace(identity: LogIdentity, anchor: LogPosition): Promise<boolean>;
  /** Adds a snapshot together with the record after it, so that only one of two runs can finish a log. @returns false if nothing was done */
  finish(snapshot: SnapshotDescriptor, record: LogRecord): Promise<boolean>;
  /** Deletes the data of the logs that had this name before. @returns whether there was any */
  deleteReplaced(): Promise<boolean>;
  /** Deletes the log that was found last, and the replaced ones. @returns false if the name belongs to another log by now */
  deleteAll(): Promise<boolean>;
}

/** The store gave no response, or none that can be used now. */
export class StoreUnreachableError extends Error {
  override readonly name = 'StoreUnreachableError';
}

/** The store responds, but lacks the log that belongs to this node's state. */
export class LogAbsentError extends StoreUnreachableError {
  /** What an administrator can do. */
  readonly help: string;

  constructor(message: string, help: string) {
    super(message);
    this.help = help;
  }
}

/** The primary responds, but its commits wait for a synchronous standby. */
export class StandbyMissingError extends StoreUnreachableError {}
