/** A value in commands and in tables, where it is either plaintext (`value`) or encrypted (`envelope`). */
import { type Column, type SQL, sql } from 'drizzle-orm';
import { ENVELOPE_OVERHEAD, type Stored } from '../libraries/encryption/envelope.ts';

type ValueColumns = Readonly<Record<'value' | 'envelope', Column>>;

/** The value in a command, whose envelopes are in base64. */
export function storedOf<V extends string | null>({
  value,
  envelope,
}: {
  readonly value: V;
  readonly envelope?: string | undefined;
}): V | Buffer {
  return envelope === undefined ? value : Buffer.from(envelope, 'base64');
}

/** The fields for a value in a command. Beside an envelope, `value` is empty. */
export function valueFields<V extends string | null>(stored: V | Buffer): { readonly value: V | ''; readonly envelope?: string } {
  return Buffer.isBuffer(stored) ? { value: '', envelope: stored.toString('base64') } : { value: stored };
}

export function valueCells(stored: Stored | null): { readonly value: string | null; readonly envelope: Buffer | null } {
  return typeof stored === 'string' ? { value: stored, envelope: null } : { value: null, envelope: stored };
}

export function storedIn({ value, envelope }: ValueColumns): SQL<Stored | null> {
  return sql`coalesce(${value}, ${envelope})`;
}

/** Size of the plaintext. SQLite takes it from the row's header, without reading the value's pages. */
export function plaintextBytesIn({ value, envelope }: ValueColumns): SQL<number | null> {
  return sql`coalesce(octet_length(${value}), octet_length(${envelope}) - ${sql.raw(String(ENVELOPE_OVERHEAD))})`;
}

/** Whether a revision's value was purged. Its hash goes with it, which tells a purge from corruption. */
export function isPurged(row: { readonly deleted: number; readonly hash: number | null; readonly bytes: number | null }): boolean {
  return row.deleted === 0 && row.hash === null && row.bytes === null;
}
