/**
 * Expires old rows. This goes through the log, so that replicas agree on what is deleted.
 *
 * - A revision expires if its key has more than `revisionsPerKey` newer ones, or if it was *superseded* before `revisionsBeforeMs`. Its age
 *   counts from the moment at which its value was replaced. Otherwise the first change of an old value would at once remove the value that
 *   it replaced. The newest revision of a key always stays.
 * - An audit event expires by the time of its stamp.
 * - The record of an idempotent request expires if it is older than `idempotencyBeforeMs` and not among the newest `idempotencyKeep`.
 *   Neither setting may be below what the API promises.
 */
import type { CommandBody, CommandResult } from '../types.ts';
import { formatClock } from '../../clock/hlc.ts';
import { expireArchives } from '../shards/apply/archive.ts';
import type { ApplyContext, Budget } from './context.ts';
import { expireMovedHistory } from '../shards/apply/ranges.ts';
import { expirePeople } from '../identity/apply/people.ts';
import { expireRequests } from '../change-requests/retention.ts';
import { REVIEW_LEVEL } from '../levels.ts';
import { auditPosition } from '../audit-ids.ts';

type ExpireBody = Extract<CommandBody, { type: 'expire' }>;

/** Shortest time for which the API promises to know an idempotent request, whatever the settings say. */
export const IDEMPOTENCY_AGE_MS_MIN = 24 * 3_600_000;
export const IDEMPOTENCY_KEEP_MIN = 10_000;

/** Minimum number of revisions for which an index answers `longHistories` (`entries_long` in entries/schema.ts). */
const LONG_HISTORY_INDEXED = 16;

/** Number of rows that are read from the database at a time. */
const PAGE_ROWS = 256;

/**
 * Index of this group's log at which the revisions below this one were superseded. Revisions from another group belong to every state since
 * they came.
 */
function supersededIndexOf(
  context: ApplyContext,
  entry: { readonly namespace: string; readonly key: string },
  revision: number,
  superseding: { readonly positionIndex: number; readonly origin: string | null } | undefined,
): number {
  if (superseding === undefined) return context.position.index;
  if (superseding.origin === null) return superseding.positionIndex;
  return context.statements.lastLocalBelow.get({ ...entry, revision })?.index ?? 0;
}

/** Removes the revisions of a key below `revision`. Returns their number. */
function dropBelow(
  context: ApplyContext,
  entry: { readonly namespace: string; readonly key: string },
  revision: number,
  superseding: { readonly positionIndex: number; readonly origin: string | null } | undefined,
): number {
  const supersededIndex = supersededIndexOf(context, entry, revision, superseding);
  const { changes } = context.statements.dropRevisionsBelow.run({ ...entry, revision });
  if (changes === 0) return 0;
  context.statements.stops.dropBelow.run({ ...entry, revision, level: context.progress.level });
  context.statements.raiseOldest.run({ ...entry, revision });
  context.progress.historyFloorIndex = Math.max(context.progress.historyFloorIndex, supersededIndex);
  return changes;
}

/** Goes through all revisions once, in the order in which they were written, and removes those that each of them superseded long ago. */
function expireByAge(context: ApplyContext, beforeMs: number, budget: Budget): number {
  let dropped = 0;
  while (budget.rows > 0) {
    const rows = context.statements.revisionsAfter.all({ id: context.progress.expiredRevisionId, rows: Math.min(budget.rows, PAGE_ROWS) });
    for (const row of rows) {
      if (row.timeMs >= beforeMs) return dropped;
      if (row.revision > 1) dropped += dropBelow(context, row, row.revision, row);
      context.progress.expiredRevisionId = row.id;
      budget.rows--;
    }
    if (rows.length < PAGE_ROWS) return dropped;
  }
  return dropped;
}

function expireByCount(context: ApplyContext, revisionsPerKey: number, budget: Budget): number {
  const { statements } = context;
  const keep = Math.max(1, revisionsPerKey);
  const longHistories = keep >= LONG_HISTORY_INDEXED ? statements.longHistories : statements.longHistoriesScan;
  let dropped = 0;
  for (const head of longHistories.all({ keep, rows: budget.rows })) {
    if (budget.rows <= 0) break;
    const oldest = Math.min(head.revision - keep + 1, head.oldestRevision + budget.rows);
    const superseding = statements.revision.get({ namespace: head.namespace, key: head.key, revision: oldest });
    const removed = dropBelow(context, head, oldest, superseding);
    budget.rows -= removed;
    dropped += removed;
  }
  return dropped;
}

function expireAudit(context: ApplyContext, beforeMs: number, budget: Budget): number {
  if (budget.rows <= 0) return 0;
  const rows = context.statements.auditBefore.all({ hlc: formatClock({ ms: beforeMs, counter: 0 }, ''), rows: budget.rows });
  const last = rows.at(-1);
  if (last === undefined) return 0;
  const { changes } = context.statements.dropAuditTo.run({ id: last.id });
  budget.rows -= changes;
  context.progress.auditFloorIndex = auditPosition(last.id).index;
  return changes;
}

function expireIdempotency(context: ApplyContext, body: ExpireBody, budget: Budget): number {
  if (budget.rows <= 0) return 0;
  const beforeMs = Math.min(body.idempotencyBeforeMs, context.timeMs - IDEMPOTENCY_AGE_MS_MIN);
  const newest = context.statements.newestRecorded.get()?.id ?? 0;
  const rows = context.statements.recordedBefore.all({
    id: newest - Math.max(body.idempotencyKeep, IDEMPOTENCY_KEEP_MIN),
    rows: budget.rows,
  });
  // Records are in the order of their arrival. One that came with a move may be older than the one before it.
  const firstRecent = rows.findIndex((row) => row.stampMs >= beforeMs);
  const last = rows[(firstRecent === -1 ? rows.length : firstRecent) - 1];
  if (last === undefined) return 0;
  const { changes } = context.statements.dropRecordedTo.run({ id: last.id });
  budget.rows -= changes;
  return changes;
}

/**
 * Finds the time of each namespace's last change in revisions from before command level 3. The newest come first, and each is read once.
 */
function backfillChangeTimes({ statements, progress }: ApplyContext, budget: Budget): void {
  while (progress.undatedRevisionId > 0 && budget.rows > 0) {
    const rows = statements.revisionsUpTo.all({ id: progress.undatedRevisionId, rows: Math.min(budget.rows, PAGE_ROWS) });
    const newest = new Map(rows.toReversed().map(({ namespace, timeMs }) => [namespace, timeMs]));
    for (const [namespace, changedMs] of newest) statements.dateNamespace.run({ namespace, changedMs });
    budget.rows -= rows.length;
    progress.undatedRevisionId = (rows.at(-1)?.id ?? 1) - 1;
  }
}

export function applyExpire(context: ApplyContext, body: ExpireBody): CommandResult {
  const budget: Budget = { rows: body.rowsMax };
  const ownRevisions = expireByCount(context, body.revisionsPerKey, budget) + expireByAge(context, body.revisionsBeforeMs, budget);
  const ownEvents = expireAudit(context, body.auditBeforeMs, budget);
  const requests = expireIdempotency(context, body, budget);
  const archived = expireArchives(context, body, budget);
  const [revisions, events] = [ownRevisions + archived.revisions, ownEvents + archived.events];
  expireMovedHistory(context, body.revisionsBeforeMs, budget);
  if (context.isNumbered) {
    expirePeople(context, budget);
    backfillChangeTimes(context, budget);
  }
  if (context.progress.level >= REVIEW_LEVEL && budget.rows > 0) expireRequests(context, body, budget);
  if (revisions + events + requests > 0) {
    context.audit({
      action: 'retention.applied',
      count: revisions + events + requests,
      message: `dropped ${revisions} revisions, ${events} audit events, ${requests} request records`,
    });
  }
  return budget.rows <= 0 ? { kind: 'done', more: true } : { kind: 'done' };
}
