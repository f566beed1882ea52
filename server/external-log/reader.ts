/** Decides whether a record from the store continues the log that this node has read. */
import type { FetchedLog } from './fetched-log.ts';
import type { LogRecord } from './types.ts';

export type RecordVerdict =
  | 'take'
  /** The record was read before. */
  | 'known'
  /** Entries before the record are missing, because they were trimmed. */
  | 'gap'
  /** The record belongs to another history than the one that was read here. */
  | 'other-history';

/**
 * Validates a record. A matching index proves nothing: after the store has lost entries, the next record may belong to another history. A
 * record therefore names the term of the entry before it. Equal positions then mean equal logs, because a term and an index name one entry
 * for ever.
 *
 * @param previousTerm term of the entry before the record, as the record names it
 */
export function checkRecord(
  log: Pick<FetchedLog, 'position' | 'termAt'>,
  { first, last, term }: Pick<LogRecord, 'first' | 'last' | 'term'>,
  previousTerm: number,
): RecordVerdict {
  const { position } = log;
  if (first > position.index + 1) return 'gap';
  if (last <= position.index) return (log.termAt(last) ?? term) === term ? 'known' : 'other-history';
  // After a restart the state may end within a record. Its last entry must then have the record's own term.
  const expectedTerm = first === position.index + 1 ? previousTerm : term;
  return expectedTerm === position.term ? 'take' : 'other-history';
}
