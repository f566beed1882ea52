import { expect, test } from 'vitest';
import { FetchedLog } from './fetched-log.ts';
import { checkHead } from './log-regression.ts';

/** A log that was read up to 7:12. Entries 10 to 12 have term 7, 5 to 9 term 3, and earlier ones are forgotten. */
const log = new FetchedLog(
  [
    { term: 3, firstIndex: 5 },
    { term: 7, firstIndex: 10 },
  ],
  { term: 7, index: 12 },
);
const at = (term: number, index: number) => ({ term, index });

test.each([
  ['the same end', at(7, 12), at(7, 12), 'holds'],
  ['more', at(7, 12), at(9, 20), 'ahead'],
  ['an old answer, overtaken by what was read meanwhile', at(7, 10), at(7, 11), 'holds'],
  ['less than was read when the question left, in the same history', at(7, 12), at(3, 9), 'went-back'],
  ['less, and so old that nobody knows its history', at(7, 12), at(2, 4), 'out-of-sight'],
  ['another entry where one was read before the question', at(7, 12), at(8, 12), 'parted'],
  ['another entry where one was read after the question', at(7, 10), at(8, 11), 'unclear'],
] as const)('a store that tells %s', (_name, askedAt, head, verdict) => {
  expect(checkHead(log, askedAt, head)).toBe(verdict);
});
