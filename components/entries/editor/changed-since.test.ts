import { expect, test } from 'vitest';
import type { Entry } from '../../../lib/contract/model.ts';
import { changedSince, seenRevisionOf } from './changed-since.ts';

function entry(revision: number, value: string, updatedBy = 'ann'): Entry {
  return {
    namespace: 'shop',
    key: 'pool',
    type: 'text',
    value,
    revision,
    version: `2:${revision}`,
    createdAt: '',
    updatedAt: '',
    updatedBy,
    message: '',
  };
}

test('a change of somebody else after my own save is theirs, not mine', () => {
  const mine = seenRevisionOf(entry(4, '20'));
  expect(changedSince(mine, entry(4, '20'))).toBeNull();
  expect(changedSince(mine, entry(5, '80', 'admin'))).toMatchObject({ updatedBy: 'admin', value: '80' });
});

test('a node that is behind my save reports no change', () => {
  expect(changedSince(seenRevisionOf(entry(4, '20')), entry(3, '10'))).toBeNull();
  expect(changedSince(null, entry(3, '10'))).toBeNull();
  expect(changedSince(seenRevisionOf(entry(4, '20')), null)).toBeNull();
});
