/** The commands with which releases up to 0.10.0 stopped restarts. Logs may contain them, but nothing reads their rows. */
import { HELD_KEYS_LEVEL } from '../levels.ts';
import { type InferShape, addedAtLevel, count, list, nullable, object, oneOf, text } from '../commands/fields.ts';
import { FAILURE } from '../rollouts/types.ts';

const HOLD = {
  namespace: text,
  service: text,
  values: text,
  kind: oneOf(['write', 'rollback'] as const),
  instance: text,
  name: text,
  callerId: text,
  cause: oneOf(['failed', 'silent', 'timeout'] as const),
  failure: nullable(FAILURE),
  changedMs: nullable(count),
  keys: addedAtLevel(HELD_KEYS_LEVEL, list(object({ key: text, revision: nullable(count), previous: nullable(count) }))),
  healthyMs: addedAtLevel(HELD_KEYS_LEVEL, count),
  sources: addedAtLevel(HELD_KEYS_LEVEL, list(text)),
};
export type Hold = InferShape<typeof HOLD>;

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
