/** Decides whether a promotion would move a key forward, or replace something that the target has decided for itself. */
import { hash } from 'node:crypto';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { RevisionRow } from '../../state/types.ts';

const PAGE_ROWS = 100;
const DELETED = 'deleted';

export interface KeyWrite {
  /** Equal for equal values of one type, and for deletions; null if the value is purged or withheld. */
  readonly content: string | null;
  readonly group: string;
  readonly index: number;
  readonly timeMs: number;
}

/** Writes in different groups are ordered by their time, and not at all within one millisecond. */
function isBefore(a: KeyWrite, b: KeyWrite): boolean {
  return a.group === b.group ? a.index < b.index : a.timeMs < b.timeMs;
}

/**
 * Whether history fails to show that the source had the target's current content first. It does show that if the target has once changed
 * to that content after the source wrote it. A write from before the target last had the content does not count, so an undo in the target
 * changes nothing. A write whose content is unknown may have had it.
 *
 * @param source the retained writes of the key, oldest first, like `target`
 */
export function hasDiverged(source: readonly KeyWrite[], target: readonly KeyWrite[]): boolean {
  const content = target.at(-1)?.content;
  if (content === undefined) return false;
  if (content === null) return true;
  const leads = source.filter((write) => write.content === content);
  let left: KeyWrite | undefined;
  // Every key is absent at first.
  let hasContent = content === DELETED;
  for (const write of target) {
    const had = hasContent;
    hasContent = (write.content ?? content) === content;
    if (had && !hasContent) left = write;
    const since = left;
    if (!had && hasContent && leads.some((lead) => isBefore(lead, write) && (since === undefined || isBefore(since, lead)))) return false;
  }
  return true;
}

function contentOf({ deleted, type, value }: RevisionRow): KeyWrite['content'] {
  return deleted ? DELETED : value === null ? null : `${type} ${hash('sha256', value, 'base64url')}`;
}

/** The retained writes of a key up to a revision, oldest first. The caller has checked the access. */
export async function readWrites(
  { reads }: Services,
  call: Call,
  namespace: string,
  key: string,
  revision: number,
): Promise<readonly KeyWrite[]> {
  const writes: KeyWrite[] = [];
  for (let beforeRevision = revision + 1; beforeRevision > 1;) {
    const query = { type: 'history', namespace, key, beforeRevision, rowsMax: PAGE_ROWS } as const;
    const { data, group } = await reads.scan(namespace, query, withRestricted(call, 'compare'));
    for (const row of data.rows) {
      writes.push({ content: contentOf(row), group: row.group ?? group, index: row.position.index, timeMs: row.timeMs });
      beforeRevision = row.revision;
    }
    if (!data.more) break;
  }
  return writes.toReversed();
}
