/** Records and ends stops. Below command level 12, none of this does anything. */
import { type StopCause, isFailure } from '../../../lib/contract/stops.ts';
import type { ApplyContext } from '../apply/context.ts';
import { entryIdsAtLevel } from '../audit-ids.ts';
import type { RequestHead } from '../change-requests/types.ts';
import { findHead, liveRevision } from '../entries/apply/entries.ts';
import { KEY_STOPS_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { stops } from './schema.ts';
import type { StoredStop } from './store.ts';
import type { StopName } from './types.ts';

/** Who has stopped a key, how and when. */
export type Stopper = Pick<StoredStop, 'cause' | 'actorId' | 'actor' | 'timeMs'>;

export function isAtStopsLevel({ progress }: ApplyContext): boolean {
  return progress.level >= STOPS_LEVEL;
}

export function isAtKeyStopsLevel({ progress }: ApplyContext): boolean {
  return progress.level >= KEY_STOPS_LEVEL;
}

/** The author of the present command. */
export function stopperOf({ actor, timeMs }: ApplyContext, cause: StopCause): Stopper {
  return { cause, actorId: actor.keyId, actor: actor.name, timeMs };
}

function record(context: ApplyContext, stop: Omit<StoredStop, 'id' | 'isEnded'>): void {
  const earlier = context.statements.stops.named.get(stop);
  // An instance may fail while a user has paused the rollout. The user's stop binds more pipelines, so it stays.
  if (isFailure(stop.cause) && earlier?.isEnded === 0 && !isFailure(earlier.cause)) return;
  context.store(stops, { ...stop, reveals: earlier?.reveals === 1 ? 1 : stop.reveals, isEnded: 0 });
}

export function end(context: ApplyContext, stop: StoredStop | undefined): void {
  if (stop?.isEnded === 0) context.store(stops, { ...stop, isEnded: 1 });
}

/** An undo or an emergency takes the place of the earlier undos and writes of its key, so that they do not pile up where no pipeline ends them. */
function endReplaced(context: ApplyContext, namespace: string, key: string, isWritten = true): void {
  for (const stop of context.statements.stops.ofKey.all({ namespace, key }))
    if (stop.revision !== 0 || (isWritten && stop.cause === 'overwritten')) end(context, stop);
}

/** Stops the keys that a request changes. @param keys by default all of them */
export function stopRequest(context: ApplyContext, head: RequestHead, stopper: Stopper, keys?: ReadonlySet<string>): void {
  // To end an undo says nothing against the files.
  if (!isAtStopsLevel(context) || (head.isUndo === true && !isFailure(stopper.cause))) return;
  const { namespace, number, iteration, change = null } = head;
  const reveals = head.terms?.reveals === true ? 1 : 0;
  for (const { op, key } of context.statements.requests.changes(head)) {
    if (op === 'describe' || keys?.has(key) === false) continue;
    const live = liveRevision(context, namespace, key);
    if (op === 'put' || live !== 0) record(context, { namespace, key, number, iteration, revision: 0, live, reveals, change, ...stopper });
  }
}

/** Stops the keys that an emergency has decided. */
export function stopEmergency(context: ApplyContext, head: RequestHead, keys: Iterable<string>): void {
  const { namespace, number, iteration, change = null } = head;
  for (const key of keys) {
    endReplaced(context, namespace, key);
    const live = liveRevision(context, namespace, key);
    record(context, { namespace, key, number, iteration, revision: 0, live, reveals: 0, change, ...stopperOf(context, 'overwritten') });
  }
}

/**
 * Stops the key of undone revisions. The stop belongs to the change that wrote them or, if that is unknown, to the undo.
 *
 * @param isWritten whether this command has written the undo
 */
export function stopRevisions(
  context: ApplyContext,
  namespace: string,
  key: string,
  undone: readonly number[] = [],
  isWritten = true,
): void {
  if (undone.length === 0) return;
  const { statements, progress } = context;
  const isOfKey = isAtKeyStopsLevel(context);
  for (const revision of isOfKey ? [undone.reduce((a, b) => Math.min(a, b))] : undone) {
    const row = statements.revision.get({ namespace, key, revision });
    if (row === undefined && !isOfKey) continue;
    const id = row?.origin === null ? entryIdsAtLevel(row.positionIndex, progress.level).first : null;
    const change = (id === null ? null : statements.stops.event.get({ id })?.change) ?? context.change;
    const name = { namespace, key, number: 0, iteration: 0, revision };
    const live = isOfKey && isWritten ? findHead(context, namespace, key)?.revision : statements.stops.named.get(name)?.live;
    if (isOfKey) endReplaced(context, namespace, key, isWritten);
    record(context, { ...name, live: live ?? 0, reveals: 1, change, ...stopperOf(context, 'undone') });
  }
}

export function endStops(context: ApplyContext, namespace: string, names: readonly StopName[] = []): void {
  for (const name of names) end(context, context.statements.stops.named.get({ ...name, namespace }));
}

/** Ends the stops of a request, apart from those of keys that an edit has changed since. */
export function endOwnStops(context: ApplyContext, head: RequestHead): void {
  const { requests, stops: store } = context.statements;
  const own = isAtStopsLevel(context) ? store.ofRequest.all({ namespace: head.namespace, number: head.number }) : [];
  if (own.length === 0) return;
  const current = new Set(requests.changes(head).map(({ id }) => id));
  for (const iteration of new Set(own.map((stop) => stop.iteration))) {
    const kept = new Set(requests.changes(head, iteration).flatMap(({ id, key }) => (current.has(id) ? key : [])));
    for (const stop of own) if (stop.iteration === iteration && kept.has(stop.key)) end(context, stop);
  }
}

/** A rollout has published these keys, so their earlier failures no longer matter. */
export function endFailures(context: ApplyContext, namespace: string, keys: readonly string[]): void {
  for (const key of context.mayHaveStops(namespace) ? keys : [])
    for (const stop of context.statements.stops.ofKey.all({ namespace, key })) if (isFailure(stop.cause)) end(context, stop);
}
