/** Calls `apply` with the latest state: one call at a time, when it is the instance's turn, and for a limited time. */
import { ConfmanError, isConfmanError } from '../errors.ts';
import { type Environment, pause } from '../environment.ts';
import type { Snapshot } from './state.ts';

export interface ApplierParts {
  readonly environment: Environment;
  readonly apply: (snapshot: Snapshot, call: { readonly signal: AbortSignal }) => unknown;
  readonly timeoutMs: number;
  readonly closed: AbortSignal;
  /** The state that the program should have. It is the same object until it changes. */
  readonly wanted: () => Snapshot;
  /** Settles when the program may switch; null if it may do so now. */
  readonly turn: (from: Snapshot, to: Snapshot, signal: AbortSignal) => Promise<void> | null;
  readonly onStart: (snapshot: Snapshot) => void;
  readonly onApplied: (snapshot: Snapshot) => void;
  /** @param isCancelled whether the call was told to stop because its state is no longer wanted */
  readonly onThrown: (snapshot: Snapshot, error: unknown, isCancelled: boolean) => void;
  /** The call may still succeed or throw, unless a later one begins first. */
  readonly onOverdue: (snapshot: Snapshot, error: ConfmanError) => void;
}

interface Call {
  readonly snapshot: Snapshot;
  readonly controller: AbortController;
  readonly cancelTimer: () => void;
  isOverdue: boolean;
}

interface Waiting {
  readonly snapshot: Snapshot;
  readonly controller: AbortController;
  isRecent: boolean;
}

/** Time in which a write does not replace a request for a turn. Otherwise frequent writes would end each one before its response. */
const askAgainMs = 1000;

export class Applier {
  readonly #parts: ApplierParts;
  /** The argument of the latest call. */
  #given: Snapshot | null = null;
  /** The latest call, until it settles. */
  #call: Call | null = null;
  #waiting: Waiting | null = null;

  constructor(parts: ApplierParts) {
    this.#parts = parts;
  }

  /** Applies the wanted state as soon as possible. A waiting state asks for its turn again. */
  offer(): void {
    const { environment, closed, wanted, turn } = this.#parts;
    if (closed.aborted || this.#call?.isOverdue === false) return;
    const [given, before, snapshot] = [this.#given, this.#waiting, wanted()];
    const isWrite = snapshot !== given && snapshot !== before?.snapshot && snapshot.rollout?.id === before?.snapshot.rollout?.id;
    if (isWrite && before?.isRecent === true) return;
    this.#stopWaiting();
    if (snapshot === given) return;
    const waiting: Waiting = { snapshot, controller: new AbortController(), isRecent: true };
    const { signal } = waiting.controller;
    const permitted = given === null ? null : turn(given, snapshot, signal);
    if (permitted === null) return void this.#run(snapshot);
    this.#waiting = waiting;
    const proceed = async (): Promise<void> => (signal.aborted ? undefined : this.#run(snapshot));
    // A view that leaves ends its wait without a turn.
    void permitted.then(proceed, async (error: unknown) => (isConfmanError(error, 'aborted') ? undefined : proceed()));
    const askAgain = (): void => {
      waiting.isRecent = false;
      if (wanted() !== snapshot) this.offer();
    };
    pause(environment, askAgainMs, signal).then(askAgain, () => undefined);
  }

  /** Tells a running call to stop if it has a candidate other than the current one. */
  withdraw(current: string | null): void {
    const id = this.#call?.snapshot.rollout?.id;
    if (id !== undefined && id !== current) this.#call?.controller.abort(new ConfmanError('aborted', 'the candidate was withdrawn'));
  }

  close(): void {
    this.#stopWaiting();
    this.#call?.cancelTimer();
    this.#call?.controller.abort(new ConfmanError('aborted', 'the view was closed'));
  }

  #stopWaiting(): void {
    this.#waiting?.controller.abort();
    this.#waiting = null;
  }

  async #run(snapshot: Snapshot): Promise<void> {
    const { environment, apply, timeoutMs, onStart, onApplied, onThrown } = this.#parts;
    const controller = new AbortController();
    const cancelTimer = timeoutMs === Infinity ? () => undefined : environment.after(timeoutMs, () => this.#expire(call));
    const call: Call = { snapshot, controller, cancelTimer, isOverdue: false };
    this.#stopWaiting();
    [this.#given, this.#call] = [snapshot, call];
    onStart(snapshot);
    try {
      await apply(snapshot, { signal: controller.signal });
      if (this.#call === call) onApplied(snapshot);
      else this.#repair();
    } catch (error) {
      if (this.#call === call) onThrown(snapshot, error, controller.signal.aborted && !call.isOverdue);
    } finally {
      cancelTimer();
      if (this.#call === call) {
        this.#call = null;
        this.offer();
      }
    }
  }

  #expire(call: Call): void {
    const error = new ConfmanError('deadline', `apply has not finished within ${this.#parts.timeoutMs} ms`);
    call.isOverdue = true;
    call.controller.abort(error);
    this.#parts.onOverdue(call.snapshot, error);
    this.offer();
  }

  /** An overdue call has finished after a later one, and may have put its older state to use. */
  #repair(): void {
    if (this.#given === null || this.#call !== null || this.#parts.closed.aborted) return;
    void this.#run(this.#given);
  }
}
