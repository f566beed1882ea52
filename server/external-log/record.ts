/**
 * Encodes entries as the body of a record.
 *
 *     u8 format | u8 0 | u16 0 | u32 crc32c | u64 term of the entry before | (u32 length | data)*
 *
 * Integers are big-endian. The checksum covers everything else in the body, and the record's first index, last index and term.
 */
import { crc32c } from '@node-rs/crc32';
import { assert } from '../../lib/kernel/assert.ts';
import type { LogPosition } from '../../lib/contract/model.ts';
import type { LogRecord } from './types.ts';

const FORMAT = 1;
const CRC_OFFSET = 4;
const TERM_OFFSET = 8;
const HEAD_BYTES = 16;
const LENGTH_BYTES = 4;
/** Size of a record with one command and an empty entry before it, without the command. */
export const RECORD_OVERHEAD_BYTES = HEAD_BYTES + 2 * LENGTH_BYTES;

/** Decoded body of a record. */
export interface RecordContent {
  /** Term of the entry before the first one. It tells a reader whether the record continues the log that was read so far. */
  readonly previousTerm: number;
  /** Data of each entry; empty for an entry that changes nothing. */
  readonly entries: readonly Uint8Array[];
}

/** A record cannot be read, because it is damaged or a newer version wrote it. */
export class RecordError extends Error {
  override readonly name = 'RecordError';
}

export function encodeRecord(after: LogPosition, term: number, writer: string, entries: readonly Uint8Array[]): LogRecord {
  assert(entries.length > 0, 'a record has at least one entry');
  const length = entries.reduce((sum, { byteLength }) => sum + LENGTH_BYTES + byteLength, HEAD_BYTES);
  const body = Buffer.alloc(length);
  body.writeUInt8(FORMAT, 0);
  body.writeBigUInt64BE(BigInt(after.term), TERM_OFFSET);
  let offset = HEAD_BYTES;
  for (const data of entries) {
    offset = body.writeUInt32BE(data.byteLength, offset);
    body.set(data, offset);
    offset += data.byteLength;
  }
  const position = { first: after.index + 1, last: after.index + entries.length, term };
  body.writeUInt32BE(checksum(position, body), CRC_OFFSET);
  return { ...position, writer, body };
}

/** Decodes the body of a record. @throws RecordError */
export function decodeRecord(record: LogRecord): RecordContent {
  const { first, last, term } = record;
  const fail = (what: string): never => {
    throw new RecordError(`the record of the entries ${first} to ${last} of term ${term} ${what}`);
  };
  const body = Buffer.from(record.body.buffer, record.body.byteOffset, record.body.byteLength);
  if (body.byteLength < HEAD_BYTES) return fail('is too short');
  if (body[0] !== FORMAT) return fail(`has format ${String(body[0])}, this program knows ${FORMAT}: start a newer version of Confman`);
  if (body.readUInt32BE(CRC_OFFSET) !== checksum(record, body)) return fail('is damaged: its checksum does not match');
  const entries: Uint8Array[] = [];
  for (let offset = HEAD_BYTES; offset < body.byteLength;) {
    const start = offset + LENGTH_BYTES;
    const end = start > body.byteLength ? start : start + body.readUInt32BE(offset);
    if (end > body.byteLength) return fail('ends within an entry');
    entries.push(body.subarray(start, end));
    offset = end;
  }
  if (entries.length !== last - first + 1) return fail(`holds ${entries.length} entries`);
  return { previousTerm: Number(body.readBigUInt64BE(TERM_OFFSET)), entries };
}

function checksum({ first, last, term }: Pick<LogRecord, 'first' | 'last' | 'term'>, body: Buffer): number {
  const position = Buffer.alloc(24);
  for (const [at, value] of [first, last, term].entries()) position.writeBigUInt64BE(BigInt(value), 8 * at);
  return crc32c(body.subarray(TERM_OFFSET), crc32c(body.subarray(0, CRC_OFFSET), crc32c(position)));
}
