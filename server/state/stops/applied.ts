/** Finds out whether `apply` has written a revision. */
import { and, eq, inArray, isNull, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { isApplyId } from '../../../lib/contract/stops.ts';
import { possibleFirstIds } from '../audit-ids.ts';
import { prepareRequestStore } from '../change-requests/store.ts';
import { revisions } from '../entries/schema.ts';
import { audit } from '../schema.ts';

const p = sql.placeholder;

/** Only the audit log knows, so the result is false once the event has expired, or the namespace has moved. */
export function prepareIsApplied(db: BetterSQLite3Database): (namespace: string, key: string, revision: number) => boolean {
  const requests = prepareRequestStore(db);
  const isNamed = and(eq(revisions.namespace, p('namespace')), eq(revisions.key, p('key')), eq(revisions.revision, p('revision')));
  const position = db
    .select({ index: revisions.positionIndex })
    .from(revisions)
    .where(and(isNamed, isNull(revisions.origin)))
    .prepare();
  const firstEvent = db
    .select({ requestId: audit.requestId, number: audit.request })
    .from(audit)
    .where(inArray(audit.id, [p('narrow'), p('wide')]))
    .prepare();
  return (namespace, key, revision) => {
    const row = position.get({ namespace, key, revision });
    if (row === undefined) return false;
    const [narrow, wide] = possibleFirstIds(row.index);
    const { requestId = '', number = null } = firstEvent.get({ narrow, wide }) ?? {};
    if (number === null) return isApplyId(requestId);
    const head = requests.head({ namespace, number });
    if (head?.origin !== 'apply') return false;
    // A user may have edited the key.
    return head.iteration === 1 || requests.changes(head).some((one) => one.key === key && one.iteration === 1);
  };
}
