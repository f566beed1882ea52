import { expect, test } from 'vitest';
import { LeaderContact } from './leader-contact.ts';

function started() {
  const clock = { nowMs: 0 };
  const contact = new LeaderContact(1000, () => clock.nowMs);
  return { clock, contact };
}

test('has one request at a time, and repeats one that has failed', () => {
  const { contact } = started();
  const request = contact.onMessage(0);
  expect(contact.onMessage(0)).toBeNull();
  request!.settle({ kind: 'timeout' });
  expect([contact.ageMs(), contact.hasCaughtUp(99)]).toEqual([null, false]);
  contact.onMessage(0)!.settle({ kind: 'ok', index: 50, term: 2 });
  expect([contact.ageMs(), contact.hasCaughtUp(49), contact.hasCaughtUp(50)]).toEqual([0, false, true]);
});

test('follows the commit index of appends, but does not trust those that come after a silence', () => {
  const { clock, contact } = started();
  contact.onMessage(0)!.settle({ kind: 'ok', index: 50, term: 2 });
  clock.nowMs = 1000;
  expect([contact.onMessage(60), contact.onMessage(0), contact.commitIndex]).toEqual([null, null, 60]);
  clock.nowMs = 2001;
  const request = contact.onMessage(61);
  expect(contact.ageMs()).toBe(1001);
  request!.settle({ kind: 'ok', index: 900, term: 2 });
  expect([contact.ageMs(), contact.commitIndex, contact.hasCaughtUp(60)]).toEqual([0, 900, false]);
});

test('ignores a response that it reads after a freeze', () => {
  const { clock, contact } = started();
  const request = contact.onMessage(0);
  clock.nowMs = 60_000;
  request!.settle({ kind: 'ok', index: 50, term: 2 });
  expect([contact.ageMs(), contact.hasCaughtUp(50)]).toEqual([null, false]);
});
