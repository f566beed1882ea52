import { describe, expect, test } from 'vitest';
import { encodeRecord } from './record.ts';
import { checkRecord } from './reader.ts';
import { FetchedLog } from './fetched-log.ts';

/** A log that was read up to 7:12. Entries from 10 on have term 7, earlier ones term 3. */
function log(): FetchedLog {
  return new FetchedLog(
    [
      { term: 3, firstIndex: 1 },
      { term: 7, firstIndex: 10 },
    ],
    { term: 7, index: 12 },
  );
}

const record = (first: number, last: number, term: number) => ({ first, last, term });

describe('a record that was read', () => {
  test.each([
    ['continues the log when it names the entry before it', record(13, 14, 9), 7, 'take'],
    ['belongs to another history when it names another entry at the right index', record(13, 14, 9), 5, 'other-history'],
    ['continues a log that ends within it, as after a restart', record(11, 14, 7), 7, 'take'],
    ['belongs to another history when the log ends within it under another term', record(11, 14, 8), 7, 'other-history'],
    ['is known when its end was read', record(8, 9, 3), 3, 'known'],
    ['belongs to another history when another entry was read at its end', record(10, 11, 8), 3, 'other-history'],
    ['leaves a gap when entries before it were trimmed', record(15, 16, 9), 9, 'gap'],
  ] as const)('%s', (_name, next, previousTerm, verdict) => {
    expect(checkRecord(log(), next, previousTerm)).toBe(verdict);
  });
});

describe('what was read', () => {
  const taken = (after: { term: number; index: number }, term: number, size: number) => {
    const entries = Array.from({ length: size }, (_, offset) => Buffer.from(`${term}-${offset}`));
    return { record: encodeRecord(after, term, 'n1', entries), entries };
  };

  test('is there to be applied, a bounded number of bytes at a time', () => {
    const read = log();
    read.append(taken({ term: 7, index: 12 }, 9, 3));
    read.append(taken({ term: 9, index: 15 }, 9, 2));
    expect(read.position).toEqual({ term: 9, index: 17 });
    expect(read.entries(14, 16, 1000).map(({ index, term }) => [term, index])).toEqual([
      [9, 14],
      [9, 15],
      [9, 16],
    ]);
    expect(read.entries(14, 17, 1)).toHaveLength(1);
  });

  test('can be written again from the end of any record on, and not from within one', () => {
    const read = log();
    read.append(taken({ term: 7, index: 12 }, 9, 3));
    read.append(taken({ term: 9, index: 15 }, 9, 2));
    expect(read.recordAfter(12)?.last).toBe(15);
    expect(read.recordAfter(15)?.last).toBe(17);
    expect(read.recordAfter(13)).toBeNull();
    expect(read.recordAfter(11)).toBeNull();
  });

  test('is truncated after an entry, with its terms', () => {
    const read = log();
    read.append(taken({ term: 7, index: 12 }, 9, 3));
    read.truncateAfter({ term: 7, index: 12 });
    expect([read.termAt(12), read.termAt(13), read.bytes]).toEqual([7, null, 0]);
    read.append(taken({ term: 7, index: 12 }, 11, 1));
    expect(read.termAt(13)).toBe(11);
  });

  test('is evicted from the oldest on, as far as it was applied', () => {
    const read = log();
    read.append(taken({ term: 7, index: 12 }, 9, 3));
    read.append(taken({ term: 9, index: 15 }, 9, 2));
    read.evict(15, 0);
    expect([read.recordAfter(12), read.recordAfter(15)?.last]).toEqual([null, 17]);
  });
});
