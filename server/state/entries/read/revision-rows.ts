/** Reads revisions: their columns, their conversion to entries and history, and their verified values. */
import { eq, sql } from 'drizzle-orm';
import type { Connection } from '../../database.ts';
import { descriptionOf } from '../../descriptions/schema.ts';
import { DirectSelect } from '../../direct-statements.ts';
import { StateCorruptionError } from '../../errors.ts';
import { revisions } from '../schema.ts';
import type { EntryRow, RevisionRow } from '../../types.ts';
import { verifiedValue } from '../../value-hash.ts';
import type { Stored } from '../../../libraries/encryption/envelope.ts';
import { isPurged, plaintextBytesIn, storedIn } from '../../stored-value.ts';
import { isTypeFromFile } from '../../../../lib/contract/text-v06.ts';

/** All columns of a revision except its value. */
export const revisionFields = {
  id: revisions.id,
  namespace: revisions.namespace,
  key: revisions.key,
  revision: revisions.revision,
  type: revisions.type,
  deleted: revisions.deleted,
  positionTerm: revisions.positionTerm,
  positionIndex: revisions.positionIndex,
  createdAtMs: revisions.createdAtMs,
  timeMs: revisions.timeMs,
  author: revisions.author,
  message: revisions.message,
  hash: revisions.hash,
  origin: revisions.origin,
  typeFromFile: revisions.typeFromFile,
  description: descriptionOf(revisions),
  bytes: plaintextBytesIn(revisions),
} as const;

export interface RevisionHeader extends Readonly<Omit<typeof revisions.$inferSelect, 'value' | 'envelope'>> {
  /** Current description of the key. */
  readonly description?: string | null | undefined;
  readonly bytes: number | null;
}

/** Rough size of a row in a result besides its value. */
const ROW_BYTES = 300;

/** Size of a row in a result, for `bytesMax`. */
export function resultBytes(row: Pick<RevisionHeader, 'key' | 'message' | 'description' | 'bytes'>, withValue: boolean): number {
  return ROW_BYTES + row.key.length + row.message.length + (row.description?.length ?? 0) + (withValue ? (row.bytes ?? 0) : 0);
}

/** Returns the plaintext of a revision that has one, after checking its hash. */
export type ValueReader = (row: RevisionHeader) => string;
/** Like `ValueReader`, without decrypting: for copies between groups. */
export type StoredReader = (row: RevisionHeader) => Stored;

export function prepareStoredReader({ sqlite, db }: Connection): StoredReader {
  const query = db
    .select({ value: storedIn(revisions) })
    .from(revisions)
    .where(eq(revisions.id, sql.placeholder('id')));
  const select = new DirectSelect(sqlite, query, ['value']);
  return (row) => {
    const value = select.get({ id: row.id })?.value;
    if (value === undefined || value === null) {
      throw new StateCorruptionError(`revision ${row.revision} of ${row.namespace} ${row.key} has lost its value`);
    }
    return verifiedRowValue(row, value);
  };
}

type RevisionIdentity = Pick<RevisionHeader, 'namespace' | 'key' | 'revision' | 'type' | 'positionTerm' | 'positionIndex' | 'hash'>;

export function verifiedRowValue(row: RevisionIdentity, value: Stored): Stored {
  const { namespace, key, revision, type } = row;
  return verifiedValue({ namespace, key, revision, type, position: { term: row.positionTerm, index: row.positionIndex } }, value, row.hash);
}

function typeOriginOf({ typeFromFile }: Pick<RevisionHeader, 'typeFromFile'>): Pick<RevisionRow, 'typeOrigin'> {
  return typeFromFile === null ? {} : { typeOrigin: typeFromFile === 1 ? 'file' : 'caller' };
}

/** A live revision as an entry. */
export function entryRow(row: Omit<RevisionHeader, 'id' | 'bytes' | 'deleted'>, value: string | undefined): EntryRow {
  const entry = {
    namespace: row.namespace,
    key: row.key,
    type: row.type,
    revision: row.revision,
    position: { term: row.positionTerm, index: row.positionIndex },
    ...(row.origin === null ? {} : { group: row.origin }),
    createdAtMs: row.createdAtMs,
    updatedAtMs: row.timeMs,
    updatedBy: row.author,
    message: row.message,
    ...(typeof row.description === 'string' ? { description: row.description } : {}),
  };
  // Nearly every entry of a list would have `caller`, so it is left out where a reader assumes it anyway.
  if (row.typeFromFile === 1 || isTypeFromFile(row)) Object.assign(entry, typeOriginOf(row));
  return value === undefined ? entry : Object.assign(entry, { value });
}

/** @param value null for a deletion, and after a purge */
export function revisionRow(row: RevisionHeader, value: string | null): RevisionRow {
  return {
    namespace: row.namespace,
    key: row.key,
    revision: row.revision,
    value,
    type: row.type,
    position: { term: row.positionTerm, index: row.positionIndex },
    ...(row.origin === null ? {} : { group: row.origin }),
    author: row.author,
    message: row.message,
    timeMs: row.timeMs,
    deleted: row.deleted === 1,
    ...typeOriginOf(row),
    ...(isPurged(row) ? { purged: true } : {}),
  };
}
