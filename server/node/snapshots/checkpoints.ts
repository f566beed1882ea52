/**
 * Decides when a state database gets a checkpoint. That makes it durable, so that the log before it can be compacted.
 *
 * A checkpoint of many pages would stop the loop of every member at about the same time. Another thread therefore copies the pages first
 * (docs/internals/adr/0027): most of them while the state goes on changing, then the rest while committed entries wait, if it is much. Only
 * the writer's own checkpoint says what is durable; it has little or nothing left to copy.
 *
 * Before it copies anything, a checkpoint syncs the write-ahead log. Until that is done, a sync of the node's own log takes as long, and
 * all writes wait for it. So the write-ahead log is synced in small pieces while it grows.
 */
import type { MonotonicMs } from '../../clock/clock.ts';
import { StateWriteError } from '../../state/errors.ts';
import type { StateMachine } from '../../state/types.ts';
import type { ApplyControl } from '../node-groups.ts';
import type { BackgroundCheckpoint } from './background-checkpoint.ts';
import type { Logger } from '../runtime.ts';
import { syncWal } from './sync-wal.ts';

export interface CheckpointLimits {
  /** Size of the write-ahead log of a state database at which a checkpoint is due. */
  readonly walBytes: number;
  /** Size of the write-ahead log above which another thread copies the pages first. */
  readonly aheadBytes: number;
  /** Size of what the other thread has left at which committed entries wait until it has copied that too. */
  readonly restBytes: number;
  /** Longest time between two checkpoints of a state that changes. */
  readonly intervalMs: number;
}

export const CHECKPOINT_LIMITS: CheckpointLimits = {
  // Overwrites change the same pages again, which a checkpoint copies once. Larger syncs would delay those of the log.
  walBytes: 16 * 1024 * 1024,
  // Copying less than this takes less time than asking another thread.
  aheadBytes: 2 * 1024 * 1024,
  // Copying and syncing this much takes a millisecond or two.
  restBytes: 512 * 1024,
  intervalMs: 30_000,
};

/** The part of a replica that checkpoints need. It must not be a copy: its fields are read again after a background checkpoint. */
export interface CheckpointSubject {
  readonly group: string;
  readonly serving: boolean;
  readonly machine: Pick<StateMachine, 'path' | 'applied' | 'walBytes' | 'checkpoint'>;
  readonly applying: Pick<ApplyControl, 'setPaused'>;
}

/**
 * Longest time that committed entries wait for the copying thread. After that they are applied beside it, which is safe, but the copy may
 * never catch up.
 */
const PAUSE_MS_MAX = 1000;

/**
 * Number of times in a row that a checkpoint is put off because more than `walBytes` were written while another thread copied. After that
 * this thread copies them itself, however long it takes, so that the write-ahead log cannot grow without end.
 */
const POSTPONE_MAX = 20;

/** Number of bytes by which the write-ahead log grows between two syncs. Syncing them takes a millisecond or two. */
const SYNC_BYTES = 512 * 1024;

/** Pause before the next attempt at a checkpoint that a long read has kept from completing. */
const RETRY_MS = 1000;

/**
 * Interval between two checkpoints while the disk is short. An idle state gets them too: a long read or a follower may have kept its logs
 * from shrinking.
 */
const LOW_DISK_INTERVAL_MS = 1000;

/** Multiple of `walBytes` at which a write-ahead log stops growing while the disk is short. */
const LOW_DISK_WAL_FACTOR = 4;

export interface CheckpointerOptions {
  readonly limits?: CheckpointLimits | undefined;
  /** Copies pages on another thread. Without it the consensus thread copies all of them. */
  readonly backgroundCheckpoint?: BackgroundCheckpoint | undefined;
  /** Syncs the write-ahead log of the state at a path. */
  readonly syncWal?: ((path: string) => Promise<void>) | undefined;
  /** Whether so little of the disk is free that checkpoints are frequent, and truncate the write-ahead log. */
  readonly isDiskShort?: (() => boolean) | undefined;
  readonly logger: Logger;
  /** Called when the state of a group is durable up to `index`. */
  readonly completed: (group: string, index: number, nowMs: MonotonicMs) => void;
  /** Runs work on a group outside a turn, with the host's handling of errors, and then schedules a turn. */
  readonly resume: (group: string, run: () => void) => void;
}

/** A running copy of a group's pages by another thread. */
interface BackgroundCopy {
  /** Time at which committed entries began to wait for the copy; null if they do not. */
  pausedSinceMs: number | null;
  isPaused: boolean;
}

interface CheckpointProgress {
  readonly atMs: number;
  readonly index: number;
  /** Applied index at which the write-ahead log was last found to be small. It only grows when entries are applied. */
  checkedIndex: number;
  /** Time at which a long read last kept a checkpoint from completing; null if no checkpoint is outstanding. */
  overdueSinceMs: number | null;
  /** Number of times in a row that the checkpoint was put off. */
  postponed: number;
  /** Size of the write-ahead log at its last sync. */
  syncedBytes: number;
  isSyncing: boolean;
}

const INITIAL_PROGRESS: Omit<CheckpointProgress, 'atMs'> = {
  index: -1,
  checkedIndex: -1,
  overdueSinceMs: null,
  postponed: 0,
  syncedBytes: 0,
  isSyncing: false,
};

export class Checkpointer {
  readonly #options: CheckpointerOptions;
  readonly #limits: CheckpointLimits;
  readonly #copies = new Map<string, BackgroundCopy>();
  readonly #progress = new Map<string, CheckpointProgress>();
  /** Groups whose committed entries wait for disk space. */
  readonly #diskPausedGroups = new Set<string>();
  #completedCount = 0;

  constructor(options: CheckpointerOptions) {
    this.#options = options;
    this.#limits = options.limits ?? CHECKPOINT_LIMITS;
  }

  get completed(): number {
    return this.#completedCount;
  }

  /** Forgets a closed group. */
  forget(group: string): void {
    this.#progress.delete(group);
    this.#diskPausedGroups.delete(group);
  }

  /** Called once per tick and group. */
  run(replica: CheckpointSubject, nowMs: MonotonicMs): void {
    if (!replica.serving) return;
    this.#limitWal(replica);
    const runningCopy = this.#copies.get(replica.group);
    if (runningCopy !== undefined) return this.#limitPause(replica, runningCopy, nowMs);
    const last = this.#progress.get(replica.group) ?? { ...INITIAL_PROGRESS, atMs: nowMs };
    if (!this.#progress.has(replica.group)) this.#progress.set(replica.group, last);
    const applied = replica.machine.applied().index;
    if (last.overdueSinceMs !== null && nowMs - last.overdueSinceMs < RETRY_MS) return;
    const isUrgent = nowMs - last.atMs >= LOW_DISK_INTERVAL_MS && this.#options.isDiskShort?.() === true;
    const isDue = isUrgent || last.overdueSinceMs !== null || (nowMs - last.atMs >= this.#limits.intervalMs && applied > last.index);
    if (!isDue && applied === last.checkedIndex) return;
    const bytes = replica.machine.walBytes();
    if (!isDue && bytes < this.#limits.walBytes) {
      last.checkedIndex = applied;
      if (!last.isSyncing && bytes - last.syncedBytes >= SYNC_BYTES) void this.#syncWal(replica, last, bytes);
      return;
    }
    const { backgroundCheckpoint } = this.#options;
    if (backgroundCheckpoint === undefined || bytes < this.#limits.aheadBytes) this.#complete(replica, nowMs);
    else void this.#backgroundCheckpoint(replica, backgroundCheckpoint, nowMs);
  }

  /**
   * No checkpoint completes during a long read, and a follower cannot refuse writes, so its write-ahead log would fill the disk. Committed
   * entries wait in the log instead, where they take far less space.
   */
  #limitWal({ group, machine, applying }: CheckpointSubject): void {
    if (this.#options.isDiskShort?.() === true && machine.walBytes() >= LOW_DISK_WAL_FACTOR * this.#limits.walBytes) {
      this.#diskPausedGroups.add(group);
      applying.setPaused('disk', true);
    } else if (this.#diskPausedGroups.delete(group)) this.#options.resume(group, () => applying.setPaused('disk', false));
  }

  async #syncWal({ group, machine: { path } }: CheckpointSubject, last: CheckpointProgress, bytes: number): Promise<void> {
    if (path === null) return;
    last.isSyncing = true;
    last.syncedBytes = bytes;
    try {
      await (this.#options.syncWal ?? syncWal)(path);
    } catch (error) {
      // The disk reports a failed write only once, so a checkpoint might miss it.
      this.#options.resume(group, () => {
        throw new StateWriteError('the write-ahead log of the state could not be synced', { cause: error });
      });
    } finally {
      last.isSyncing = false;
    }
  }

  #limitPause({ applying }: CheckpointSubject, runningCopy: BackgroundCopy, nowMs: MonotonicMs): void {
    if (!runningCopy.isPaused) return;
    runningCopy.pausedSinceMs ??= nowMs;
    if (nowMs - runningCopy.pausedSinceMs >= PAUSE_MS_MAX) applying.setPaused('checkpoint', false);
  }

  async #backgroundCheckpoint(replica: CheckpointSubject, copy: BackgroundCheckpoint, nowMs: MonotonicMs): Promise<void> {
    const { group, machine, applying } = replica;
    const runningCopy: BackgroundCopy = { isPaused: false, pausedSinceMs: null };
    let isCopied = false;
    this.#copies.set(group, runningCopy);
    try {
      await copy(group);
      // The replica has left service, or has installed a snapshot, whose state gets its own checkpoints.
      if (!replica.serving || replica.machine !== machine) return;
      if (machine.walBytes() > this.#limits.restBytes) {
        runningCopy.isPaused = true;
        applying.setPaused('checkpoint', true);
        await copy(group);
      }
      isCopied = true;
    } catch (error) {
      // If the disk has failed, the writer's own checkpoint fails as well, and handles that.
      const reason = error instanceof Error ? error.message : String(error);
      if (replica.serving) this.#options.logger('warn', 'checkpoint-not-copied-ahead', { group, reason });
    } finally {
      this.#copies.delete(group);
      this.#options.resume(group, () => {
        applying.setPaused('checkpoint', false);
        if (!replica.serving || replica.machine !== machine) return;
        if (!isCopied || !this.#postpone(replica, nowMs)) this.#complete(replica, nowMs);
      });
    }
  }

  /**
   * Puts the checkpoint off while so much is left that copying it here would delay the loop.
   *
   * @returns false if the checkpoint has to be made now
   */
  #postpone({ group, machine }: CheckpointSubject, nowMs: MonotonicMs): boolean {
    const last = this.#progress.get(group);
    if (last === undefined || last.postponed >= POSTPONE_MAX || machine.walBytes() < this.#limits.walBytes) return false;
    last.postponed += 1;
    last.overdueSinceMs = nowMs;
    return true;
  }

  #complete(replica: CheckpointSubject, nowMs: MonotonicMs): void {
    const durable = replica.machine.checkpoint(this.#options.isDiskShort?.());
    if (durable === null) {
      const last = this.#progress.get(replica.group);
      if (last !== undefined) last.overdueSinceMs = nowMs;
      return;
    }
    this.#completedCount += 1;
    this.#progress.set(replica.group, { ...INITIAL_PROGRESS, atMs: nowMs, index: durable });
    this.#options.completed(replica.group, durable, nowMs);
  }
}
