/** Errors of a group's state. Programming errors are `InvariantError`s, and are not among them. */

/** The state on disk is damaged. The owner quarantines the replica and heals it from a copy. */
export class StateCorruptionError extends Error {
  override readonly name = 'StateCorruptionError';
}

/** A write to the state failed. It is never retried, and the owner ends the process (rule D6). */
export class StateWriteError extends Error {
  override readonly name = 'StateWriteError';
}

/** The file is not a state that this program can open: it belongs to another program, group or cluster, or has a newer format. */
export class StateFormatError extends Error {
  override readonly name = 'StateFormatError';
}

/** A committed command that this program does not know. The replica stops, because it must not skip it. */
export class UnknownCommandError extends Error {
  override readonly name = 'UnknownCommandError';
}

/** Bytes that are not a command, because of a bug of the proposer or damage that the log's checksums did not find. The replica stops. */
export class MalformedCommandError extends Error {
  override readonly name = 'MalformedCommandError';
}

const CORRUPT_CODES = ['SQLITE_CORRUPT', 'SQLITE_NOTADB'];

/** Code of an error that SQLite reported; null for any other error. */
function sqliteCode(error: unknown): string | null {
  if (!(error instanceof Error) || !('code' in error)) return null;
  return typeof error.code === 'string' && error.code.startsWith('SQLITE_') ? error.code : null;
}

/** Converts an error of SQLite to one of this file: damage, or (while writing) a failed write. Other errors stay as they are. */
export function toStateError(error: unknown, operation: 'read' | 'write'): unknown {
  const code = sqliteCode(error);
  if (code === null) return error;
  const text = `${code}: ${(error as Error).message}`;
  if (CORRUPT_CODES.some((prefix) => code.startsWith(prefix)))
    return new StateCorruptionError(`the state database is damaged: ${text}`, { cause: error });
  if (operation === 'write') return new StateWriteError(`writing the state failed: ${text}`, { cause: error });
  return error;
}

/** Runs `work`, and converts the errors that it throws. */
export function withStateErrors<T>(operation: 'read' | 'write', work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toStateError(error, operation);
  }
}
