/** Finds the entries that may contain a text: through the index, and by reading the changes that the index has not seen yet. */
import type { NameRange } from '../access.ts';
import type { Connection } from '../database.ts';
import type { Query } from '../types.ts';
import type { EntryName } from '../../../lib/contract/paths.ts';
import type { DisposableIndex } from './disposable-index.ts';

export interface CandidateFinder {
  /**
   * Entries in order, after the one from which the search continues. Some may not contain the text, but none that does is missing. Null if
   * the index cannot help.
   */
  find(query: Query<'search'>, asOf: number | null, ranges: readonly NameRange[]): readonly EntryName[] | null;
  /** Number of further scans that a search may make without the index. */
  readonly extraScans: number;
  /** Whether the index is absent, or too far behind to be used. */
  isBehind(): boolean;
}

/** Maximum number of entries for which the index is used. A more frequent text is found soon without it. */
const CANDIDATES_MAX = 2_000;
/** Maximum number of changes that the index has not seen, or that came after the queried state. */
const CHANGES_MAX = 5_000;
const EXTRA_SCANS = 100;

interface ChangedEntry extends EntryName {
  readonly id: number;
  readonly deleted: number;
  readonly positionIndex: number;
  readonly origin: string | null;
}

function compare(a: EntryName, b: EntryName): number {
  if (a.namespace !== b.namespace) return a.namespace < b.namespace ? -1 : 1;
  return Buffer.compare(Buffer.from(a.key), Buffer.from(b.key));
}

export function prepareCandidates({ sqlite }: Connection, index: DisposableIndex | null): CandidateFinder {
  if (index === null) return { find: () => null, extraScans: 0, isBehind: () => false };
  const selectById = sqlite.prepare('SELECT namespace, key FROM revisions WHERE id = ?');
  const selectUnseen = sqlite.prepare(`SELECT id FROM revisions WHERE id > ? LIMIT 1 OFFSET ${CHANGES_MAX}`);
  const selectLatest = sqlite.prepare(
    'SELECT id, namespace, key, deleted, position_index AS positionIndex, origin FROM revisions ORDER BY id DESC LIMIT ?',
  );

  /** Entries that have changed since the index saw them, or since `asOf`; null if there are too many. */
  function changedSince(asOf: number | null): readonly EntryName[] | null {
    const changed: EntryName[] = [];
    for (const row of selectLatest.iterate(CHANGES_MAX + 1) as IterableIterator<ChangedEntry>) {
      // Deletions of a whole namespace may be written after later changes.
      const isOlder = asOf === null || (row.origin === null && row.deleted === 0 && row.positionIndex <= asOf);
      if (isOlder && row.id <= (index as DisposableIndex).seenRevision) return changed;
      changed.push(row);
    }
    return changed.length > CHANGES_MAX ? null : changed;
  }

  return {
    extraScans: EXTRA_SCANS,
    isBehind: () => index.seenRevision === 0 || selectUnseen.get(index.seenRevision) !== undefined,
    find: ({ search, prefix, after }, asOf, ranges) => {
      const ids = index.revisionsWith(search, CANDIDATES_MAX);
      if (ids === null) return null;
      const changed = changedSince(asOf);
      if (changed === null) return null;
      const indexed = ids.flatMap((id) => (selectById.get(id) as EntryName | undefined) ?? []);
      const candidates = new Map<string, EntryName>();
      for (const entry of [...indexed, ...changed]) {
        const { namespace, key } = entry;
        const isInRange = key.startsWith(prefix) && ranges.some(({ from, to }) => namespace >= from && (to === null || namespace < to));
        if (isInRange && (after === null || compare(entry, after) > 0)) candidates.set(`${namespace}\n${key}`, entry);
      }
      return [...candidates.values()].toSorted(compare);
    },
  };
}
