import { describe, expect, test } from 'vitest';
import { ALL_AUDIT, ALL_CHANGES, EXPIRE_NOTHING, Harness, START_MS, del, put, write } from '../testing/harness.ts';
import { IDEMPOTENCY_AGE_MS_MIN, IDEMPOTENCY_KEEP_MIN } from './expire.ts';

function retainedRevisions(h: Harness, key: string): readonly number[] {
  return h.query('history', { namespace: 'a', key, beforeRevision: null, rowsMax: 1000 }).rows.map((row) => row.revision);
}

function writeTimes(h: Harness, key: string, times: number): void {
  for (let i = 0; i < times; i++) h.run(write('a', [put(key, `${key}${i}`)]));
}

describe('retention of revisions', () => {
  test('keeps the newest so many of each key, the newest always', () => {
    const h = new Harness();
    writeTimes(h, 'k', 5);
    writeTimes(h, 'l', 1);
    h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 2 });
    expect([retainedRevisions(h, 'k'), retainedRevisions(h, 'l')]).toEqual([[5, 4], [1]]);
    expect(h.query('history', { namespace: 'a', key: 'k', beforeRevision: null, rowsMax: 10 }).oldestKept).toBe(4);
    h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 0 });
    expect(retainedRevisions(h, 'k')).toEqual([5]);
    expect(h.value('a', 'k')).toBe('k4');
  });

  test('finds long histories by index for the usual settings', () => {
    const h = new Harness();
    writeTimes(h, 'k', 45);
    writeTimes(h, 'l', 20);
    h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 20 });
    expect([retainedRevisions(h, 'k').length, retainedRevisions(h, 'l').length]).toEqual([20, 20]);
  });

  test('counts age from when a value stopped being in force, so that an old value outlives its first change', () => {
    const h = new Harness();
    writeTimes(h, 'k', 1);
    h.log.ms += 1000;
    writeTimes(h, 'k', 2);
    h.run({ ...EXPIRE_NOTHING, revisionsBeforeMs: START_MS + 1000 });
    expect(retainedRevisions(h, 'k')).toEqual([3, 2, 1]);
    h.run({ ...EXPIRE_NOTHING, revisionsBeforeMs: START_MS + 1003 });
    expect(retainedRevisions(h, 'k')).toEqual([3, 2]);
    h.run({ ...EXPIRE_NOTHING, revisionsBeforeMs: START_MS + 9000 });
    expect(retainedRevisions(h, 'k')).toEqual([3]);
  });

  test('keeps the revision of a deletion, so that counting never restarts', () => {
    const h = new Harness();
    writeTimes(h, 'k', 2);
    h.run(write('a', [del('k')]));
    h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 1, revisionsBeforeMs: START_MS + 9000 });
    expect(retainedRevisions(h, 'k')).toEqual([3]);
    expect(h.run(write('a', [put('k', 'x')])).result).toMatchObject({ changes: [{ entry: { revision: 4 } }] });
  });

  test('runs in bounded steps and reports when there is more', () => {
    const h = new Harness();
    writeTimes(h, 'k', 8);
    const step = () => h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 1, rowsMax: 3 }).result;
    expect(step()).toEqual({ kind: 'done', more: true });
    expect(retainedRevisions(h, 'k').length).toBe(5);
    step();
    expect(retainedRevisions(h, 'k').length).toBe(2);
    expect(step()).toEqual({ kind: 'done' });
    expect(retainedRevisions(h, 'k')).toEqual([8]);
  });

  test('by age gives the same result in small steps as in bulk', () => {
    const bulk = new Harness();
    const stepped = new Harness();
    for (const h of [bulk, stepped]) for (let i = 0; i < 30; i++) h.run(write('a', [put(`k${i % 7}`, `${i}`)]));
    bulk.run({ ...EXPIRE_NOTHING, revisionsBeforeMs: START_MS + 20 });
    for (let i = 0; i < 10; i++) stepped.run({ ...EXPIRE_NOTHING, revisionsBeforeMs: START_MS + 20, rowsMax: 3 });
    for (let i = 0; i < 7; i++) expect(retainedRevisions(stepped, `k${i}`)).toEqual(retainedRevisions(bulk, `k${i}`));
    expect(retainedRevisions(bulk, 'k0')).toEqual([5, 4, 3]);
  });
});

describe('retention of audit events', () => {
  test('drops events by time and then reports how far back they reach', () => {
    const h = new Harness();
    writeTimes(h, 'k', 4);
    expect(h.query('audit', ALL_AUDIT).oldestKeptMs).toBeNull();
    h.run({ ...EXPIRE_NOTHING, auditBeforeMs: START_MS + 3 });
    const { rows, oldestKeptMs } = h.query('audit', ALL_AUDIT);
    expect(rows.map((row) => [row.index, row.action])).toEqual([
      [5, 'retention.applied'],
      [4, 'config.updated'],
      [3, 'config.updated'],
    ]);
    expect(rows[0]?.message).toBe('dropped 0 revisions, 3 audit events, 0 request records');
    expect(oldestKeptMs).toBe(START_MS + 3);
  });

  test('writes no event when there was nothing to drop', () => {
    const h = new Harness();
    writeTimes(h, 'k', 1);
    const events = h.auditActions().length;
    expect(h.run(EXPIRE_NOTHING).result).toEqual({ kind: 'done' });
    expect(h.auditActions().length).toBe(events);
  });
});

describe('retention of request records', () => {
  test('keeps a day and the newest 10 000 whatever the command says', () => {
    const h = new Harness();
    const inputs = Array.from({ length: IDEMPOTENCY_KEEP_MIN + 5 }, (_, i) =>
      h.log.command({ type: 'touch-keys', uses: [] }, { idempotency: { scope: `s${i}`, request: 'r' } }),
    );
    h.machine.apply(inputs);
    const isRetained = (i: number): boolean => h.query('idempotency', { scope: `s${i}` }) !== null;
    const greedy = { ...EXPIRE_NOTHING, idempotencyBeforeMs: Number.MAX_SAFE_INTEGER, idempotencyKeep: 0 };
    h.run(greedy);
    expect([isRetained(0), isRetained(4)]).toEqual([true, true]);
    h.log.ms = START_MS + IDEMPOTENCY_AGE_MS_MIN + 3;
    h.run(greedy);
    // The records of the first three milliseconds are now older than a day.
    expect([0, 1, 2, 3, 4, 5].map(isRetained)).toEqual([false, false, false, true, true, true]);
    h.log.ms += IDEMPOTENCY_AGE_MS_MIN;
    h.run(greedy);
    expect([3, 4, 5, 6].map(isRetained)).toEqual([false, false, true, true]);
  });
});

describe('after retention', () => {
  test('a watch from expired history is reported as such, and one from a later index continues', () => {
    const h = new Harness();
    writeTimes(h, 'k', 5);
    h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 2 });
    const expired = h.query('changes', ALL_CHANGES);
    expect(expired).toEqual({ kind: 'compacted', oldest: { term: 1, index: 4 } });
    const rest = h.query('changes', { ...ALL_CHANGES, afterIndex: 4 });
    expect(rest).toMatchObject({ kind: 'ok', commands: [{ position: { index: 5 } }] });
    expect(h.query('changes', { ...ALL_CHANGES, keyPrefix: 'other' }).kind).toBe('ok');
    h.run({ ...EXPIRE_NOTHING, auditBeforeMs: START_MS + 6 });
    expect(h.query('changes', { ...ALL_CHANGES, keyPrefix: 'other' })).toEqual({ kind: 'compacted', oldest: { term: 1, index: 5 } });
  });
});
