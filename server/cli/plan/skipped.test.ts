import { expect, test } from 'vitest';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { type Intent, coveredStops, skippedFor } from './skipped.ts';

const OUTCOMES: Readonly<Record<string, 'changed' | number>> = { changed: 'changed', equal: 3, absent: 0 };
const intent = (more: Partial<Intent> = {}): Intent => ({ outcomeOf: (_, key) => OUTCOMES[key], hasRollout: () => false, ...more });
const stop = (more: Partial<Stop>): Stop => ({
  id: 1,
  namespace: 'a',
  key: 'changed',
  cause: 'undone',
  by: { id: 'u', name: 'ann', kind: 'person' },
  time: '',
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
  expect([...skippedFor([stop(more)], intent({ hasRollout: () => hasRollout })).namespaces]).toEqual(namespaces);
});

test('namespaces that have to follow a skipped one are skipped too, and no others', () => {
  const after = new Map(Object.entries({ c: new Set(['b']), b: new Set(['a']), a: new Set(['d']) }));
  expect([...skippedFor([stop({})], intent({ after })).namespaces]).toEqual(['a', 'b', 'c']);
});

test('a run agrees only with the keys that it covers and leaves unchanged', () => {
  const stops = ['changed', 'equal', 'absent', 'uncovered'].map((key) => stop({ key }));
  expect(coveredStops(stops, intent()).map(({ key, revision }) => `${key} ${revision}`)).toEqual([
    'changed undefined',
    'equal 3',
    'absent 0',
  ]);
});
