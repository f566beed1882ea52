/** Types of the linearizability checker: the requests and responses of clients, and the model of a correct object. */

/**
 * One operation as its client saw it. Times can be any numbers from one clock, such as line numbers or nanoseconds, because only their
 * order counts. A precedes B if A's response came before B's call. If the two times are equal, the operations count as concurrent.
 */
export interface Operation<Input, Output> {
  /** Name of the caller, only for people. The order of its operations follows from their times. */
  readonly process: string;
  readonly call: number;
  /** Time of the response; null if there was none, or one that leaves the outcome open. */
  readonly return: number | null;
  /** The request as plain data. Requests with the same JSON count as equal. */
  readonly input: Input;
  /** The response; null exactly if `return` is null. */
  readonly output: Output | null;
}

/**
 * Model of a sequential object. `step` is pure, and states are never changed in place.
 *
 * Operations on different keys must not affect each other, because each key is checked separately. This is exact, since linearizability is
 * local (Herlihy and Wing 1990, theorem 1).
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  /** State of a key before its first operation. */
  readonly initial: State;
  readonly keyOf: (input: Input) => string;
  /**
   * Returns the state after the operation took effect in `state`.
   *
   * @param output the response; null if it is unknown, so that any response is possible
   * @returns undefined if this response is impossible in `state`. If the response is unknown and the operation would change nothing, the
   * result may be undefined as well, because such an operation need not take effect at all.
   */
  readonly step: (state: State, input: Input, output: Output | null) => State | undefined;
  /**
   * Whether an operation with this response changes nothing in any state, such as a read or a refused write. It may add to what is known
   * about the state. A write of the present value does not count, because in another state it would change something.
   */
  readonly observes: (input: Input, output: Output) => boolean;
  /**
   * Whether this request, without a known response, is possible in every state and replaces the previous content. What follows then does
   * not depend on the state before, except for what was known about it. This is true for an unconditional write, but not for an append.
   */
  readonly overwrites: (input: Input) => boolean;
  /** Returns a text that is the same for two states exactly if they are equal. */
  readonly fingerprint: (state: State) => string;
  /** Describes the request for people, and its response unless that is null. */
  readonly describe: (input: Input, output: Output | null) => string;
}

/** Limits of the search for one key. If it reaches one of them, the verdict is `undecided`. */
export interface SearchLimits {
  /** Maximum number of calls of `Model.step`, which limits the time. */
  readonly stepsMax: number;
  /** Maximum memory for visited configurations and states, by estimate. */
  readonly memoryBytesMax: number;
}

/** Default limits: about ten seconds and a quarter of a gigabyte per key. Recorded histories need a thousandth of that. */
export const DEFAULT_LIMITS: SearchLimits = { stepsMax: 20_000_000, memoryBytesMax: 256 * 1024 * 1024 };

/** Evidence that no order of the operations explains the responses on one key. */
export interface Violation<Input, Output> {
  readonly kind: 'violation';
  readonly key: string;
  /** The first completed operation, by time of response, that no order explains. */
  readonly culprit: Operation<Input, Output>;
  /** An order that explains all responses before the culprit's. It is the longest linearizable prefix. */
  readonly order: readonly Operation<Input, Output>[];
  /** State after this order, as text. */
  readonly state: string;
  /** Operations that ran at the same time as the culprit, including those without a response. */
  readonly concurrent: readonly Operation<Input, Output>[];
}

export type Verdict<Input, Output> =
  | { readonly kind: 'linearizable'; readonly keys: number; readonly operations: number }
  | Violation<Input, Output>
  | { readonly kind: 'undecided'; readonly key: string; readonly bound: keyof SearchLimits; readonly limit: number };
