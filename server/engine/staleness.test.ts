import { expect, test } from 'vitest';
import { Backlog } from './staleness.ts';

// Each step is a commit index and an applied index, one second after the one before.
test.each([
  ['has applied everything', '5/5', null],
  ['applies nothing while commits go on', '5/4 6/4 9/4', 0],
  ['applies too slowly for what it has long known', '9/4 9/5 9/8', 0],
  ['applies one entry after a long stall', '5/4 6/4 7/4 7/4 7/4 7/5', 1000],
  ['is always one entry behind', '5/4 6/5 7/6', 2000],
  ['has caught up, and then stalls', '5/4 5/5 6/5 7/5', 2000],
])('the backlog of a replica that %s', (_, steps, sinceMs) => {
  const backlog = new Backlog();
  const indexes = steps.split(' ').map((step) => step.split('/').map(Number));
  expect(indexes.map(([commit, applied], at) => backlog.update(commit!, applied!, 1000 * at)).at(-1)).toBe(sinceMs);
});
