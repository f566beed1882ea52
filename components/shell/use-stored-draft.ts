'use client';

import { useCallback, useMemo, useSyncExternalStore } from 'react';
import { useConsole } from './console-provider.tsx';

type Drafts = Readonly<Record<string, unknown>>;

const NO_DRAFTS: Drafts = {};
const byOwner = new Map<string, Drafts>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function load(owner: string): Drafts {
  if (!byOwner.has(owner)) {
    const drafts: Record<string, unknown> = {};
    byOwner.set(owner, drafts);
    try {
      for (const [name, text] of Object.entries<string>(sessionStorage))
        if (name.endsWith(owner)) drafts[name.slice('confman_'.length, -owner.length)] = JSON.parse(text);
    } catch {
      // The storage is disabled or damaged.
    }
  }
  return byOwner.get(owner) as Drafts;
}

function save(owner: string, drafts: Drafts): void {
  const before = load(owner);
  byOwner.set(owner, drafts);
  for (const subject of Object.keys({ ...before, ...drafts }))
    try {
      if (before[subject] === drafts[subject]) continue;
      sessionStorage.removeItem(`confman_${subject}${owner}`);
      if (subject in drafts) sessionStorage.setItem(`confman_${subject}${owner}`, JSON.stringify(drafts[subject]));
    } catch {
      // The storage is disabled or full. The draft still lasts until the next reload.
    }
  for (const listener of listeners) listener();
}

/** Unsaved input by its subject. It belongs to one user and tab, and survives navigation and reloads. */
export function useStoredDrafts(): readonly [Drafts, (update: (drafts: Drafts) => Drafts) => void] {
  const { clusterId, draftOwner } = useConsole();
  const owner = `_${clusterId}_${draftOwner}`;
  const drafts = useSyncExternalStore(
    subscribe,
    () => load(owner),
    () => NO_DRAFTS,
  );
  return useMemo(() => [drafts, (update) => save(owner, update(load(owner)))], [owner, drafts]);
}

/** One draft, or null. `UnsavedMenu` needs a label for each kind of subject. */
export function useStoredDraft<T>(subject: string): readonly [T | null, (update: (draft: T | null) => T | null) => void] {
  const [drafts, updateAll] = useStoredDrafts();
  const change = useCallback(
    (update: (draft: T | null) => T | null) =>
      updateAll(({ [subject]: draft = null, ...others }) => {
        const next = update(draft as T | null);
        return next === null ? others : { ...others, [subject]: next };
      }),
    [subject, updateAll],
  );
  return [(drafts[subject] ?? null) as T | null, change];
}
