/** The matrix of routes at a lagging follower. */
import { describe, expect, test } from 'vitest';
import { laggingMatrix } from '../faults/lagging/matrix.ts';
import { NODE_ROWS } from '../faults/lagging/node-rows.ts';
import { READ_ROWS } from '../faults/lagging/read-rows.ts';
import { ROUTES } from '../faults/lagging/trial.ts';
import { WRITE_ROWS } from '../faults/lagging/write-rows.ts';

test('every route has a row', () => {
  const ids = [READ_ROWS, WRITE_ROWS, NODE_ROWS].flatMap((rows) => Object.keys(rows)).filter((id) => !id.startsWith('consul '));
  expect(ids.toSorted()).toEqual([...ROUTES.keys()].toSorted());
});

describe('a follower', () => {
  laggingMatrix('follower');
});
