import { DataDirError } from '../libraries/disk/errors.ts';
import { LogVersionError } from '../log/types.ts';
import { ProgramTooOldError } from '../node/levels.ts';
import { StateFormatError, UnknownCommandError } from '../state/errors.ts';

/** Errors whose messages tell an operator what to do. A stack trace would not help. */
const TOLD = [DataDirError, LogVersionError, ProgramTooOldError, StateFormatError, UnknownCommandError];

/** Codes of errors that the environment of a node causes, such as a full disk. Their own messages say everything. */
const OF_THE_PLACE =
  /^(?:E(?:ADDRINUSE|ADDRNOTAVAIL|ACCES|PERM|EXIST|ROFS|NOSPC|DQUOT|IO|MFILE|NFILE|NOTDIR)|SQLITE_(?:FULL|CANTOPEN|READONLY|IOERR)\w*)$/;

/** Whether the environment caused the error, or the error that it was made from. */
function isOfThePlace(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return OF_THE_PLACE.test((error as NodeJS.ErrnoException).code ?? '') || isOfThePlace(error.cause);
}

/** Describes the error that ended a node: in one line if an operator can fix it, and with a stack trace if only a developer can. */
export function describeFailure(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return TOLD.some((kind) => error instanceof kind) || isOfThePlace(error) ? error.message : (error.stack ?? error.message);
}
