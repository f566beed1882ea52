/** Holds of restarts, from command level 7 on. They are part of the contract in `../types.ts`. */
import { HOLD_CAUSES, HOLD_KINDS } from '../../../lib/contract/restarts.ts';
import { type Infer, type InferShape, count, nullable, object, oneOf, text } from '../commands/fields.ts';
import { FAILURE } from '../rollouts/types.ts';

const hold = object({
  namespace: text,
  service: text,
  /** Digest of the revisions that the service must not switch to. */
  values: text,
  kind: oneOf(HOLD_KINDS),
  instance: text,
  name: text,
  callerId: text,
  cause: oneOf(HOLD_CAUSES),
  failure: nullable(FAILURE),
  /** Time of the namespace's last change when the switch began. Another time shows a newer write. */
  changedMs: nullable(count),
});
export type Hold = Infer<typeof hold>;
export type HoldRow = Hold & { readonly sinceMs: number };

export const HOLD_FIELDS = { hold };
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
