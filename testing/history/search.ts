/**
 * Searches for an order that explains the operations on one key. It enumerates the orders as Wing and Gong do, and uses Lowe's memory of
 * configurations that led nowhere. A configuration consists of the operations that have taken effect, and the state.
 *
 * Operations without a response may each take effect at any later time, or never, so the number of orders explodes. Three rules reduce it.
 * They only leave out orders for which there is another one that is as good (README, "Why nothing is missed"):
 *
 * 1. If an observation is possible now and tells nothing new, it takes effect now, and nothing else is tried.
 * 2. An operation without a response takes effect only if the next operation would otherwise be impossible, or lead to another state.
 * 3. Of several equal requests without a response, the one that was called first takes effect first.
 */
import { must } from '../../lib/kernel/assert.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import type { Model, Operation, SearchLimits } from './operation.ts';
import { BitSet, TextTable } from './visited.ts';

/** Result of the search for one key. */
export type SearchOutcome<Input, Output> =
  | { readonly kind: 'order'; readonly order: readonly Operation<Input, Output>[]; readonly state: string }
  | { readonly kind: 'none' }
  | { readonly kind: 'undecided'; readonly bound: keyof SearchLimits };

interface Move {
  /** Position in `#completed`, or in `#open` if `isOpen` is true. */
  readonly at: number;
  readonly isOpen: boolean;
  /** Number of the state after this move. */
  readonly state: number;
}

interface Frame {
  /** Move that led to this frame; null for the first one. */
  readonly move: Move | null;
  readonly state: number;
  readonly moves: readonly Move[];
  next: number;
}

class OutOfBounds extends Error {
  readonly bound: keyof SearchLimits;
  constructor(bound: keyof SearchLimits) {
    super(`the search reached ${bound}`);
    this.bound = bound;
  }
}

/** Searches for an order of the operations on one key that explains every response. */
export function searchOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  limits: SearchLimits,
): SearchOutcome<Input, Output> {
  try {
    return new Search(model, operations, limits).run();
  } catch (error) {
    if (error instanceof OutOfBounds) return { kind: 'undecided', bound: error.bound };
    throw error;
  }
}

class Search<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #limits: SearchLimits;
  /** Completed operations, in the order of their calls. `#open` has the others, in the same order. */
  readonly #completed: readonly Operation<Input, Output>[];
  readonly #open: readonly Operation<Input, Output>[];
  /** Indexes into `#open`, in one list for each distinct request. */
  readonly #alike: readonly (readonly number[])[];
  /**
   * Those lists of `#alike` whose requests may be needed directly after another operation without a response. Requests that overwrite
   * everything are not, because they would undo its effect.
   */
  readonly #alikeAndDependent: readonly (readonly number[])[];
  readonly #completedPlaced: BitSet;
  readonly #openPlaced: BitSet;
  #completedLeft: number;
  readonly #states: State[] = [];
  readonly #stateNumbers = new TextTable();
  readonly #visited = new TextTable();
  #steps = 0;

  constructor(model: Model<State, Input, Output>, operations: readonly Operation<Input, Output>[], limits: SearchLimits) {
    this.#model = model;
    this.#limits = limits;
    const byCall = operations.toSorted((a, b) => a.call - b.call);
    this.#completed = byCall.filter((operation) => operation.return !== null);
    this.#open = byCall.filter((operation) => operation.return === null);
    const alike = groupBy(this.#open.keys(), (at) => JSON.stringify(this.#open[at]?.input));
    this.#alike = [...alike.values()];
    this.#alikeAndDependent = this.#alike.filter(([at]) => !model.overwrites(this.#operation(at ?? 0, true).input));
    this.#completedPlaced = new BitSet(this.#completed.length);
    this.#openPlaced = new BitSet(this.#open.length);
    this.#completedLeft = this.#completed.length;
  }

  run(): SearchOutcome<Input, Output> {
    const start = this.#numberOf(this.#model.initial);
    const frames: Frame[] = [{ move: null, state: start, moves: this.#movesFrom(start, null), next: 0 }];
    for (;;) {
      const top = frames.at(-1);
      if (top === undefined) return { kind: 'none' };
      if (this.#completedLeft === 0) return { kind: 'order', order: this.#orderOf(frames), state: this.#stateText(top.state) };
      const move = top.moves[top.next++];
      if (move === undefined) {
        if (top.move !== null) this.#undo(top.move);
        frames.pop();
      } else {
        const frame = this.#follow(move, top.state);
        if (frame !== null) frames.push(frame);
      }
    }
  }

  /** Makes a move and returns the frame after it. If that is a dead end or was visited before, returns null and changes nothing. */
  #follow(move: Move, before: number): Frame | null {
    this.#do(move);
    const without = move.isOpen ? before : null;
    const configuration = `${move.state}.${without ?? ''}.${this.#completedPlaced.key()}.${this.#openPlaced.key()}`;
    if (!this.#visited.has(configuration)) {
      const moves = this.#movesFrom(move.state, without);
      // A dead end is not stored, because looking at its moves again is cheap.
      if (moves.length > 0) this.#visited.numberOf(configuration);
      if (this.#visited.bytes + this.#stateNumbers.bytes > this.#limits.memoryBytesMax) throw new OutOfBounds('memoryBytesMax');
      if (moves.length > 0 || this.#completedLeft === 0) return { move, state: move.state, moves, next: 0 };
    }
    this.#undo(move);
    return null;
  }

  /**
   * Returns the moves that are possible next: first completed operations, the most urgent one first, and then those without a response.
   *
   * @param without the state before the last operation if that had no response, for the comparison in rule 2; otherwise null
   */
  #movesFrom(state: number, without: number | null): readonly Move[] {
    // An operation cannot take effect after a response that came before its call.
    let firstReturn = Infinity;
    const moves: Move[] = [];
    for (let at = this.#completedPlaced.lowestAbsent; at < this.#completed.length; at++) {
      const operation = this.#operation(at, false);
      if (operation.call > firstReturn) break;
      if (this.#completedPlaced.has(at)) continue;
      firstReturn = Math.min(firstReturn, operation.return ?? Infinity);
      const next = this.#step(state, operation);
      // Rule 1: an observation that tells nothing new takes effect now.
      if (next === state && this.#observes(operation)) return this.#needed([{ at, isOpen: false, state }], without);
      if (next !== null) moves.push({ at, isOpen: false, state: next });
    }
    moves.sort((a, b) => this.#returnOf(a) - this.#returnOf(b));
    const groups = without === null ? this.#alike : this.#alikeAndDependent;
    for (const group of groups) {
      // Rule 3: of equal requests, the one that was called first takes effect first.
      const at = group.find((candidate) => !this.#openPlaced.has(candidate));
      if (at === undefined || this.#operation(at, true).call > firstReturn) continue;
      const next = this.#step(state, this.#operation(at, true));
      if (next !== null && next !== state) moves.push({ at, isOpen: true, state: next });
    }
    return this.#needed(moves, without);
  }

  /** Rule 2: leaves out moves that would be possible, with the same result, without the last operation. */
  #needed(moves: readonly Move[], without: number | null): readonly Move[] {
    if (without === null) return moves;
    return moves.filter((move) => this.#step(without, this.#operation(move.at, move.isOpen)) !== move.state);
  }

  #step(state: number, operation: Operation<Input, Output>): number | null {
    if (++this.#steps > this.#limits.stepsMax) throw new OutOfBounds('stepsMax');
    const next = this.#model.step(this.#state(state), operation.input, operation.output);
    return next === undefined ? null : this.#numberOf(next);
  }

  #observes({ input, output }: Operation<Input, Output>): boolean {
    return output !== null && this.#model.observes(input, output);
  }

  #numberOf(state: State): number {
    const number = this.#stateNumbers.numberOf(this.#model.fingerprint(state));
    if (number === this.#states.length) this.#states.push(state);
    return number;
  }

  #state(number: number): State {
    // The cast is needed because a state may be null itself. Every number that is used here has a state.
    return this.#states[number] as State;
  }

  #stateText(number: number): string {
    return this.#model.fingerprint(this.#state(number));
  }

  #do(move: Move): void {
    (move.isOpen ? this.#openPlaced : this.#completedPlaced).add(move.at);
    if (!move.isOpen) this.#completedLeft--;
  }

  #undo(move: Move): void {
    (move.isOpen ? this.#openPlaced : this.#completedPlaced).delete(move.at);
    if (!move.isOpen) this.#completedLeft++;
  }

  #operation(at: number, isOpen: boolean): Operation<Input, Output> {
    return must((isOpen ? this.#open : this.#completed)[at], `there is no operation ${at}`);
  }

  #returnOf(move: Move): number {
    return this.#operation(move.at, move.isOpen).return ?? Infinity;
  }

  #orderOf(frames: readonly Frame[]): readonly Operation<Input, Output>[] {
    return frames.flatMap(({ move }) => (move === null ? [] : [this.#operation(move.at, move.isOpen)]));
  }
}
