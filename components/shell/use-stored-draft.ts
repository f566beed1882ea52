'use client';

import { useMemo, useSyncExternalStore } from 'react';
import { useConsole } from './console-provider.tsx';

const texts = new Map<string, string | null>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function load(name: string): string | null {
  try {
    if (!texts.has(name)) texts.set(name, sessionStorage.getItem(name));
  } catch {
    texts.set(name, null);
  }
  return texts.get(name) ?? null;
}

function save(name: string, text: string | null): void {
  texts.set(name, text);
  try {
    sessionStorage.removeItem(name);
    if (text !== null) sessionStorage.setItem(name, text);
  } catch {
    // The storage is disabled or full. The draft still lasts until the next reload.
  }
  for (const listener of listeners) listener();
}

/** Unsaved input that belongs to one user and tab, and survives navigation and reloads. null stands for no draft. */
export function useStoredDraft<T>(subject: string): readonly [T | null, (update: (draft: T | null) => T | null) => void] {
  const { clusterId, session } = useConsole();
  const name = `confman_input_${clusterId}_${session.actor.id}_${subject}`;
  const text = useSyncExternalStore(
    subscribe,
    () => load(name),
    () => null,
  );
  return useMemo(() => {
    const parse = (json: string | null): T | null => JSON.parse(json ?? 'null') as T | null;
    const change = (update: (draft: T | null) => T | null): void => {
      const next = update(parse(load(name)));
      save(name, next === null ? null : JSON.stringify(next));
    };
    return [parse(text), change];
  }, [name, text]);
}
