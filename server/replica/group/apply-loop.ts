/**
 * Applies the committed entries of one group in their order. Each turn applies a bounded number, and each transaction contains the effects
 * together with the applied index. Only the commit index is kept in memory. Entries are read back from the log, so a replica that is far
 * behind needs no memory for them.
 */
import { assert } from '../../../lib/kernel/assert.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { GroupLog } from '../../log/types.ts';
import { decodeConfChange } from '../../raft/confchange-codec.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import type { Entry } from '../../raft/types.ts';
import type { Applied, ApplyInput, StateMachine } from '../../state/types.ts';
import type { ApplyControl, PauseReason } from '../../node/node-groups.ts';
import { decodeConfContext, membersAfter } from './conf-context.ts';

export interface ApplyLoopOptions {
  readonly group: string;
  readonly log: GroupLog;
  readonly core: RawNode;
  readonly machine: () => StateMachine;
  /** Returns the monotonic time. */
  readonly monotonicMs: () => MonotonicMs;
  readonly applied: (result: Applied) => void;
  readonly confChanged: (input: ApplyInput) => void;
}

/** Maximum number of entries that one turn applies, over all groups. */
const ENTRIES_MAX = 512;
/** Minimum number of entries that a group may apply per turn. A smaller transaction is not worth its cost. */
const ENTRIES_MIN = 16;
const BYTES_MAX = 4 * 1024 * 1024;
/** Maximum bytes of entries in one transaction. A larger entry gets its own transaction. */
const TRANSACTION_BYTES = 64 * 1024;
/**
 * Time after which a turn begins no further transaction. A follower with a backlog must keep answering its leader: if two followers fail to
 * do so for an election timeout, the leader steps down.
 */
const TURN_MS_MAX = 25;

export class ApplyLoop implements ApplyControl {
  readonly #options: ApplyLoopOptions;
  /** Index up to which entries are committed and durable on this node, and may be applied. */
  #committedTo: number;
  readonly #pauseReasons = new Set<PauseReason>();
  /** Called when the next empty entry has been applied; null if nobody waits for one. */
  #onMarker: (() => void) | null = null;
  /** Whether applying pauses after an empty entry, until `resume`. */
  #pausedAtMarker = false;
  #appliedCount = 0;

  constructor(options: ApplyLoopOptions) {
    this.#options = options;
    this.#committedTo = options.machine().applied().index;
  }

  /** Number of entries applied since the start. */
  get count(): number {
    return this.#appliedCount;
  }

  setPaused(reason: PauseReason, paused: boolean): void {
    if (paused) this.#pauseReasons.add(reason);
    else this.#pauseReasons.delete(reason);
  }

  atMarker(onReached: (() => void) | null): void {
    this.#onMarker = onReached;
  }

  resume(): void {
    this.#pausedAtMarker = false;
  }

  markCommitted(index: number): void {
    this.#committedTo = Math.max(this.#committedTo, index);
  }

  /** Whether `run` would apply anything. */
  get due(): boolean {
    return this.#pauseReasons.size === 0 && !this.#pausedAtMarker && this.#options.machine().applied().index < this.#committedTo;
  }

  /**
   * Applies entries for one turn: at least one transaction, then more while there is time. The time per entry is not known beforehand,
   * because a batch of many small values is a few kilobytes and hundreds of rows.
   *
   * @param share this group's part of the turn, in (0, 1]
   */
  run(share: number): void {
    this.#release();
    const { group, log, machine, monotonicMs } = this.#options;
    const untilMs = monotonicMs() + TURN_MS_MAX * share;
    let entriesLeft = Math.max(ENTRIES_MIN, Math.ceil(ENTRIES_MAX * share));
    let bytesLeft = Math.ceil(BYTES_MAX * share);
    while (this.due && entriesLeft > 0 && bytesLeft > 0) {
      const from = machine().applied().index + 1;
      const entries = log.entries(from, Math.min(this.#committedTo + 1, from + entriesLeft), Math.min(TRANSACTION_BYTES, bytesLeft));
      if (typeof entries === 'string') return assert(false, `group ${group}: committed entries from ${from} are ${entries}`);
      this.#apply(entries);
      entriesLeft -= entries.length;
      for (const { data } of entries) bytesLeft -= data.byteLength;
      if (monotonicMs() >= untilMs) return;
    }
  }

  /**
   * Drops cached entries that are applied here and stored by every active member. If they were kept longer, they would just reach the old
   * generation of the heap, whose collections stop this thread.
   */
  #release(): void {
    const { log, core, machine } = this.#options;
    let index = machine().applied().index;
    for (const { match, recentActive } of core.progress?.values() ?? []) if (recentActive) index = Math.min(index, match);
    log.release(index);
  }

  /**
   * Applies entries in batches. A configuration change gets its own transaction, because the core must know it before it returns the
   * entries after it.
   */
  #apply(entries: readonly Entry[]): void {
    let batch: ApplyInput[] = [];
    for (const entry of entries) {
      if (entry.type !== 'conf-change') {
        batch.push({ entry });
        if (this.#onMarker === null || entry.data.byteLength > 0) continue;
        this.#applyBatch(batch);
        // The remaining entries are read again when applying continues.
        return this.#stopAtMarker(this.#onMarker);
      }
      this.#applyBatch(batch);
      batch = [];
      const input = this.#confChangeInput(entry);
      this.#applyBatch([input]);
      this.#options.confChanged(input);
    }
    this.#applyBatch(batch);
  }

  #stopAtMarker(onReached: () => void): void {
    this.#onMarker = null;
    this.#pausedAtMarker = true;
    onReached();
  }

  #confChangeInput(entry: Entry): ApplyInput {
    const { core, machine } = this.#options;
    const change = decodeConfChange(entry.data);
    const confState = core.applyConfChange(change);
    const { members, by, stamp } = decodeConfContext(change.context);
    return { entry, confState, members: membersAfter(machine().members(), members, confState), by, stamp };
  }

  #applyBatch(batch: readonly ApplyInput[]): void {
    const last = batch.at(-1);
    if (last === undefined) return;
    const results = this.#options.machine().apply(batch);
    this.#options.core.appliedTo(last.entry.index);
    this.#appliedCount += batch.length;
    for (const result of results) this.#options.applied(result);
  }
}
