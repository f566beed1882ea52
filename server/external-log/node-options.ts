import type { CheckpointLimits } from '../node/snapshots/checkpoints.ts';
import type { OpenedState } from '../node/snapshots/state-storage.ts';
import type { Compression, SnapshotLimits } from './snapshots.ts';
import type { ExternalLog } from './types.ts';
import type { NodeOptions } from '../node/threads/node-options.ts';

/** Receives the events of a node. */
export interface LogNodeObserver {
  /** Something in `view` may have changed. */
  published(group: string): void;
  reopened(group: string, state: OpenedState): void;
  membersChanged(): void;
  /** The process must end, because its memory cannot be trusted. */
  fatal(reason: string, error: Error): void;
  /** The process must restart on the same data directory. Everything that it has cached of the state is invalid. */
  beginAnew(reason: string): void;
}

/** Whether the state on this disk has ever been up to date with the log. Until then, missing data proves nothing. */
export interface Completeness {
  readonly reached: boolean;
  /** Stores the mark durably before it returns. */
  mark(reached: boolean): void;
}

/** Whether this node has learned that its log was replaced. */
export interface ReplacedMark {
  /** `historyId` of that log; null if there is none. The mark does not concern a state of another log. */
  readonly history: string | null;
  /** Stores the mark durably before it returns. */
  save(history: string): void;
}

export interface LogNodeOptions extends NodeOptions {
  readonly tickIntervalMs: number;
  /** Time without a response from the store after which this node's data may be old. */
  readonly staleAfterMs: number;
  readonly store: ExternalLog;
  readonly completeness: Completeness;
  readonly replacedMark: ReplacedMark;
  /** Compresses snapshots. */
  readonly compression: Compression;
  readonly snapshots?: SnapshotLimits | undefined;
  readonly observer: LogNodeObserver;
  readonly checkpoints?: CheckpointLimits | undefined;
}
