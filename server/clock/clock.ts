/**
 * A reading of the monotonic clock, for durations and deadlines. It means nothing in another process. The tag exists only for the compiler,
 * which refuses a reading of the other clock in its place. Arithmetic yields a plain number, which fits both.
 */
export type MonotonicMs = number & { readonly clock?: 'monotonic' };

/** Milliseconds since 1970, for times that are stored or shown. This clock can jump, also backwards. */
export type WallMs = number & { readonly clock?: 'wall' };

/** The time of a node. Tests and the simulation supply their own. A value named `nowMs` is always a monotonic reading. */
export interface Clock {
  readonly monotonicMs: () => MonotonicMs;
  readonly wallMs: () => WallMs;
}
