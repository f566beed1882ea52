/** Retention of change requests. */
import type { ApplyContext, Budget } from '../apply/context.ts';
import { changeRequests } from './schema.ts';

/** @returns the number of removed rows */
export function removeRequest(
  { statements, progress }: ApplyContext,
  name: { readonly namespace: string; readonly number: number },
): number {
  const removed = statements.requests.removals.reduce((sum, removal) => sum + removal.run(name).changes, 0);
  return removed + statements.stops.dropOfRequest.run({ ...name, level: progress.level }).changes;
}

/** Removes finished requests that are as old as expired audit events, each as a whole. */
export function expireRequests(context: ApplyContext, { auditBeforeMs }: { readonly auditBeforeMs: number }, budget: Budget): void {
  const { requests } = context.statements;
  for (const name of requests.endedBefore.all({ beforeMs: auditBeforeMs, rows: budget.rows })) {
    if (budget.rows <= 0) return;
    // A request that a move is still bringing may be reopened in the group that owns it.
    if (!context.owns(name.namespace)) continue;
    const isNewest = requests.newest.get(name)?.number === name.number;
    budget.rows -= removeRequest(context, name);
    if (isNewest)
      context.store(changeRequests, {
        ...name,
        state: 'expired',
        createdMs: 0,
        endedMs: Number.MAX_SAFE_INTEGER,
        automatic: 0,
        head: null,
      });
  }
}
