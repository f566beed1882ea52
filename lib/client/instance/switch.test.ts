import { expect, test } from 'vitest';
import { digestOf, pacedParts } from './switch.ts';
import { mergeLayers } from '../view/merge.ts';
import type { Snapshot } from '../view/state.ts';

/** @param revisions by key; each revision is also the value */
function published(revisions: Readonly<Record<string, number>>, pacedChanges = 0, namespace = 'shop'): Snapshot {
  const entries = new Map(Object.entries(revisions).map(([key, revision]) => [key, { namespace, key, revision, value: String(revision) }]));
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

const SHARED = published({ s: 4 }, 0, 'shared');
const inheriting = (own: Snapshot, source = SHARED): Snapshot => mergeLayers([source], own, null);

test('the rollback of a shared value to saved values is paced', () => {
  const source: Snapshot = { ...published({ s: 5 }, 0, 'shared'), rollout: { id: 'r', published: SHARED } };
  const saved: Snapshot = { ...inheriting(BASE), layers: undefined, fromCache: true };
  expect(pacedParts({ from: [inheriting(BASE, source)], to: [saved] })).toContainEqual({ namespace: 'shared', leaves: 'r' });
});
