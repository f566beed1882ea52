'use client';

import { useEffect, useEffectEvent, useReducer, useState } from 'react';
import { type Base, type Draft, type DraftAction, draftReducer, isDirty, newDraft } from './draft.ts';
import { StoredDrafts, newTabName, tabName } from './stored-drafts.ts';
import { useStoredDraft } from '../../shell/use-stored-draft.ts';

/** Pause after typing before the draft is stored. */
const STORE_DELAY_MS = 300;

export interface DraftState {
  readonly draft: Draft;
  readonly dispatch: (action: DraftAction) => void;
  /** Whether the shown text is a draft that was kept in this browser. */
  readonly restored: boolean;
  /** Whether the browser keeps other drafts of this entry, from other tabs. */
  readonly hasOthers: boolean;
  /** Shows another stored draft. The one that is shown now is kept. */
  readonly showOther: () => void;
}

const subjectOf = (name: string): string => `editor/${name}`;

/** @param key empty for a new entry */
export function draftNameOf(clusterId: string, namespace: string, key: string): string {
  return `confman_draft_${clusterId}_${JSON.stringify([namespace, key])}`;
}

/** Whether this tab has unsaved input in the draft of that name. */
export function useHasDraft(name: string): boolean {
  return useStoredDraft(subjectOf(name))[0] !== null;
}

/**
 * Keeps a draft in this browser until it is saved or discarded, so that a closed tab, a crash or an expired session loses nothing. Each tab
 * has a draft of its own.
 *
 * @param name name of the draft, which is different for each cluster and entry
 * @param base the entry that was read; null for a new one
 * @param label what the top bar calls the draft
 */
export function useDraft(name: string, base: Base | null, label: string): DraftState {
  const [draft, dispatch] = useReducer(draftReducer, base, (first) => newDraft(first));
  const [restored, setRestored] = useState(false);
  const [loaded, setLoaded] = useState(false);
  const [hasOthers, setHasOthers] = useState(false);

  const restore = useEffectEvent((draftName: string) => {
    const stored = withStoredDrafts(draftName, (drafts) => drafts.take());
    setLoaded(true);
    setHasOthers(withStoredDrafts(draftName, (drafts) => drafts.countOthers() > 0) ?? false);
    if (stored === null || !isDirty(stored) || (stored.value === draft.value && stored.type === draft.type)) return;
    dispatch({ type: 'restored', draft: stored });
    setRestored(true);
  });
  // oxlint-disable-next-line react/set-state-in-effect -- the first render must be the same as that of the server, which has no storage
  useEffect(() => restore(name), [name]);

  useEffect(() => {
    if (base !== null) dispatch({ type: 'read', base });
  }, [base]);

  useEffect(() => {
    // The stored draft must be read first. Otherwise it would be overwritten.
    if (!loaded) return;
    const timer = setTimeout(() => storeDraft(name, draft), STORE_DELAY_MS);
    return () => clearTimeout(timer);
  }, [name, draft, loaded]);

  // When the page is closed, the draft is stored without a pause.
  const storeNow = useEffectEvent(() => {
    if (loaded) storeDraft(name, draft);
  });
  // Another tab takes a draft that looks as if it was left. It is stored again, because this tab still has it.
  const storeAgain = useEffectEvent((event: StorageEvent) => {
    if (isDirty(draft) && withStoredDrafts(name, (drafts) => drafts.isTaken(event)) === true) storeNow();
  });
  useEffect(() => {
    const onHide = (): void => storeNow();
    const onStorage = (event: StorageEvent): void => storeAgain(event);
    window.addEventListener('pagehide', onHide);
    window.addEventListener('storage', onStorage);
    return () => {
      window.removeEventListener('pagehide', onHide);
      window.removeEventListener('storage', onStorage);
      onHide();
    };
  }, []);

  const [subject] = useState(subjectOf(name));
  const [, updateLink] = useStoredDraft(subject);
  const list = useEffectEvent((on: boolean) => updateLink(() => (on ? { label, href: location.pathname + location.search } : null)));
  const dirty = isDirty(draft);
  useEffect(() => (loaded ? list(dirty) : undefined), [loaded, dirty]);

  const showOther = (): void => {
    storeDraft(name, draft);
    const other = withStoredDrafts(name, (drafts) => drafts.exchange(newTabName()));
    setHasOthers(withStoredDrafts(name, (drafts) => drafts.countOthers() > 0) ?? false);
    if (other === null) return;
    dispatch({ type: 'discarded' });
    dispatch({ type: 'restored', draft: other });
    setRestored(true);
  };

  return { draft, dispatch, restored: restored && isDirty(draft), hasOthers, showOther };
}

/** Works with the stored drafts of an entry; null if the storage is disabled or full. The page still has the text then. */
function withStoredDrafts<T>(name: string, work: (drafts: StoredDrafts) => T): T | null {
  try {
    return work(new StoredDrafts(localStorage, name, tabName()));
  } catch {
    return null;
  }
}

function storeDraft(name: string, draft: Draft): void {
  withStoredDrafts(name, (drafts) => drafts.store(isDirty(draft) ? draft : null, Date.now()));
}
