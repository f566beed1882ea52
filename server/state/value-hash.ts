/** Hash that is stored beside every value and checked whenever the value is read. */
import { crc32c } from '@node-rs/crc32';
import type { EntryType, LogPosition } from '../../lib/contract/model.ts';
import { StateCorruptionError } from './errors.ts';
import type { Stored } from '../libraries/encryption/envelope.ts';

/** Data that a revision's hash covers. It is more than the value, so that a value under another key or version is noticed too. */
export interface HashedRevision {
  readonly namespace: string;
  readonly key: string;
  readonly revision: number;
  readonly type: EntryType;
  readonly position: LogPosition;
}

/** CRC32C (Castagnoli) over identity, position and the stored value, never the plaintext of an envelope. It is part of the format. */
export function revisionHash(row: HashedRevision, value: Stored): number {
  const head = `${row.namespace}\n${row.key}\n${row.revision}\n${row.type}\n${row.position.term}:${row.position.index}\n`;
  return crc32c(value, crc32c(head));
}

/**
 * Returns the value if it is what was written.
 *
 * @throws StateCorruptionError if the value does not match its hash
 */
export function verifiedValue(row: HashedRevision, value: Stored, hash: number | null): Stored {
  if (hash === null || revisionHash(row, value) !== hash) {
    throw new StateCorruptionError(`the stored value of ${row.namespace} ${row.key} revision ${row.revision} does not match its hash`);
  }
  return value;
}
