'use client';

import { useMemo, useSyncExternalStore } from 'react';
import { useConsole } from './console-provider.tsx';

const drafts = new Map<string, unknown>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function load(name: string): unknown {
  try {
    if (!drafts.has(name)) drafts.set(name, JSON.parse(sessionStorage.getItem(name) ?? 'null'));
  } catch {
    drafts.set(name, null);
  }
  return drafts.get(name);
}

function save(name: string, draft: unknown): void {
  drafts.set(name, draft);
  try {
    sessionStorage.removeItem(name);
    if (draft !== null) sessionStorage.setItem(name, JSON.stringify(draft));
  } catch {
    // The storage is disabled or full. The draft still lasts until the next reload.
  }
  for (const listener of listeners) listener();
}

/** Unsaved input that belongs to one user and tab, and survives navigation and reloads. null stands for no draft. */
export function useStoredDraft<T>(subject: string): readonly [T | null, (update: (draft: T | null) => T | null) => void] {
  const { clusterId, session } = useConsole();
  const name = `confman_${subject}_${clusterId}_${session.actor.id}`;
  const draft = useSyncExternalStore(
    subscribe,
    () => load(name) as T | null,
    () => null,
  );
  return useMemo(() => [draft, (update) => save(name, update(load(name) as T | null))], [name, draft]);
}
