import { expect, test } from 'vitest';
import { type PendingWrite, pendingWrites, withUncoveredKeys } from './pending-writes.ts';
import { digestOf, pacedParts } from './switch.ts';
import { mergeLayers } from './view/merge.ts';
import type { Snapshot } from './view/state.ts';

/** @param revisions by key; each revision is also the value */
function published(revisions: Readonly<Record<string, number>>, pacedChanges = 0, namespace = 'shop'): Snapshot {
  const entries = new Map(Object.entries(revisions).map(([key, revision]) => [key, { key, revision, value: String(revision) }]));
  return { namespace, entries, pacedChanges, token: null } as unknown as Snapshot;
}

const BASE = published({ a: 1, b: 1 });
const CANDIDATE: Snapshot = { ...published({ a: 2, b: 1 }), rollout: { id: 'r', published: BASE } };

test.each([
  ['a write that is not paced', BASE, published({ a: 2, b: 1 }), []],
  ['a paced write', BASE, published({ a: 2 }, 1), [{ keys: ['a', 'b'] }]],
  ['a return to values from before a paced write', published({ a: 2 }, 1), BASE, []],
  ['a candidate', BASE, CANDIDATE, [{ candidate: 'r' }]],
  ['a rollback', CANDIDATE, BASE, [{ leaves: 'r' }]],
  ['a publication', CANDIDATE, published({ a: 2, b: 1 }, 1), []],
  ['a paced write over a candidate', CANDIDATE, published({ a: 3, b: 1 }, 1), [{ keys: ['a'], leaves: 'r' }]],
])('what %s asks for', (_, from, to, parts) => {
  expect(pacedParts({ from: [from], to: [to] })).toEqual(parts.map((part) => ({ namespace: 'shop', ...part })));
});

test('the digest changes with every used key of every namespace, and with nothing else', () => {
  const digest = (...to: Snapshot[]): string => digestOf({ from: [], to, uses: (_, key) => key !== 'unused' });
  expect(digest(published({ b: 1, unused: 7, a: 1 }))).toBe(digest(BASE));
  const others = [[BASE], [published({ a: 1, b: 2 })], [published({ a: 2, b: 1 })], [CANDIDATE], [BASE, published({ a: 1 }, 0, 'shared')]];
  expect(new Set(others.map((to) => digest(...to))).size).toBe(others.length);
});

test("a source's changes are paced as far as they show, and its writes by the consumer too", () => {
  const parts = (own: Snapshot, from: Snapshot, to: Snapshot) =>
    pacedParts({ from: [mergeLayers([from], own, null)], to: [mergeLayers([to], own, null)] });
  const [before, after] = [published({ s: 1 }, 0, 'shared'), published({ s: 2 }, 1, 'shared')];
  expect(parts(BASE, before, after)).toEqual(['shared', 'shop'].map((namespace) => ({ namespace, keys: ['s'] })));
  expect(parts(published({ s: 9 }), before, after)).toEqual([]);
  expect(parts(BASE, before, { ...after, rollout: { id: 'r', published: before } })).toEqual([{ namespace: 'shared', candidate: 'r' }]);
});

test('a write stays pending through writes to other keys, until one of its own is written again', () => {
  let pending: readonly PendingWrite[] = [];
  const keysAfter = (revisions: Readonly<Record<string, number>>): readonly string[] => {
    pending = pendingWrites(pending, { from: [BASE], to: [published(revisions)] });
    return pending.map(({ changes }) => changes.map(({ key }) => key).join(''));
  };
  expect(keysAfter({ a: 2, b: 1 })).toEqual(['a']);
  expect(keysAfter({ a: 2, b: 2 })).toEqual(['a', 'ab']);
  expect(keysAfter({ a: 2, b: 3 })).toEqual(['a', 'ab']);
  expect(keysAfter({ a: 1, b: 3 })).toEqual(['b']);
});

test('a write that a candidate has covered stays pending when another candidate replaces that', () => {
  const written = published({ a: 2, b: 1 }, 1);
  const over = (id: string, revisions: Readonly<Record<string, number>>): Snapshot => ({
    ...published(revisions),
    rollout: { id, published: written },
  });
  const pending = pendingWrites([], { from: [BASE], to: [over('fix', { a: 3, b: 1 })] });
  expect(pendingWrites(pending, { from: [over('fix', { a: 3, b: 1 })], to: [over('other', { a: 2, b: 2 })] })).toHaveLength(1);
});

test('a forced return is no trial of the failed write, under whichever digest that is pending', () => {
  const pending = ['failed', 'with-candidate'].map((digest) => ({ digest, changes: [{ namespace: 'shop', key: 'a', value: '1' }] }));
  const change = { from: [CANDIDATE], to: [BASE] };
  expect(withUncoveredKeys(pacedParts(change), pending, change)).toMatchObject([{ keys: ['a'] }]);
  expect(withUncoveredKeys(pacedParts(change), pending, change, 'failed')).toEqual(pacedParts(change));
});
