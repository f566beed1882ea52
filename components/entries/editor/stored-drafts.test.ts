import { describe, expect, test } from 'vitest';
import type { Draft } from './draft.ts';
import { type DraftStorage, StoredDrafts } from './stored-drafts.ts';

const base = { version: '5:41', value: 'saved', type: 'text' } as const;
const typed = (value: string): Draft => ({ base, value, type: 'text', newer: null });

function memory(): DraftStorage {
  const items = new Map<string, string>();
  return {
    get length() {
      return items.size;
    },
    key: (at) => [...items.keys()][at] ?? null,
    getItem: (name) => items.get(name) ?? null,
    setItem: (name, text) => void items.set(name, text),
    removeItem: (name) => void items.delete(name),
  };
}

describe('stored drafts', () => {
  test('of two tabs with one entry stay apart, and each tab finds its own again', () => {
    const storage = memory();
    new StoredDrafts(storage, 'entry', 'a').store(typed('one'), 1);
    new StoredDrafts(storage, 'entry', 'b').store(typed('two'), 2);
    expect(new StoredDrafts(storage, 'entry', 'a').take()?.value).toBe('one');
    expect(new StoredDrafts(storage, 'entry', 'b').take()?.value).toBe('two');
    expect(new StoredDrafts(storage, 'entry 2', 'a').take()).toBeNull();
  });

  test('of closed tabs come back one after the other, the newest first', () => {
    const storage = memory();
    new StoredDrafts(storage, 'entry', 'a').store(typed('one'), 1);
    new StoredDrafts(storage, 'entry', 'b').store(typed('two'), 2);
    const next = new StoredDrafts(storage, 'entry', 'c');
    expect([next.take()?.value, next.countOthers()]).toEqual(['two', 1]);
    expect([next.exchange('x')?.value, next.countOthers()]).toEqual(['one', 1]);
    expect([next.exchange('y')?.value, next.countOthers()]).toEqual(['two', 1]);
    next.store(null, 3);
    expect([next.take()?.value, next.countOthers()]).toEqual(['one', 0]);
    expect(next.exchange('z')).toBeNull();
  });

  test('that are taken from an open tab are noticed there, and are offered once when it stores them again', () => {
    const storage = memory();
    const living = new StoredDrafts(storage, 'entry', 'a');
    living.store(typed('one'), 1);
    expect(new StoredDrafts(storage, 'entry', 'b').take()?.value).toBe('one');
    expect(living.isTaken({ key: 'entry#a', newValue: null })).toBe(true);
    expect(living.isTaken({ key: 'entry#b', newValue: null })).toBe(false);
    living.store(typed('one'), 2);
    const next = new StoredDrafts(storage, 'entry', 'c');
    expect([next.take()?.value, next.countOthers()]).toEqual(['one', 0]);
  });

  test('of earlier versions, which had one for all tabs, are found, and nonsense is not', () => {
    const storage = memory();
    storage.setItem('entry', JSON.stringify(typed('old')));
    storage.setItem('entry#a', '{"value":1}');
    const drafts = new StoredDrafts(storage, 'entry', 'b');
    expect([drafts.take(), drafts.countOthers()]).toEqual([typed('old'), 0]);
  });
});
