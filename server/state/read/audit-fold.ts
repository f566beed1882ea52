/**
 * Reads audit events as `audit.ts` does. With `fold`, a page that ends inside a large batch also has the rest of that batch. Its events of
 * entries differ only in key, action and revisions, so they are folded into one row, at a fraction of the cost of a row for each.
 */
import { and, desc, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { AuditAction } from '../../../lib/contract/model.ts';
import { prepareEntryIds } from '../audit-ids.ts';
import type { DisposableIndex } from '../search-index/disposable-index.ts';
import { type AuditSource, prepareAudit } from './audit.ts';
import type { FoldedEvent } from './audit-types.ts';
import { ENTRY_ACTIONS } from './changes.ts';

const p = sql.placeholder;

const FOLDED_ACTIONS: ReadonlySet<AuditAction> = new Set([...ENTRY_ACTIONS, 'config.described']);
/** Fewer events are not worth two more reads. */
const FOLDED_MIN = 64;
/** The row that takes the folded events, the few that a command has before its entries, and the first of the next command. */
const TAIL_ROWS = 4;

type ReadAudit = ReturnType<typeof prepareAudit>;

export function prepareFoldingAudit(db: BetterSQLite3Database, source: AuditSource, searchIndex: DisposableIndex | null): ReadAudit {
  const read = prepareAudit(db, source, searchIndex);
  const idsOf = prepareEntryIds(db);
  const { table, fields, where } = source;
  const { key, action, oldRevision, newRevision } = fields;
  const earlierEvents = db
    .select({ key, action, oldRevision, newRevision, isAlike: sql`${fields.namespace} = ${p('namespace')}` })
    .from(table)
    .where(and(where, sql`${fields.id} >= ${p('first')}`, sql`${fields.id} < ${p('below')}`))
    .orderBy(desc(fields.id))
    .prepare();

  return (query, of, point) => {
    const page = read(query, of, point);
    const last = page.rows[query.rowsMax - 1];
    if (query.fold !== true || !page.more || last === undefined || last.ordinal < FOLDED_MIN || !FOLDED_ACTIONS.has(last.action))
      return page;
    const { hlc, index, ordinal, namespace } = last;
    const { first } = idsOf(index, query.of);
    const earlier = earlierEvents.values({ of, namespace, first, below: first + ordinal }) as [...FoldedEvent, isAlike: unknown][];
    const unlike = earlier.findIndex((event) => event[4] !== 1 || !FOLDED_ACTIONS.has(event[1]));
    // The oldest of them is read in full, and takes the others.
    const count = (unlike === -1 ? earlier.length : unlike) - 1;
    if (count < 1) return page;
    const folded = earlier.slice(0, count).map((event): FoldedEvent => [event[0], event[1], event[2], event[3]]);
    const tail = read({ ...query, before: { hlc, index, ordinal: ordinal - count }, rowsMax: TAIL_ROWS }, of, point);
    const rest = tail.rows.filter((row) => row.hlc === hlc);
    const following = tail.rows[rest.length];
    const next = following === undefined ? tail.next : { hlc: following.hlc, index: following.index, ordinal: following.ordinal + 1 };
    const rows = [...page.rows, ...rest.map((row, at) => (at === 0 ? { ...row, folded } : row))];
    return { ...page, rows, more: next !== null, next };
  };
}
