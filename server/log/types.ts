import type { ConfState, Entry, HardState, SnapshotMetadata } from '../raft/types.ts';

/** Everything that one turn of the loop makes durable for one group. The order is snapshot, hard state, entries. */
export interface GroupWrite {
  readonly group: string;
  /** Term, vote and commit index as of this write. */
  readonly hardState?: HardState | undefined;
  /** New entries, contiguous and ascending. If the first index is stored already, the stored suffix from there on is replaced. */
  readonly entries?: readonly Entry[] | undefined;
  /** A snapshot that the state machine has taken over: the whole stored log is dropped, and continues after `index`. */
  readonly snapshot?: SnapshotMetadata | undefined;
}

/** The stored log of one group after the last `append`, durable or not. The Raft core reads from it. */
export interface GroupLog {
  readonly group: string;
  hardState(): HardState;
  /** Index and term just before the first stored entry, from the last snapshot or compaction; 0/0 for a fresh log. */
  base(): SnapshotMetadata;
  /** Index of the first stored entry: `base().index + 1`. */
  firstIndex(): number;
  /** Index of the last stored entry; `base().index` if there is none. */
  lastIndex(): number;
  /** Term of the entry at `index`; `'compacted'` below the base, `'unavailable'` above the last index. */
  term(index: number): number | 'compacted' | 'unavailable';
  /**
   * Entries of `[lo, hi)`: at least one, then as many as fit in `bytesMax` of data. Each record that is read from disk is verified by its
   * checksum.
   *
   * @throws LogCorruptionError if what is read is damaged
   */
  entries(lo: number, hi: number, bytesMax: number): readonly Entry[] | 'compacted' | 'unavailable';
  /** The lowest index, from the base on, after which the stored entries up to `last` have at most `bytesMax`. */
  tailStart(last: number, bytesMax: number): number;
  /** Drops entries up to `index` from memory, because nobody is expected to want them. They can still be read from disk. */
  release(index: number): void;
}

export interface AppendOptions {
  /**
   * `false` allows the store to skip the sync if the batch changes nothing but commit indexes. Batches with entries, a snapshot, a new term
   * or a vote are synced anyway. Default `true`.
   */
  readonly sync?: boolean | undefined;
  /** Syncs in any case, and then removes all old segments that are no longer needed, instead of one. */
  readonly trim?: boolean | undefined;
}

/**
 * The log of all groups of a node. It has one writer, and one `append` at a time. It exists in segment files and in memory, and one suite
 * tests both.
 */
export interface LogStore {
  /** Names of the groups that have any record. */
  groups(): readonly string[];
  /** The log of a group; empty if nothing has been written for it yet. */
  group(id: string): GroupLog;
  /**
   * Writes one batch for all groups and makes it durable with one `fdatasync`. If a group occurs several times, each of its writes follows
   * the one before. Readers see the batch at once. `done` is called when it is durable, never during `append`.
   *
   * If a write or sync fails, `failed` is called with a `LogWriteError`. The store then accepts nothing more, and the owner must stop the
   * process (D5, D6). A `LogCorruptionError` means that damage was found while live entries were moved out of an old segment.
   *
   * @throws InvariantError for gaps, entries at or below the base, or a second append while one is under way; nothing has changed then
   */
  append(writes: readonly GroupWrite[], done: () => void, failed: (error: Error) => void, options?: AppendOptions): void;
  /**
   * Forgets entries of the group up to and including `to`. The caller guarantees that the state machine is durable beyond that. `confState`
   * is the state machine's own configuration, as of `to` or later. Disk space is freed later, segment by segment.
   */
  compact(group: string, to: number, confState: ConfState): void;
  /**
   * Begins to delete every file that holds an entry which is compacted or replaced by now. The work is done by the following appends, which
   * may be empty, until `isScrubbing` is false.
   */
  scrub(): void;
  readonly isScrubbing: boolean;
  /** Bytes on disk, for the status and the disk budget. */
  sizeBytes(): number;
  close(): void;
}

/** Damage other than a torn tail. The node quarantines its replicas. */
export class LogCorruptionError extends Error {
  override readonly name = 'LogCorruptionError';
}

/** The log was written by a newer version of Confman. It is not damaged, but this version must not touch it. */
export class LogVersionError extends Error {
  override readonly name = 'LogVersionError';
}

/** A write or sync failed, so the state of the disk is unknown. The process has to stop; nothing is retried. */
export class LogWriteError extends Error {
  override readonly name = 'LogWriteError';

  constructor(cause: unknown) {
    super(`the log cannot be written: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}
