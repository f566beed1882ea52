import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decodeRecord, encodeRecord, RECORD_OVERHEAD_BYTES, RecordError } from './record.ts';

const position = fc.record({ term: fc.nat({ max: 2 ** 50 }), index: fc.nat({ max: 2 ** 45 }) });
const entries = fc.array(fc.uint8Array({ maxLength: 60 }), { minLength: 1, maxLength: 8 });
const SEED = 41;

describe('a record', () => {
  test('gives back what it was made of', () => {
    fc.assert(
      fc.property(position, entries, (after, data) => {
        const record = encodeRecord(after, after.term + 1, 'n1', data);
        expect([record.first, record.last, record.term]).toEqual([after.index + 1, after.index + data.length, after.term + 1]);
        const { previousTerm, entries: decoded } = decodeRecord(record);
        expect(previousTerm).toBe(after.term);
        expect(decoded.map((bytes) => [...bytes])).toEqual(data.map((bytes) => [...bytes]));
      }),
      { seed: SEED },
    );
  });

  test('is refused when one of its bytes or its position is changed', () => {
    fc.assert(
      fc.property(position, entries, fc.nat(), fc.integer({ min: 1, max: 255 }), (after, data, at, flip) => {
        const record = encodeRecord(after, after.term + 1, 'n1', data);
        const body = record.body.slice();
        const offset = at % body.length;
        body[offset] = (body[offset] ?? 0) ^ flip;
        expect(() => decodeRecord({ ...record, body })).toThrow(RecordError);
        expect(() => decodeRecord({ ...record, body: record.body.subarray(0, offset) })).toThrow(RecordError);
        expect(() => decodeRecord({ ...record, term: record.term + 1 })).toThrow(RecordError);
        expect(() => decodeRecord({ ...record, first: record.first + 1, last: record.last + 1 })).toThrow(RecordError);
      }),
      { seed: SEED },
    );
  });

  test('takes no more than its overhead besides one command', () => {
    const { body } = encodeRecord({ term: 1, index: 1 }, 2, 'n1', [new Uint8Array(0), new Uint8Array(1000)]);
    expect(body.byteLength).toBe(1000 + RECORD_OVERHEAD_BYTES);
  });
});
