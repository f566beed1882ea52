'use client';

import { useMemo, useSyncExternalStore } from 'react';
import type { Edit } from '../../../lib/changes/edit.ts';
import { changesNothing, editId } from '../../../lib/changes/edit.ts';
import { useConsole } from '../../shell/console-provider.tsx';

type Edits = ReadonlyMap<string, Edit>;

const NONE: Edits = new Map();
const stores = new Map<string, Edits>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function load(store: string): Edits {
  let edits = stores.get(store);
  try {
    edits ??= new Map((JSON.parse(sessionStorage.getItem(store) ?? '[]') as readonly Edit[]).map((edit) => [editId(edit), edit]));
  } catch {
    edits = NONE;
  }
  stores.set(store, edits);
  return edits;
}

function update(store: string, added: readonly Edit[], dropped: readonly Pick<Edit, 'namespace' | 'key'>[]): void {
  const edits = new Map(load(store));
  for (const edit of dropped) edits.delete(editId(edit));
  for (const edit of added) {
    // Editing a cell again keeps its first base, so that a change in between is still detected.
    const next = { ...(edits.get(editId(edit)) ?? edit), after: edit.after };
    if (changesNothing(next)) edits.delete(editId(edit));
    else edits.set(editId(edit), next);
  }
  stores.set(store, edits);
  try {
    sessionStorage.removeItem(store);
    if (edits.size > 0) sessionStorage.setItem(store, JSON.stringify([...edits.values()]));
  } catch {
    // The storage is disabled or full. The edits still last until the next reload.
  }
  for (const listener of listeners) listener();
}

export interface PendingEdits {
  readonly edits: Edits;
  readonly add: (edits: readonly Edit[]) => void;
  readonly drop: (edits: readonly Pick<Edit, 'namespace' | 'key'>[]) => void;
}

/** Unsaved edits of table cells. They belong to one user and tab, and survive navigation and reloads. */
export function usePendingEdits(): PendingEdits {
  const { clusterId, session } = useConsole();
  const store = `confman_edits_${clusterId}_${session.actor.id}`;
  const edits = useSyncExternalStore(
    subscribe,
    () => load(store),
    () => NONE,
  );
  return useMemo(
    () => ({ edits, add: (added) => update(store, added, []), drop: (dropped) => update(store, [], dropped) }),
    [edits, store],
  );
}
