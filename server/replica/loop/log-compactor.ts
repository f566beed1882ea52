import type { MonotonicMs } from '../../clock/clock.ts';
import type { LogStore } from '../../log/types.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import type { PeerId, Status } from '../../raft/types.ts';
import type { StateMachine } from '../../state/types.ts';

export interface LogTailLimits {
  /** Number of entries before the checkpoint that are kept for slow followers. */
  readonly tailEntries: number;
  /** Number of further entries that are kept for a follower which is in contact and behind, or is being sent a snapshot. */
  readonly followerEntriesMax: number;
}

export const LOG_TAIL_LIMITS: LogTailLimits = { tailEntries: 50_000, followerEntriesMax: 200_000 };

/** Entries can be large, so both limits also hold in bytes: this much for each entry that they allow, and at least the minimum. */
const BYTES = { perEntry: 1024, min: 64 * 1024 * 1024 };

const bytesFor = (entries: number): number => Math.max(BYTES.min, entries * BYTES.perEntry);

/** Tail while the disk is short. It saves a follower that restarts from a snapshot, for which there may be no room. */
const SHORT_TAIL_BYTES = 4 * 1024 * 1024;

interface Follower {
  lastSeenMs: number;
  /** Entries that were written while its snapshot was sent; 0 once it has caught up. */
  backlog: number;
}

/** The part of a replica that the compactor needs. */
export interface CompactedReplica {
  readonly group: string;
  readonly machine: Pick<StateMachine, 'applied' | 'confState'>;
  /** Progress of the followers. It is read at every tick, and a `Status` takes longer to make. */
  readonly raft: Pick<RawNode, 'progress'>;
  status(): Pick<Status, 'progress' | 'lastIndex'>;
}

/**
 * Compacts the log of a group after a completed checkpoint of its state. It keeps a tail, so that slow followers need no snapshot (rule
 * R13).
 */
export class LogCompactor {
  readonly #log: LogStore;
  readonly #limits: LogTailLimits;
  readonly #contactMs: number;
  /**
   * Time at which each follower was last heard from, by group, for the groups that this node leads. The core forgets active members at
   * every election timeout. A compaction at that moment would keep nothing for a follower that is receiving a snapshot.
   */
  readonly #followers = new Map<string, Map<PeerId, Follower>>();

  /** @param contactMs time for which a follower counts as in contact after it was heard from: several election timeouts */
  constructor(log: LogStore, limits: LogTailLimits, contactMs: number) {
    this.#log = log;
    this.#limits = limits;
    this.#contactMs = contactMs;
  }

  /** Forgets a closed group. */
  forget(group: string): void {
    this.#followers.delete(group);
  }

  /** Records which followers are active. Called once per tick and group. */
  trackFollowers({ group, raft: { progress } }: CompactedReplica, nowMs: MonotonicMs): void {
    if (progress === null) return void this.#followers.delete(group);
    const known = this.#followers.get(group);
    const followers = known ?? new Map<PeerId, Follower>();
    this.#followers.set(group, followers);
    for (const id of followers.keys()) if (!progress.has(id)) followers.delete(id);
    for (const [id, { recentActive, state, pendingSnapshot }] of progress) {
      const follower = followers.get(id) ?? { lastSeenMs: -Infinity, backlog: 0 };
      followers.set(id, follower);
      // A new leader has not heard from anybody yet, so all followers count as in contact.
      if (recentActive || known === undefined) follower.lastSeenMs = nowMs;
      if (state === 'snapshot') follower.backlog = this.#log.group(group).lastIndex() - pendingSnapshot;
    }
  }

  /**
   * @param durableIndex applied index of the checkpoint that has just been completed
   * @param cause why less than usual is kept
   */
  compact(replica: CompactedReplica, durableIndex: number, nowMs: MonotonicMs, cause?: 'disk-short' | 'scrub'): void {
    const log = this.#log.group(replica.group);
    const { tailEntries, followerEntriesMax } = this.#limits;
    const tailBytes = cause === 'disk-short' ? SHORT_TAIL_BYTES : bytesFor(tailEntries);
    const tail = cause === 'scrub' ? durableIndex : Math.max(durableIndex - tailEntries, log.tailStart(durableIndex, tailBytes));
    let keepFrom = tail;
    const { progress, lastIndex } = replica.status();
    for (const [id, { state, match, pendingSnapshot }] of progress ?? []) {
      const follower = this.#followers.get(replica.group)?.get(id) ?? { lastSeenMs: -Infinity, backlog: 0 };
      // The log after a snapshot in flight is kept. Otherwise the follower would need another snapshot as soon as this one arrives. The
      // receiver may be too busy to be heard from; if it no longer takes the snapshot, the sender notices.
      if (state !== 'snapshot' && nowMs - follower.lastSeenMs > this.#contactMs) continue;
      if (state !== 'snapshot' && match >= tail) {
        follower.backlog = 0;
        continue;
      }
      // Its backlog may exceed the bound in bytes, and grows while the snapshot is installed. Compacting it would cause snapshots without
      // end.
      const byteLimitIndex = log.tailStart(lastIndex, bytesFor(followerEntriesMax));
      const neededIndex =
        state === 'snapshot' ? pendingSnapshot : Math.max(match, Math.min(byteLimitIndex, lastIndex - 2 * follower.backlog));
      // On a short disk that backlog would keep the leader from accepting writes, for as long as the follower takes.
      keepFrom = Math.min(keepFrom, Math.max(neededIndex, lastIndex - followerEntriesMax, cause === 'disk-short' ? byteLimitIndex : 0));
    }
    // An installed snapshot may be in force while its mark in the log is not durable yet. Until then the log does not belong to this state.
    const { index, term: appliedTerm } = replica.machine.applied();
    if (log.term(index) !== appliedTerm) return;
    if (keepFrom <= log.base().index) return;
    this.#log.compact(replica.group, keepFrom, replica.machine.confState());
  }
}
