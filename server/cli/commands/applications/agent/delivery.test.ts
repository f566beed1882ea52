import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { FullEntry } from '../../../../../lib/client/resources/config.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import { Served } from './served.ts';

const FETCH_MS = 60_000;
let served: Served;

beforeEach(() => {
  vi.useFakeTimers();
  served = new Served(['shop'], () => true, FETCH_MS);
});
afterEach(() => void vi.useRealTimers());

function state(values: Record<string, string>, published?: Snapshot): Snapshot {
  const entries = new Map(Object.entries(values).map(([key, value]) => [key, { key, value } as FullEntry]));
  const rollout = published && { id: 'r1', published };
  return { namespace: 'shop', token: null, entries, deleted: false, fromCache: false, confirmedAtMs: 0, rollout };
}

/** @returns the keys that are missed after that time; undefined while the application may still fetch them */
async function missedAfter(ms: number, meanwhile?: () => void): Promise<readonly string[] | undefined> {
  let result: readonly string[] | undefined;
  void served.delivery.missed(() => false, new AbortController().signal).then((keys) => (result = keys));
  meanwhile?.();
  await vi.advanceTimersByTimeAsync(ms);
  return result;
}

test('a candidate in the very first state has to be fetched', async () => {
  served.show([state({ v: 'bad' }, state({ v: 'good' }))]);
  expect(await missedAfter(FETCH_MS)).toEqual(['v']);
});

test('a candidate that is published before its fetch is no failure', async () => {
  const published = state({ v: 'good' });
  served.show([published]);
  served.show([state({ v: 'better' }, published)]);
  expect(await missedAfter(FETCH_MS, () => served.show([state({ v: 'better' })]))).toEqual([]);
});

test.each(['v', 'w'])('a further write to %s does not prolong the wait for an application that no longer reads', async (key) => {
  const first = state({ v: '1', w: '1' });
  served.show([first]);
  served.delivery.gotPrefix(first, '');
  served.show([state({ v: '2', w: '1' })]);
  expect(await missedAfter(FETCH_MS - 1)).toBeUndefined();
  served.show([state({ v: '2', w: '1', [key]: '3' })]);
  expect(await missedAfter(1)).toEqual([]);
});
