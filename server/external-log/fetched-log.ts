/**
 * The part of the log that this node has read: terms of entries, and the newest records. The records wait here to be applied. If the store
 * loses them, they are written to it again.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import { partitionPoint } from '../../lib/kernel/partition-point.ts';
import { assert } from '../../lib/kernel/assert.ts';
import type { ApplyInput, TermRow } from '../state/types.ts';
import type { LogRecord } from './types.ts';

export type LogEntry = ApplyInput['entry'];

/** A record with its decoded entries. */
export interface FetchedRecord {
  readonly record: LogRecord;
  readonly entries: readonly Uint8Array[];
}

/** Size of the applied records that are kept in memory. */
export const RETAINED_BYTES = 64 * 1024 * 1024;
/** Maximum number of terms that are kept. The oldest are forgotten first, as in the state. */
const TERMS_MAX = 10_000;

export class FetchedLog {
  #position: LogPosition;
  /** Terms with their first indexes, in ascending order. */
  readonly #terms: TermRow[];
  /** Records without gaps; the last one ends at `#position`. */
  #records: FetchedRecord[] = [];
  #bytes = 0;

  /** @param terms terms of the state at `position` */
  constructor(terms: readonly TermRow[], position: LogPosition) {
    this.#terms = [...terms];
    this.#position = position;
  }

  /** Position of the last entry that was read. */
  get position(): LogPosition {
    return this.#position;
  }

  /** Size of the records in memory. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Term of an entry; null if the entry was not read, or is older than the known terms. */
  termAt(index: number): number | null {
    if (index > this.#position.index) return null;
    return this.#terms.findLast(({ firstIndex }) => firstIndex <= index)?.term ?? null;
  }

  /** Adds the next record. The state may already have applied its first entries. */
  append(fetched: FetchedRecord): void {
    const { first, last, term, body } = fetched.record;
    const { index } = this.#position;
    assert(first <= index + 1 && last > index, () => `the entries ${first} to ${last} do not follow on ${index}`);
    if (term !== this.#position.term) this.#terms.push({ term, firstIndex: first });
    if (this.#terms.length > TERMS_MAX) this.#terms.shift();
    this.#position = { term, index: last };
    this.#records.push(fetched);
    this.#bytes += body.byteLength;
  }

  /** Drops everything after `position`, the last applied entry. */
  truncateAfter(position: LogPosition): void {
    while ((this.#terms.at(-1)?.firstIndex ?? 0) > position.index) this.#terms.pop();
    while ((this.#records.at(-1)?.record.last ?? 0) > position.index) this.#bytes -= this.#records.pop()?.record.body.byteLength ?? 0;
    this.#position = position;
  }

  /** Returns entries from `from` to `to` that fit in `bytesMax`, but at least one if there is any. */
  entries(from: number, to: number, bytesMax: number): readonly LogEntry[] {
    const found: LogEntry[] = [];
    let bytes = 0;
    for (let slot = this.#slotOf(from); slot < this.#records.length; slot += 1) {
      const { record, entries } = this.#records[slot] as FetchedRecord;
      for (let index = Math.max(from, record.first); index <= record.last; index += 1) {
        const data = entries[index - record.first] as Uint8Array;
        bytes += data.byteLength;
        if (index > to || (found.length > 0 && bytes > bytesMax)) return found;
        found.push({ type: 'normal', term: record.term, index, data });
      }
    }
    return found;
  }

  /** Index in `#records` of the record with an entry, or of the first record after it. */
  #slotOf(index: number): number {
    return partitionPoint(this.#records, ({ record }) => record.last < index);
  }

  /** Record that begins directly after an entry; null if it is not in memory. */
  recordAfter(index: number): LogRecord | null {
    const record = this.#records[this.#slotOf(index + 1)]?.record;
    return record?.first === index + 1 ? record : null;
  }

  /** Evicts the oldest applied records until the rest fits in `bytesMax`. */
  evict(appliedIndex: number, bytesMax: number): void {
    let count = 0;
    for (const { record } of this.#records) {
      if (this.#bytes <= bytesMax || record.last > appliedIndex) break;
      this.#bytes -= record.body.byteLength;
      count += 1;
    }
    if (count > 0) this.#records.splice(0, count);
  }
}
