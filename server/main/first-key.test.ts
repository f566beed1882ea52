import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hashSecret } from '../auth/secret.ts';
import { type Engine, ReplicaUnavailableError } from '../engine/types.ts';
import { offeredKey, showFirstKey } from './first-key.ts';

let data = '';
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'confman-first-key-'));
});
afterEach(() => rmSync(data, { recursive: true }));

const isStored = (): boolean => existsSync(join(data, 'first-key'));

/** A replica whose state and first key come when the test says so. */
function replica() {
  const state: { readable: boolean; first: { readonly secretHash: string } | null } = { readable: false, first: null };
  const listeners = new Set<() => void>();
  const engine = {
    read: () => {
      if (!state.readable) throw new ReplicaUnavailableError('joining');
      return { data: state.first };
    },
    onApplied: (_group: string, listener: () => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  } as unknown as Engine;
  const applied = (): void => {
    for (const listener of listeners) listener();
  };
  return { engine, state, applied, listeners };
}

test('the first key is offered until the state holds it, and shown once', () => {
  const { engine, state, applied, listeners } = replica();
  const key = offeredKey(data);
  const shown: string[] = [];
  showFirstKey(engine, data, key, (text) => shown.push(text));
  applied();
  state.readable = true;
  applied();
  expect(shown).toEqual([]);
  expect(offeredKey(data)).toBe(key);
  state.first = { secretHash: hashSecret(key) };
  applied();
  applied();
  expect(shown).toEqual([`The cluster is formed. Its first admin key, shown only now: ${key}\n`]);
  expect([listeners.size, isStored()]).toEqual([0, false]);
});

test('a key that the cluster did not accept is never shown, and its file is removed', () => {
  const { engine, state, listeners } = replica();
  state.readable = true;
  state.first = { secretHash: hashSecret('confman_other') };
  showFirstKey(engine, data, offeredKey(data), () => expect.unreachable());
  expect([listeners.size, isStored()]).toEqual([0, false]);
});
