import { describe, expect, test } from 'vitest';
import { KEY_STOPS_LEVEL } from '../../levels.ts';
import { ALL_AUDIT, ALL_ENTRIES, Harness, START_MS, del, put, write } from '../../testing/harness.ts';
import type { CommandBody, Precondition } from '../../types.ts';

function putNamespace(namespace: string, description: string | null, owner: string | null): CommandBody {
  return { type: 'put-namespace', namespace, description, owner };
}

describe('put-namespace', () => {
  test('creates, then changes what is given and keeps the rest', () => {
    const h = new Harness();
    expect(h.run(putNamespace('a', 'about a', null)).result).toEqual({
      kind: 'namespace',
      created: true,
      description: 'about a',
      owner: '',
      createdAtMs: START_MS + 1,
      updatedAtMs: START_MS + 1,
      entries: 0,
    });
    h.run(write('a', [put('k', 'v')], { createNamespace: false }));
    expect(h.run(putNamespace('a', null, 'ops')).result).toEqual({
      kind: 'namespace',
      created: false,
      description: 'about a',
      owner: 'ops',
      createdAtMs: START_MS + 1,
      updatedAtMs: START_MS + 3,
      entries: 1,
    });
    expect(h.query('namespace', { namespace: 'a' })).toMatchObject({
      description: 'about a',
      owner: 'ops',
      position: { term: 1, index: 3 },
      entries: 1,
    });
    expect(h.auditActions()).toEqual(['namespace.created', 'config.created', 'namespace.updated']);
  });
});

describe('delete-namespace', () => {
  function deleted(): Harness {
    const h = new Harness();
    h.run(write('a', [put('x', '1'), put('y', '1'), put('z', '1')]));
    h.run(write('a', [del('z')]));
    h.run(write('a/b', [put('x', 'below')]));
    expect(h.run({ type: 'delete-namespace', namespace: 'a' }).result).toEqual({ kind: 'namespace-deleted', entriesDeleted: 2 });
    return h;
  }

  test('takes the entries with it, and only its own', () => {
    const h = deleted();
    expect(h.query('namespace', { namespace: 'a' })).toBeNull();
    expect(h.query('entries', { namespace: 'a', ...ALL_ENTRIES })).toMatchObject({ rows: [], namespaceExists: false });
    expect(h.value('a', 'x')).toBeUndefined();
    expect(h.value('a/b', 'x')).toBe('below');
  });

  test('keeps history: each entry gets its deletion as a revision, entries deleted before do not', () => {
    const h = deleted();
    const history = (key: string) =>
      h
        .query('history', { namespace: 'a', key, beforeRevision: null, rowsMax: 10 })
        .rows.map((row) => [row.revision, row.deleted, row.value]);
    expect(history('x')).toEqual([
      [2, true, null],
      [1, false, '1'],
    ]);
    expect(history('z')).toEqual([
      [2, true, null],
      [1, false, '1'],
    ]);
  });

  test('writes one audit event with the number of entries', () => {
    const [event] = deleted().query('audit', { ...ALL_AUDIT, rowsMax: 1 }).rows;
    expect(event).toMatchObject({
      id: 'default:4:0',
      action: 'namespace.deleted',
      namespace: 'a',
      key: null,
      message: 'deleted with 2 entries',
    });
  });

  test('lets revisions go on when the namespace comes back', () => {
    const h = deleted();
    expect(h.run(write('a', [put('x', 'again')])).result).toMatchObject({
      namespaceCreated: true,
      changes: [{ created: true, entry: { revision: 3 } }],
    });
    expect(h.query('namespace', { namespace: 'a' })?.entries).toBe(1);
  });

  test('is refused for a missing or already deleted namespace', () => {
    const h = deleted();
    expect(h.outcome({ type: 'delete-namespace', namespace: 'a' })).toBe('namespace-not-found');
    expect(h.outcome(write('a', [put('k', 'v')], { createNamespace: false }))).toBe('namespace-not-found');
  });
});

test('put-namespace applies only where its precondition holds', () => {
  const h = new Harness();
  h.run({ type: 'raise-level', level: KEY_STOPS_LEVEL });
  h.log.level = KEY_STOPS_LEVEL;
  const run = (owner: string, precondition: Precondition) =>
    h.run({ type: 'put-namespace', namespace: 'a', description: null, owner, ...precondition });
  const conflict = { kind: 'refused', code: 'namespace-conflict' };
  expect(run('none', { ifMatch: { term: 1, index: 1 } }).result).toEqual({ ...conflict, exists: false });
  const { position } = run('first', { ifAbsent: true });
  expect(run('again', { ifAbsent: true }).result).toEqual({ ...conflict, exists: true });
  expect(run('elsewhere', { ifMatch: { ...position, group: 'other' } }).result).toMatchObject(conflict);
  expect(run('second', { ifMatch: position }).result).toMatchObject({ owner: 'second' });
  expect(run('late', { ifMatch: position }).result).toMatchObject(conflict);
});
