import { DataDirError } from '../libraries/disk/errors.ts';
import { LogVersionError } from '../log/types.ts';
import { ProgramTooOldError } from '../node/levels.ts';
import { StateFormatError, UnknownCommandError } from '../state/errors.ts';

/** Errors whose messages tell an operator what to do. A stack trace would not help. */
const OPERATOR_ERRORS = [DataDirError, LogVersionError, ProgramTooOldError, StateFormatError, UnknownCommandError];

/** Codes of errors that the environment of a node causes, such as a full disk. Their own messages say everything. */
const ENVIRONMENT_CODES =
  /^(?:E(?:ADDRINUSE|ADDRNOTAVAIL|ACCES|PERM|EXIST|ROFS|NOSPC|DQUOT|IO|MFILE|NFILE|NOTDIR)|SQLITE_(?:FULL|CANTOPEN|READONLY|IOERR)\w*)$/;

/** Whether the environment caused the error, or the error that it was made from. */
function isEnvironmentError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ENVIRONMENT_CODES.test((error as NodeJS.ErrnoException).code ?? '') || isEnvironmentError(error.cause);
}

/** Describes the error that ended a node: in one line if an operator can fix it, and with a stack trace if only a developer can. */
export function describeFailure(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return OPERATOR_ERRORS.some((kind) => error instanceof kind) || isEnvironmentError(error)
    ? error.message
    : (error.stack ?? error.message);
}
