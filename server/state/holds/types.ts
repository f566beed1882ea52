/** Holds of restarts, from command level 7 on. They are part of the contract in `../types.ts`. */
import { HELD_KEYS_LEVEL } from '../levels.ts';
import { HOLD_CAUSES, HOLD_KINDS } from '../../../lib/contract/restarts.ts';
import { type InferShape, addedAtLevel, count, list, nullable, object, oneOf, text } from '../commands/fields.ts';
import { FAILURE } from '../rollouts/types.ts';

const HOLD = {
  namespace: text,
  service: text,
  /** Identifies the failed switch, which has a hold in each namespace that it changed. */
  values: text,
  kind: oneOf(HOLD_KINDS),
  instance: text,
  name: text,
  callerId: text,
  cause: oneOf(HOLD_CAUSES),
  failure: nullable(FAILURE),
  /** Stored, but not read. */
  changedMs: nullable(count),
  /** The keys that the switch changed, if they are known. Revision 0 means no entry, and null that it has yet to be looked up. */
  keys: addedAtLevel(HELD_KEYS_LEVEL, list(object({ key: text, revision: nullable(count), previous: nullable(count) }))),
  /** Time between the end of the switch and the failure. */
  healthyMs: addedAtLevel(HELD_KEYS_LEVEL, count),
  /** The sources of the namespace, if a change of them has failed. */
  sources: addedAtLevel(HELD_KEYS_LEVEL, list(text)),
};
export type Hold = InferShape<typeof HOLD>;
export type HoldRow = Hold & { readonly sinceMs: number };

export const HOLD_FIELDS = { hold: object<Hold>(HOLD) };
/** In `holds`, null matches everything. */
export const RELEASE_FIELDS = { holds: object({ namespace: text, service: nullable(text), values: nullable(text) }), reason: text };

export type HoldCommandBody =
  | ({ readonly type: 'hold-restarts' } & InferShape<typeof HOLD_FIELDS>)
  | ({ readonly type: 'release-restarts' } & InferShape<typeof RELEASE_FIELDS>);

export interface HoldResult {
  readonly kind: 'holds-released';
  readonly count: number;
}

export interface HoldQueries {
  /** All holds, oldest first. */
  holds: { readonly q: object; readonly a: readonly HoldRow[] };
}
