/** Commands and queries of stops, from command level 12 on. They are part of the contract in `../types.ts`. */
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';
import { KEY_STOPS_LEVEL, STOPS_LEVEL } from '../levels.ts';
import type { StopCause } from '../../../lib/contract/stops.ts';
import type { Authorship } from '../change-requests/authorship.ts';
import { type Infer, type InferShape, addedAtLevel, count, flag, list, nullable, object, setFlag, text } from '../commands/fields.ts';

const STOP_NAME = object({ key: text, number: count, iteration: count, revision: count });
/** Identifies a stop within its namespace. */
export type StopName = Infer<typeof STOP_NAME>;

/** The stops that a write ends. At level 12, a write of a stopped key needs this field, which may be empty. */
export const ENDS_STOPS = addedAtLevel(STOPS_LEVEL, list(STOP_NAME));

/** Marks a verified undo, and names the first revision that it takes back. Level 12 may list several. */
export const UNDOES = addedAtLevel(STOPS_LEVEL, list(count));

/** Numbers of the emergency requests whose stops do not bind a command, because its author has applied them. */
export const OWN_EMERGENCIES = addedAtLevel(KEY_STOPS_LEVEL, list(count));

const TERMS_FIELDS = {
  /** The publication is refused while it changes a stopped key. */
  heedsStops: addedAtLevel(STOPS_LEVEL, setFlag),
  /** Restricted values may be compared, because the user may reveal them. */
  reveals: addedAtLevel(STOPS_LEVEL, setFlag),
};
/** How a user has asked for a publication. A request keeps this until the leader has published it. */
export type Terms = InferShape<typeof TERMS_FIELDS>;
export const TERMS = addedAtLevel(STOPS_LEVEL, object<Terms>(TERMS_FIELDS));

export const STOP_FIELDS = {
  namespace: text,
  /** The keys, each with the request or the revision that is undone. The other is 0. */
  values: list(object({ key: text, number: count, revision: count })),
  /** The requests under way that it ends, each with one of these keys. */
  carriers: list(object({ number: count, key: text })),
  immediate: flag,
};
export type StopBody = { readonly type: 'stop-values' } & InferShape<typeof STOP_FIELDS>;

export interface StopResult {
  readonly kind: 'values-stopped';
  readonly ended: readonly number[];
}

/** Null matches every change, or every key. */
export const LIFT_FIELDS = { namespace: text, change: nullable(text), key: nullable(text) };
export type LiftBody = { readonly type: 'lift-stops' } & InferShape<typeof LIFT_FIELDS>;

export interface LiftResult {
  readonly kind: 'stops-lifted';
  readonly keys: readonly string[];
}

export const AGREE_FIELDS = {
  namespace: text,
  /** Each names a stop by its id, and the revision that its entry must still have (0: none). */
  stops: list(object({ key: text, id: count, revision: count })),
  /** Marks the namespace. */
  manages: addedAtLevel(MANAGED_LEVEL, setFlag),
  /** The files differ, and are about to replace the entries. */
  overwrites: addedAtLevel(MANAGED_LEVEL, setFlag),
};
export type AgreeBody = { readonly type: 'agree-stops' } & InferShape<typeof AGREE_FIELDS>;

export interface StopRow extends StopName {
  /** Changes whenever the stop is recorded again, or moves. */
  readonly id: number;
  readonly namespace: string;
  readonly cause: StopCause;
  readonly actorId: string;
  readonly actor: string;
  readonly timeMs: number;
  readonly change: string | null;
  /** Of the stop of an `apply --emergency`: who has opened its request. */
  readonly appliedBy?: Authorship | undefined;
  /** Set if the replaced value, or the stopped request, is known to come from `apply`. */
  readonly fromApply?: true | undefined;
}

/** Lists of stops are in ascending order of this key. */
export type StopSortKey = readonly [namespace: string, key: string, number: number, iteration: number, revision: number];

export interface StopQueries {
  /** The stops in force. */
  stops: {
    readonly q: {
      /** Null for all whose names start with `prefix`. */
      readonly namespace: string | null;
      readonly prefix: string;
      readonly scope: readonly string[] | null;
      readonly keys: readonly string[] | null;
      readonly sinceMs?: number | undefined;
      readonly after: StopSortKey | null;
      readonly rowsMax: number;
    };
    /** `isMarked`: the query names a namespace, and `apply` has marked that. */
    readonly a: { readonly rows: readonly StopRow[]; readonly more: boolean; readonly isMarked?: true };
  };
}
