/** What a write or a publication does to the stops of its keys, from command level 14 on. */
import { isApplyId } from '../../../lib/contract/stops.ts';
import type { ApplyContext } from '../apply/context.ts';
import type { StoredChange } from '../change-requests/store.ts';
import type { RequestHead } from '../change-requests/types.ts';
import { findHead } from '../entries/apply/entries.ts';
import type { Change, CommandResult, Settled } from '../types.ts';
import { isAtManagedLevel, isMarked, mark, stopOrdinary } from './marks.ts';
import { end } from './record.ts';

const keyOf = (change: Change): string => (change.op === 'delete' ? change.key : change.entry.key);
const revisionOf = (change: Change): number => (change.op === 'delete' ? change.revision : change.entry.revision);

function endStopsOf(context: ApplyContext, namespace: string, keys: readonly string[]): void {
  for (const key of context.mayHaveStops(namespace) ? keys : [])
    for (const stop of context.statements.stops.ofKey.all({ namespace, key })) end(context, stop);
}

/** @param spared keys that need no such stop @returns the changes that it has stopped */
function stopChanges(context: ApplyContext, namespace: string, changes: readonly Change[], spared: ReadonlySet<string>): readonly Change[] {
  const { actor, timeMs, change } = context;
  const writer = { actorId: actor.keyId, actor: actor.name, timeMs, change };
  const stopped = changes.filter((one) => (one.op === 'put' || one.op === 'delete') && !spared.has(keyOf(one)));
  for (const one of stopped) stopOrdinary(context, namespace, keyOf(one), revisionOf(one), writer);
  return stopped;
}

/** A direct write of `apply` marks the namespace, and ends the stops of its keys. In a marked namespace, any other stops its keys. */
export function afterWrite(
  context: ApplyContext,
  namespace: string,
  operations: readonly { readonly op?: string; readonly key: string; readonly undoes?: readonly number[] | undefined }[],
  result: CommandResult,
): CommandResult {
  if (result.kind !== 'written' || !isAtManagedLevel(context)) return result;
  const isApply = isApplyId(context.requestId);
  if (!isApply && !isMarked(context, namespace)) return result;
  // An undo has stopped these keys already.
  const undone = new Set(operations.flatMap(({ key, undoes = [] }) => (undoes.length > 0 ? key : [])));
  if (isApply) {
    mark(context, namespace);
    endStopsOf(
      context,
      namespace,
      result.changes.flatMap((one) => (one.op === 'describe' || undone.has(keyOf(one)) ? [] : keyOf(one))),
    );
    return result;
  }
  const stopped = stopChanges(context, namespace, result.changes, undone);
  if (stopped.length === 0) return result;
  const fromApply = stopped.some((one) => context.statements.isApplied(namespace, keyOf(one), revisionOf(one) - 1));
  return { ...result, stopped: { fromApply } };
}

/** The keys for which a request has the values of the files: those that `apply` has proposed, and no user has edited. */
export function appliedKeys(context: ApplyContext, { origin }: RequestHead, changes: readonly StoredChange[]): ReadonlySet<string> {
  if (origin !== 'apply' || !isAtManagedLevel(context)) return new Set();
  return new Set(changes.flatMap(({ op, key, iteration, undoes }) => (op !== 'describe' && iteration === 1 && undoes === null ? key : [])));
}

/** Whether the entries have all that a request of `apply` proposes, so that its publication writes nothing. */
export function hasNothingLeft(context: ApplyContext, head: RequestHead, settled: Settled = []): boolean {
  if (head.origin !== 'apply' || !isAtManagedLevel(context)) return false;
  const keys = new Set(settled.map(({ key }) => key));
  return context.statements.requests.changes(head).every(({ key, description }) => keys.has(key) && description === null);
}

/**
 * The same for a publication, once an undo or an emergency has stopped its keys.
 *
 * @param stopped those keys
 */
export function afterPublication(
  context: ApplyContext,
  head: RequestHead,
  changes: readonly StoredChange[],
  written: readonly Change[],
  stopped: readonly string[],
): void {
  const { namespace } = head;
  if (!isAtManagedLevel(context)) return;
  const applied = appliedKeys(context, head, changes);
  // A request may have been opened before the level rose.
  if (applied.size > 0) mark(context, namespace);
  const changed = new Set(written.map(keyOf));
  // An undo that `apply` has overtaken finds git up to date.
  const overtaken = changes.flatMap(({ key, undoes }) =>
    undoes !== null && !changed.has(key) && context.statements.isApplied(namespace, key, findHead(context, namespace, key)?.revision ?? 0)
      ? key
      : [],
  );
  for (const key of overtaken)
    for (const stop of context.statements.stops.ofKey.all({ namespace, key })) if (stop.revision !== 0) end(context, stop);
  endStopsOf(context, namespace, [...applied]);
  if (isMarked(context, namespace)) stopChanges(context, namespace, written, new Set([...applied, ...stopped]));
}
