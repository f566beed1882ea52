/** Declarations and retention of the tables of change requests. */
import type { ApplyContext } from '../apply/context.ts';
import type { Budget } from '../shards/apply/sweep.ts';
import type { TableDeclaration } from '../tables/declaration.ts';
import { changeRequests, requestChanges, requestSteps } from './schema.ts';

/** Removes finished requests that are as old as expired audit events, each as a whole. */
function expireRequests(context: ApplyContext, { auditBeforeMs }: { readonly auditBeforeMs: number }, budget: Budget): void {
  const { requests } = context.statements;
  for (const name of requests.endedBefore.all({ beforeMs: auditBeforeMs, rows: budget.rows })) {
    if (budget.rows <= 0) return;
    // A request that a move is still bringing may be reopened in the group that keeps it.
    if (!context.keeps(name.namespace)) continue;
    const isNewest = requests.newest.get(name)?.number === name.number;
    for (const removal of requests.removals) budget.rows -= removal.run(name).changes;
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

const MOVING = { since: 4, move: 'with-namespace' } as const;

export const REQUEST_TABLES: readonly TableDeclaration[] = [
  { ...MOVING, table: changeRequests, key: [changeRequests.namespace, changeRequests.number], retention: expireRequests },
  {
    ...MOVING,
    table: requestChanges,
    added: [{ since: 5, column: requestChanges.envelope }],
    key: [requestChanges.namespace, requestChanges.number, requestChanges.key, requestChanges.iteration],
    retention: 'with their request',
  },
  {
    ...MOVING,
    table: requestSteps,
    key: [requestSteps.namespace, requestSteps.number, requestSteps.step],
    retention: 'with their request',
  },
];
