import { expect, test } from 'vitest';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { type Intent, type Outcome, coveredBySaved, coveredStops, skippedFor } from './skipped.ts';

const OUTCOMES: Readonly<Record<string, Outcome>> = {
  changed: { kind: 'changed', revision: 2 },
  respelled: { kind: 'respelled', revision: 4 },
  equal: { kind: 'equal', revision: 3 },
  absent: { kind: 'equal', revision: 0 },
};
const intent = (more: Partial<Intent> = {}): Intent => ({
  outcomeOf: (_, key) => OUTCOMES[key],
  hasRollout: () => false,
  overwrites: () => false,
  ...more,
});
const skipped = (stops: readonly Stop[], run: Intent): readonly string[] => [
  ...skippedFor(stops, coveredStops(stops, run), run).namespaces,
];
const stop = (more: Partial<Stop>): Stop => ({
  id: 1,
  namespace: 'a',
  key: 'changed',
  cause: 'undone',
  by: { id: 'u', name: 'ann', kind: 'person' },
  time: '2026-03-01T12:00:00Z',
  ...more,
});

test.each<[Partial<Stop>, boolean, readonly string[]]>([
  [{}, true, ['a']],
  [{ key: 'equal' }, false, []],
  [{ key: 'uncovered' }, false, []],
  [{ cause: 'rejected' }, false, ['a']],
  [{ cause: 'rejected' }, true, []],
  [{ cause: 'overwritten', own: true }, false, []],
])('the stop %j, in a run with a rollout: %s, leaves %j alone', (more, hasRollout, namespaces) => {
  expect(skipped([stop(more)], intent({ hasRollout: () => hasRollout }))).toEqual(namespaces);
});

test('namespaces that have to follow a skipped one are skipped too, and no others', () => {
  const after = new Map(Object.entries({ c: new Set(['b']), b: new Set(['a']), a: new Set(['d']) }));
  expect(skipped([stop({})], intent({ after }))).toEqual(['a', 'b', 'c']);
});

test('a run agrees only with the keys that it covers and leaves unchanged', () => {
  const stops = ['changed', 'equal', 'absent', 'uncovered'].map((key) => stop({ key }));
  expect(coveredStops(stops, intent()).map(({ key, revision }) => `${key} ${revision}`)).toEqual([
    'changed undefined',
    'equal 3',
    'absent 0',
  ]);
});

test.each<[readonly Stop['cause'][], readonly string[]]>([
  [['overwritten'], []],
  [['undone'], ['a']],
  [['rolled-back'], ['a']],
  [['undone', 'overwritten'], []],
  [['overwritten', 'undone'], ['a']],
])('after %j, another spelling leaves %j alone', (causes, namespaces) => {
  const stops = causes.map((cause, id) => stop({ key: 'respelled', cause, id }));
  expect(skipped(stops, intent())).toEqual(namespaces);
});

test.each<[Partial<Stop>, readonly string[]]>([
  [{ cause: 'overwritten' }, []],
  [{ cause: 'overwritten', request: 3 }, ['a']],
  [{ cause: 'undone' }, ['a']],
  [{ cause: 'cancelled', request: 3 }, ['a']],
])('with --overwrite, the stop %j leaves %j alone', (more, namespaces) => {
  expect(skipped([stop(more)], intent({ overwrites: () => true }))).toEqual(namespaces);
});

test('a saved plan overwrites no stop that it has not read', () => {
  const [stops, run] = [[stop({ cause: 'overwritten', id: 2 })], intent({ overwrites: () => true })];
  const covered = coveredBySaved([{ namespace: 'a', key: 'changed', id: 1 }], coveredStops(stops, run));
  expect([...skippedFor(stops, covered, run).namespaces]).toEqual(['a']);
});
