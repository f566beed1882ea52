/** The mark of `apply` on a namespace, and the stops that other writes get there. Below command level 14, no namespace has a mark. */
import type { ApplyContext } from '../apply/context.ts';
import type { DeletionRow } from '../entries/deletions.ts';
import { entryIdsAtLevel } from '../audit-ids.ts';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';
import { managedNamespaces, stops } from './schema.ts';
import type { StoredStop } from './store.ts';

type Writer = Pick<StoredStop, 'actorId' | 'actor' | 'timeMs' | 'change'>;

export function isAtManagedLevel({ progress }: ApplyContext): boolean {
  return progress.level >= MANAGED_LEVEL;
}

export function isMarked(context: ApplyContext, namespace: string): boolean {
  return isAtManagedLevel(context) && context.markedSinceMs(namespace) !== null;
}

export function mark(context: ApplyContext, namespace: string): void {
  if (isAtManagedLevel(context) && !isMarked(context, namespace)) context.store(managedNamespaces, { namespace, sinceMs: context.timeMs });
}

export function unmark(context: ApplyContext, namespace: string): void {
  if (isMarked(context, namespace)) context.store(managedNamespaces, { namespace, sinceMs: null });
}

/** Replaces the key's one row for ordinary writes. The other stops of the key stay. @param live the revision that was written */
export function stopOrdinary(context: ApplyContext, namespace: string, key: string, live: number, writer: Writer): void {
  context.store(stops, {
    namespace,
    key,
    number: 0,
    iteration: 0,
    revision: 0,
    live,
    reveals: 0,
    cause: 'overwritten',
    isEnded: 0,
    ...writer,
  });
}

/** Stops keys that have just got their deletions, if their namespace had the mark when it was deleted. */
export function stopDeleted(
  context: ApplyContext,
  { namespace, positionIndex, author: actor, timeMs }: Pick<DeletionRow, 'namespace' | 'positionIndex' | 'author' | 'timeMs'>,
  keys: readonly { readonly key: string }[],
): void {
  if (!isAtManagedLevel(context) || (context.markedSinceMs(namespace) ?? Infinity) > timeMs) return;
  const { statements, progress } = context;
  const event = statements.stops.event.get({ id: entryIdsAtLevel(positionIndex, progress.level).first });
  const writer = { actorId: event?.actorId ?? '', actor, timeMs, change: event?.change ?? null };
  for (const { key } of keys) {
    const head = statements.head.get({ namespace, key });
    // A sweep also passes the keys that were written after the deletion.
    if (head?.deleted === 1) stopOrdinary(context, namespace, key, head.revision, writer);
  }
}
