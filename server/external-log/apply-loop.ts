/**
 * Applies entries that were read and confirmed, in order and for a limited time per turn. Each transaction contains the effects and the
 * applied position.
 */
import { assert } from '../../lib/kernel/assert.ts';
import type { MonotonicMs } from '../clock/clock.ts';
import type { ApplyControl, PauseReason } from '../node/node-groups.ts';
import type { Applied, StateMachine } from '../state/types.ts';
import type { LogEntry, FetchedLog } from './fetched-log.ts';

/** Maximum entry data in one transaction. A larger entry gets its own transaction. */
const TRANSACTION_BYTES = 64 * 1024;
/** Time after which a turn begins no further transaction, because the thread has other work. */
const TURN_MS_MAX = 25;

export interface LogApplyLoopOptions {
  readonly machine: StateMachine;
  readonly log: Pick<FetchedLog, 'entries'>;
  /** Returns monotonic time. */
  readonly monotonicMs: () => MonotonicMs;
  readonly applied: (result: Applied) => void;
}

export class LogApplyLoop implements ApplyControl {
  readonly #options: LogApplyLoopOptions;
  readonly #pauseReasons = new Set<PauseReason>();
  /** Called when the next empty entry has been applied; null if nobody waits for one. */
  #onMarker: (() => void) | null = null;
  /** Whether applying is paused after an empty entry, until `resume`. */
  #pausedAtMarker = false;
  #appliedCount = 0;

  constructor(options: LogApplyLoopOptions) {
    this.#options = options;
  }

  /** Number of entries applied since the start. */
  get count(): number {
    return this.#appliedCount;
  }

  setPaused(reason: PauseReason, paused: boolean): void {
    if (paused) this.#pauseReasons.add(reason);
    else this.#pauseReasons.delete(reason);
  }

  atMarker(onMarker: (() => void) | null): void {
    this.#onMarker = onMarker;
  }

  resume(): void {
    this.#pausedAtMarker = false;
  }

  /** Whether `run` would apply something. */
  isDue(confirmedTo: number): boolean {
    return this.#pauseReasons.size === 0 && !this.#pausedAtMarker && this.#options.machine.applied().index < confirmedTo;
  }

  /** Applies what is due. @param confirmedTo index of the last entry that the store has confirmed */
  run(confirmedTo: number): void {
    const { machine, log, monotonicMs } = this.#options;
    const untilMs = monotonicMs() + TURN_MS_MAX;
    while (this.isDue(confirmedTo) && monotonicMs() < untilMs) {
      const from = machine.applied().index + 1;
      const entries = log.entries(from, confirmedTo, TRANSACTION_BYTES);
      assert(entries[0]?.index === from, () => `entry ${from} was confirmed, and is not at hand`);
      this.#apply(entries);
    }
  }

  #apply(entries: readonly LogEntry[]): void {
    const onMarker = this.#onMarker;
    const markerIndex = onMarker === null ? -1 : entries.findIndex(({ data }) => data.byteLength === 0);
    const batch = markerIndex === -1 ? entries : entries.slice(0, markerIndex + 1);
    const results = this.#options.machine.apply(batch.map((entry) => ({ entry })));
    this.#appliedCount += batch.length;
    for (const result of results) this.#options.applied(result);
    if (markerIndex === -1 || onMarker === null) return;
    this.#onMarker = null;
    this.#pausedAtMarker = true;
    onMarker();
  }
}
