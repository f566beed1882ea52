import type { Entry, EntryType } from '../../../lib/contract/model.ts';

/** Version of an entry that somebody knows: the one that the page has shown first, or that they have saved last. */
export interface SeenRevision {
  readonly revision: number;
  readonly value: string;
  readonly type: EntryType;
}

export function seenRevisionOf({ revision, value = '', type }: Entry): SeenRevision {
  return { revision, value, type };
}

/**
 * Returns the entry if somebody else has changed it since it was seen, and null otherwise. Revisions only increase, so a read that is older
 * than one's own save is not a change.
 */
export function changedSince(seen: SeenRevision | null, entry: Entry | null): Entry | null {
  return seen === null || entry === null || entry.revision <= seen.revision ? null : entry;
}
