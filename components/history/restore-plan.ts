import type { EntryType, Revision } from '../../lib/contract/model.ts';

/** Effect of restoring a revision. */
export interface RestorePlan {
  /** Revision whose value is restored. */
  readonly revision: number;
  /** Number of the new revision, unless somebody else saves first. */
  readonly becomes: number;
  readonly type: EntryType;
  /** Current type of the entry if the restore changes it; null otherwise. */
  readonly typeBefore: EntryType | null;
  /** Whether the key is currently deleted. */
  readonly bringsBack: boolean;
  /** Whether value and type are already the same. */
  readonly same: boolean;
}

/**
 * Returns the effect of restoring a revision.
 *
 * @param newest the newest revision, which may be a deletion
 * @param chosen the revision to restore
 * @returns null if the chosen revision has no value
 */
export function planRestore(newest: Revision, chosen: Revision): RestorePlan | null {
  if (chosen.deleted || chosen.purged === true) return null;
  const typeChanges = !newest.deleted && newest.type !== chosen.type;
  return {
    revision: chosen.revision,
    becomes: newest.revision + 1,
    type: chosen.type,
    typeBefore: typeChanges ? newest.type : null,
    bringsBack: newest.deleted,
    same:
      !newest.deleted && !typeChanges && (chosen.restricted === true ? newest.revision === chosen.revision : newest.value === chosen.value),
  };
}

/** Two revisions that are compared. `from` is 0 for the time before the first revision. */
export interface RevisionPair {
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the revisions that an address asks to compare. By default, these are the newest one and the one before it. If the address names
 * only an older revision, it is compared with the one before it.
 *
 * @param oldest the oldest revision that still exists, if it is known
 */
export function pairFrom(
  requested: { readonly from: string | null; readonly to: string | null },
  newest: number,
  oldest: number | null,
): RevisionPair {
  const to = parseRevision(requested.to, newest) ?? newest;
  const before = to - 1;
  const from = requested.from === '0' ? 0 : parseRevision(requested.from, newest);
  // The revision before the oldest existing one is not available for a comparison.
  return { from: from ?? (oldest !== null && before < oldest ? 0 : before), to };
}

function parseRevision(text: string | null, newest: number): number | null {
  if (text === null || !/^[1-9][0-9]{0,9}$/.test(text)) return null;
  const revision = Number(text);
  return revision <= newest ? revision : null;
}

export type WriteSource = 'console' | 'cli' | 'sdk' | 'api';

/** Returns the program that has made a change. The console, the command line and the client identify themselves in the request id. */
export function sourceOf(requestId: string): WriteSource {
  const name = /^(console|cli|sdk)-/.exec(requestId)?.[1];
  return name === 'console' || name === 'cli' || name === 'sdk' ? name : 'api';
}
