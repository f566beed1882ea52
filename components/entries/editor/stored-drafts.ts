/**
 * Keeps unsaved drafts in the browser, one for each tab, so that two tabs with the same entry never overwrite each other. A tab takes over
 * the drafts that others have left.
 */
import type { Draft } from './draft.ts';
import { ENTRY_TYPES } from '../../../lib/contract/model.ts';

/** The part of `localStorage` that drafts need. */
export type DraftStorage = Pick<Storage, 'length' | 'key' | 'getItem' | 'setItem' | 'removeItem'>;

interface StoredDraft {
  /** Name in the storage. */
  readonly at: string;
  readonly draft: Draft;
  readonly savedMs: number;
}

/** Drafts of one entry. */
export class StoredDrafts {
  readonly #storage: DraftStorage;
  readonly #name: string;
  readonly #ownKey: string;

  /**
   * @param name name of the entry's drafts
   * @param tab name of this tab
   */
  constructor(storage: DraftStorage, name: string, tab: string) {
    this.#storage = storage;
    this.#name = name;
    this.#ownKey = `${name}#${tab}`;
  }

  /** Returns the draft of this tab, or takes over the newest one that another tab has left; null if there is none. */
  take(): Draft | null {
    const all = this.#readAll();
    const ownDraft = all.find(({ at }) => at === this.#ownKey);
    const chosen = ownDraft ?? all[0];
    if (chosen === undefined) return null;
    // The same text may be there twice, because a tab that is still open keeps a draft that another one has taken over.
    for (const { at, draft } of all) if (at !== this.#ownKey && isSame(draft, chosen.draft)) this.#storage.removeItem(at);
    if (ownDraft === undefined) this.store(chosen.draft, chosen.savedMs);
    return chosen.draft;
  }

  /**
   * Leaves the draft of this tab to others, and takes over the oldest of theirs; null if there is none.
   *
   * @param unusedTabName a name that no tab has
   */
  exchange(unusedTabName: string): Draft | null {
    const all = this.#readAll();
    const ownDraft = all.find(({ at }) => at === this.#ownKey);
    const next = all.findLast(({ at }) => at !== this.#ownKey);
    if (next === undefined) return null;
    if (ownDraft !== undefined) this.#write(`${this.#name}#${unusedTabName}`, ownDraft.draft, ownDraft.savedMs);
    this.#storage.removeItem(next.at);
    this.store(next.draft, next.savedMs);
    return next.draft;
  }

  /** Number of drafts that are not the one of this tab. */
  countOthers(): number {
    return this.#readAll().filter(({ at }) => at !== this.#ownKey).length;
  }

  store(draft: Draft | null, nowMs: number): void {
    if (draft === null) this.#storage.removeItem(this.#ownKey);
    else this.#write(this.#ownKey, draft, nowMs);
  }

  /** Whether an event of the storage says that another tab has taken over the draft of this one. */
  isTaken({ key, newValue }: Pick<StorageEvent, 'key' | 'newValue'>): boolean {
    return key === this.#ownKey && newValue === null;
  }

  #write(storageKey: string, draft: Draft, savedMs: number): void {
    this.#storage.setItem(storageKey, JSON.stringify({ ...draft, newer: null, savedMs }));
  }

  /** All drafts of the entry, newest first. */
  #readAll(): readonly StoredDraft[] {
    const names = Array.from({ length: this.#storage.length }, (_, at) => this.#storage.key(at) ?? '');
    return names
      .filter((storageKey) => storageKey === this.#name || storageKey.startsWith(`${this.#name}#`))
      .flatMap((storageKey) => parseStored(storageKey, this.#storage.getItem(storageKey)) ?? [])
      .toSorted((a, b) => b.savedMs - a.savedMs);
  }
}

function isSame(a: Draft, b: Draft): boolean {
  return a.value === b.value && a.type === b.type && a.base?.version === b.base?.version;
}

function parseStored(storageKey: string, text: string | null): StoredDraft | null {
  try {
    const content: unknown = JSON.parse(text ?? 'null');
    if (typeof content !== 'object' || content === null) return null;
    const { base, value, type, savedMs = 0 } = content as Partial<Draft & { savedMs: number }>;
    if (typeof value !== 'string' || type === undefined || !ENTRY_TYPES.includes(type)) return null;
    if (base !== null && (typeof base !== 'object' || typeof base.version !== 'string' || typeof base.value !== 'string')) return null;
    return { at: storageKey, draft: { base, value, type, newer: null }, savedMs };
  } catch {
    return null;
  }
}

const TAB_FIELD = 'confman_tab';
let ownTab: string | null = null;

export function newTabName(): string {
  return Math.random().toString(36).slice(2);
}

/**
 * Returns the name of this tab, which outlives a reload. While the page is open, the tab's storage does not contain it, because a browser
 * that duplicates a tab copies that storage.
 */
export function tabName(): string {
  if (ownTab !== null) return ownTab;
  const name = sessionStorage.getItem(TAB_FIELD) ?? newTabName();
  sessionStorage.removeItem(TAB_FIELD);
  window.addEventListener('pagehide', () => sessionStorage.setItem(TAB_FIELD, name));
  // The browser has kept this page and shows it again.
  window.addEventListener('pageshow', ({ persisted }) => (persisted ? sessionStorage.removeItem(TAB_FIELD) : undefined));
  ownTab = name;
  return name;
}
