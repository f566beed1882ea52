/**
 * An invariant is broken. This is a bug in Confman, never the fault of a caller. It stops the Raft group, or leads to a response with
 * status 500.
 */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/**
 * Checks an invariant. Split compound conditions, so that the message says which part is broken.
 *
 * @param condition the condition that must be true
 * @param message what is wrong otherwise, with the values that show it
 * @throws InvariantError if `condition` is false
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new InvariantError(typeof message === 'string' ? message : message());
}

/** Returns a value that can be missing only because of a bug in Confman. @throws InvariantError if it is missing */
export function must<T>(value: T | null | undefined, message: string): T {
  if (value === null || value === undefined) throw new InvariantError(message);
  return value;
}

/** Ends an exhaustive switch, so that a new member of the union fails to compile there. */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable: ${JSON.stringify(value)}`);
}
