/** Refuses the commands of pipelines that would change a stopped key. */
import { binds } from '../../../lib/contract/stops.ts';
import type { ApplyContext } from '../apply/context.ts';
import type { RequestHead } from '../change-requests/types.ts';
import { findHead } from '../entries/apply/entries.ts';
import type { CommandResult } from '../types.ts';
import { isMarked } from './marks.ts';
import { isAtKeyStopsLevel, isAtStopsLevel } from './record.ts';
import type { StoredStop } from './store.ts';
import type { StopName } from './types.ts';

type Changes = readonly { readonly op: string; readonly key: string }[];

const changesValue = ({ op }: Changes[number]): boolean => op === 'put' || op === 'delete';

/** The first stop that binds some changes. */
export function bindingStop(
  context: ApplyContext,
  namespace: string,
  changes: Changes,
  { hasRollout, ownEmergencies = [] }: { readonly hasRollout: boolean; readonly ownEmergencies?: readonly number[] | undefined },
): StoredStop | undefined {
  // A key of a deleted namespace gets its stop together with its deletion, which may be pending.
  if (context.deletions.of(namespace).length > 0 && isMarked(context, namespace))
    for (const { key } of changes) findHead(context, namespace, key);
  if (!context.mayHaveStops(namespace)) return undefined;
  const isOwn = ({ cause, number }: StoredStop): boolean => cause === 'overwritten' && ownEmergencies.includes(number);
  return changes
    .filter(changesValue)
    .flatMap(({ key }) => context.statements.stops.ofKey.all({ namespace, key }))
    .find((stop) => !isOwn(stop) && binds(stop, hasRollout));
}

/** Refuses a direct write that heeds stops and meets one. At level 12, it returns any write of a stopped key that lacks `endsStops`. */
export function refuseStopped(
  context: ApplyContext,
  body: { readonly namespace: string; readonly endsStops?: unknown; readonly ownEmergencies?: readonly number[] | undefined },
  changes: Changes,
): CommandResult | null {
  const { namespace, endsStops, ownEmergencies } = body;
  const isChecked = isAtKeyStopsLevel(context) ? ownEmergencies !== undefined : isAtStopsLevel(context) && endsStops === undefined;
  const stop = isChecked ? bindingStop(context, namespace, changes, { hasRollout: false, ownEmergencies }) : undefined;
  if (stop === undefined) return null;
  if (!isAtKeyStopsLevel(context)) return { kind: 'refused', code: 'stops-uncompared' };
  const { key, cause, actor, number } = stop;
  return { kind: 'refused', code: 'value-stopped', operation: changes.findIndex((one) => one.key === key), stop: { cause, actor, number } };
}

/** The check of level 12: whether a request has got a stop of its own that its proposer has not seen. */
export function hasUnseenStop(context: ApplyContext, head: RequestHead, isEmergency: boolean, known: readonly StopName[] = []): boolean {
  const { namespace, number, iteration } = head;
  const seen = new Set(known.flatMap((stop) => (stop.number === number && stop.iteration === iteration ? stop.key : [])));
  return context.statements.stops.ofRequest
    .all({ namespace, number })
    .some((stop) => stop.isEnded === 0 && stop.iteration === iteration && binds(stop, !isEmergency) && !seen.has(stop.key));
}
