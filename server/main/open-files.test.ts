import { expect, test } from 'vitest';
import { connectionsWithin, openFilesMax, streamsWithin } from './open-files.ts';

test('connections leave files for the log and the states, however few there are', () => {
  expect([80, 256, 1_024, 20_000, 65_536, Infinity].map(connectionsWithin)).toEqual([16, 128, 768, 18_976, 24_576, 24_576]);
});

test('streams beyond 10,000 leave connections for other requests', () => {
  expect([1_024, 20_000, Infinity].map((files) => streamsWithin(connectionsWithin(files)))).toEqual([10_000, 14_976, 20_000]);
});

test('the limit of open files is the one in force', () => {
  const limits = (soft: string) => () => `Limit  Soft Limit  Hard Limit  Units\nMax open files            ${soft}   524288   files\n`;
  expect([openFilesMax(limits('1024')), openFilesMax(limits('unlimited'))]).toEqual([1_024, Infinity]);
});
