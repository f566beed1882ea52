import { expect, test } from 'vitest';
import { SharedStatus, type SharedStatusRow } from './shared-status.ts';

const row: SharedStatusRow = {
  term: 7,
  commitIndex: 2 ** 40,
  appliedIndex: 41,
  commonIndex: 40,
  role: 'learner',
  condition: 'quarantined',
  leader: 2,
  contactAtMs: 123,
  behindSinceMs: 456,
  stalledSinceMs: 789,
  generation: 9,
  level: 3,
};

test('shows in another thread what the consensus thread has written', () => {
  const writer = new SharedStatus();
  const reader = new SharedStatus(writer.buffer);
  writer.write(3, row);
  expect(reader.read(3)).toEqual(row);
  writer.write(3, { ...row, leader: null, contactAtMs: null });
  expect(reader.read(3)).toEqual({ ...row, leader: null, contactAtMs: null });
  expect(reader.read(2).appliedIndex).toBe(0);
});

test('wakes a client once when what it wants is applied, and nobody else', () => {
  const sharedStatus = new SharedStatus();
  sharedStatus.wakeAt(0, 1, 42);
  sharedStatus.wakeAt(0, 2, 43);
  sharedStatus.write(0, row);
  expect(sharedStatus.takeWakes(0)).toEqual([]);
  sharedStatus.write(0, { ...row, appliedIndex: 42 });
  expect(sharedStatus.takeWakes(0)).toEqual([1]);
  expect(sharedStatus.takeWakes(0)).toEqual([]);
  sharedStatus.wakeAt(0, 2, null);
  sharedStatus.write(0, { ...row, appliedIndex: 50 });
  expect(sharedStatus.takeWakes(0)).toEqual([]);
});

test('wakes a client that asks for what is applied already', () => {
  const sharedStatus = new SharedStatus();
  sharedStatus.write(0, row);
  sharedStatus.wakeAt(0, 0, 41);
  expect(sharedStatus.takeWakes(0)).toEqual([0]);
});
