/** Records and ends stops. Below command level 12, none of this does anything. */
import { STOPS_LEVEL } from '../levels.ts';
import { type StopCause, binds, isBlaming } from '../../../lib/contract/stops.ts';
import type { ApplyContext } from '../apply/context.ts';
import { entryIdsAtLevel } from '../audit-ids.ts';
import type { RequestHead } from '../change-requests/types.ts';
import { liveRevision } from '../entries/apply/entries.ts';
import type { CommandResult } from '../types.ts';
import { stops } from './schema.ts';
import type { StoredStop } from './store.ts';
import type { StopName } from './types.ts';

/** Who has stopped a value, how and when. */
export type Stopper = Pick<StoredStop, 'cause' | 'actorId' | 'actor' | 'timeMs'>;

export function hasStops({ progress }: ApplyContext): boolean {
  return progress.level >= STOPS_LEVEL;
}

/** The author of the present command. */
export function stopperOf({ actor, timeMs }: ApplyContext, cause: StopCause): Stopper {
  return { cause, actorId: actor.keyId, actor: actor.name, timeMs };
}

function record(context: ApplyContext, stop: Omit<StoredStop, 'id' | 'isEnded'>): void {
  const earlier = context.statements.stops.named.get(stop);
  // An instance may fail while a user has paused the rollout. The user's stop binds more pipelines, so it stays.
  if (isBlaming(stop.cause) && earlier?.isEnded === 0 && !isBlaming(earlier.cause)) return;
  context.store(stops, { ...stop, isVouched: earlier?.isVouched === 1 ? 1 : stop.isVouched, isEnded: 0 });
}

/** Stops the values and deletions of a request. @param keys by default all of its keys */
export function stopRequest(context: ApplyContext, head: RequestHead, stopper: Stopper, keys?: ReadonlySet<string>): void {
  // To end an undo says nothing against the earlier values.
  if (!hasStops(context) || (head.isUndo === true && !isBlaming(stopper.cause))) return;
  const { namespace, number, iteration, change = null } = head;
  const isVouched = head.terms?.reveals === true ? 1 : 0;
  for (const { op, key } of context.statements.requests.changes(head)) {
    if (op === 'describe' || keys?.has(key) === false) continue;
    const live = liveRevision(context, namespace, key);
    if (op === 'put' || live !== 0)
      record(context, { namespace, key, number, iteration, revision: 0, live, isVouched, change, ...stopper });
  }
}

/** Stops the revisions that an undo has replaced. They belong to the change that wrote them or, if that is unknown, to the undo. */
export function stopRevisions(context: ApplyContext, namespace: string, key: string, revisions: readonly number[] = []): void {
  const { statements, progress } = context;
  for (const revision of revisions) {
    const row = statements.revision.get({ namespace, key, revision });
    if (row === undefined) continue;
    const { first: id } = entryIdsAtLevel(row.positionIndex, progress.level);
    const change = (row.origin === null ? statements.stops.changeOfEvent.get({ id })?.change : null) ?? context.change;
    record(context, { namespace, key, number: 0, iteration: 0, revision, live: 0, isVouched: 1, change, ...stopperOf(context, 'undone') });
  }
}

export function end(context: ApplyContext, stop: StoredStop | undefined): void {
  if (stop?.isEnded === 0) context.store(stops, { ...stop, isEnded: 1 });
}

export function endStops(context: ApplyContext, namespace: string, names: readonly StopName[] = []): void {
  for (const name of names) end(context, context.statements.stops.named.get({ ...name, namespace }));
}

/** Ends the stops of the values that a request has now. Those that an edit has replaced stay stopped. */
export function endOwnStops(context: ApplyContext, head: RequestHead): void {
  const { requests, stops: store } = context.statements;
  const own = hasStops(context) ? store.ofRequest.all({ namespace: head.namespace, number: head.number }) : [];
  if (own.length === 0) return;
  const current = new Set(requests.changes(head).map(({ id }) => id));
  for (const iteration of new Set(own.map((stop) => stop.iteration))) {
    const kept = new Set(requests.changes(head, iteration).flatMap(({ id, key }) => (current.has(id) ? key : [])));
    for (const stop of own) if (stop.iteration === iteration && kept.has(stop.key)) end(context, stop);
  }
}

/** Whether a request has got a stop that binds it since its proposer compared it. @param known the stops that the proposer has seen */
export function hasNewStop(context: ApplyContext, head: RequestHead, isEmergency: boolean, known: readonly StopName[] = []): boolean {
  const { namespace, number, iteration } = head;
  const seen = new Set(known.flatMap((stop) => (stop.number === number && stop.iteration === iteration ? stop.key : [])));
  return context.statements.stops.ofRequest
    .all({ namespace, number })
    .some((stop) => stop.isEnded === 0 && stop.iteration === iteration && binds(stop, isEmergency) && !seen.has(stop.key));
}

/** Returns a direct write to its proposer if that has not compared it with the stops of its keys. */
export function refuseUncompared(
  context: ApplyContext,
  { namespace, endsStops }: { readonly namespace: string; readonly endsStops?: readonly StopName[] | undefined },
  changes: readonly { readonly op: string; readonly key: string }[],
): CommandResult | null {
  if (endsStops !== undefined || !hasStops(context) || !context.mayHaveStops(namespace)) return null;
  const isStopped = changes.some(
    ({ op, key }) => (op === 'put' || op === 'delete') && context.statements.stops.ofKey.get({ namespace, key }) !== undefined,
  );
  return isStopped ? { kind: 'refused', code: 'stops-uncompared' } : null;
}
