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
export function revisionHash(of: HashedRevision, value: Stored): number {
  const head = `${of.namespace}\n${of.key}\n${of.revision}\n${of.type}\n${of.position.term}:${of.position.index}\n`;
  return crc32c(value, crc32c(head));
}

/**
 * Returns the value if it is what was written.
 *
 * @throws StateCorruptionError if the value does not match its hash
 */
export function verifiedValue(of: HashedRevision, value: Stored, hash: number | null): Stored {
  if (hash === null || revisionHash(of, value) !== hash) {
    throw new StateCorruptionError(`the stored value of ${of.namespace} ${of.key} revision ${of.revision} does not match its hash`);
  }
  return value;
}
