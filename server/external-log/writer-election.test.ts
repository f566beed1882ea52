import { expect, test } from 'vitest';
import { decideWriter, IDLE_TAKE_OVER_MS, TAKE_OVER_MS, type WriterFacts } from './writer-election.ts';

const follower: WriterFacts = { self: 'n2', writes: false, writer: 'n1', awayMs: null, refusingMs: 0, hasProposals: true, isFirst: false };

test.each([
  ['writes while it is the writer', { writes: true }, 'write'],
  ['sends what it has to the writer', {}, 'forward'],
  ['waits a little for a writer that is away', { awayMs: TAKE_OVER_MS - 1 }, 'wait'],
  ['takes over from one that stays away', { awayMs: TAKE_OVER_MS }, 'take-over'],
  ['takes over from one that takes nothing', { refusingMs: TAKE_OVER_MS }, 'take-over'],
  ['goes on where it wrote last, after a restart', { writer: 'n2', hasProposals: false }, 'take-over'],
  ['begins where nobody has written yet', { writer: '' }, 'take-over'],
  ['leaves an idle log to its writer', { hasProposals: false, isFirst: true }, 'wait'],
  ['takes over an idle log late, as the first by name', { hasProposals: false, isFirst: true, awayMs: IDLE_TAKE_OVER_MS }, 'take-over'],
  ['leaves that to the first by name', { hasProposals: false, awayMs: IDLE_TAKE_OVER_MS }, 'wait'],
] as const)('a node %s', (_name, facts, course) => {
  expect(decideWriter({ ...follower, ...facts })).toBe(course);
});
