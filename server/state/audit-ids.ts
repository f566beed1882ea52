/**
 * Converts between the position of an audit event and `audit.id`, which rises in the order of the log. There are two forms:
 *
 *     narrow   index * 256 + ordinal             below `CHANGES_LEVEL`
 *     wide     2^48 + index * 1024 + ordinal     from the entry that raises the level on
 *
 * An id shows its form, so it keeps its meaning in archives, backups and cursors. The numbers are part of the stored format.
 */
import { and, asc, eq, gte, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { COMMAND_EVENTS_MAX } from '../../lib/contract/batch-limits.ts';
import { CHANGES_LEVEL } from './levels.ts';
import { assert } from '../../lib/kernel/assert.ts';
import { audit } from './schema.ts';
import { archivedEvents } from './shards/schema.ts';

interface IdForm {
  readonly base: number;
  readonly ordinals: number;
}

const NARROW: IdForm = { base: 0, ordinals: 256 };
const WIDE: IdForm = { base: 2 ** 48, ordinals: 1024 };

assert(COMMAND_EVENTS_MAX < WIDE.ordinals, 'the ids of an entry suffice for its events, and for that of a restore');

/** The ids that the events of one log entry can have, both inclusive. */
export interface EntryIds {
  readonly first: number;
  readonly last: number;
}

function idsIn({ base, ordinals }: IdForm, index: number): EntryIds {
  const first = base + index * ordinals;
  return { first, last: first + ordinals - 1 };
}

/** Ids for the events of an entry that leaves the state at this command level. */
export function entryIdsAtLevel(index: number, level: number): EntryIds {
  return idsIn(level < CHANGES_LEVEL ? NARROW : WIDE, index);
}

/** The id of an entry's first event in both forms. At most one of them exists. */
export function possibleFirstIds(index: number): [narrow: number, wide: number] {
  return [idsIn(NARROW, index).first, idsIn(WIDE, index).first];
}

/** Position of an audit row in the log. */
export function auditPosition(id: number): { readonly index: number; readonly ordinal: number } {
  const { base, ordinals } = id < WIDE.base ? NARROW : WIDE;
  return { index: Math.floor((id - base) / ordinals), ordinal: (id - base) % ordinals };
}

/** Log index of the column `id`, in SQL. */
export const AUDIT_INDEX_SQL = `iif(id < ${WIDE.base}, id / ${NARROW.ordinals}, (id - ${WIDE.base}) / ${WIDE.ordinals})`;

/** Whether all events of the entry at `index` are at or below an id. */
export function isPastEntry(id: number, index: number): boolean {
  return auditPosition(id + 1).index > index;
}

/**
 * Returns a function that finds the ids of an entry, as bounds for a query: stored events of earlier entries are below them, and those of
 * later entries above. `archived` names a retired group.
 */
export function prepareEntryIds(db: BetterSQLite3Database): (index: number, archived?: string | null) => EntryIds {
  const own = db.select({ id: audit.id }).from(audit).where(gte(audit.id, WIDE.base)).orderBy(asc(audit.id)).prepare();
  const inArchive = db
    .select({ id: archivedEvents.id })
    .from(archivedEvents)
    .where(and(eq(archivedEvents.groupId, sql.placeholder('archived')), gte(archivedEvents.id, WIDE.base)))
    .orderBy(asc(archivedEvents.id))
    .prepare();
  return (index, archived = null) => {
    const firstWide = archived === null ? own.get() : inArchive.get({ archived });
    return idsIn(firstWide === undefined || index < auditPosition(firstWide.id).index ? NARROW : WIDE, index);
  };
}
