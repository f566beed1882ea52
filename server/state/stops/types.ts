/** Commands and queries of stops, from command level 12 on. They are part of the contract in `../types.ts`. */
import { STOPS_LEVEL } from '../levels.ts';
import type { EntryType } from '../../../lib/contract/model.ts';
import type { StopCause } from '../../../lib/contract/stops.ts';
import { type Infer, type InferShape, addedAtLevel, count, flag, list, nullable, object, setFlag, text } from '../commands/fields.ts';

const STOP_NAME = object({ key: text, number: count, iteration: count, revision: count });
/** Identifies a stop within its namespace. */
export type StopName = Infer<typeof STOP_NAME>;

/** The stops whose values a write publishes, as its proposer has found. Absent if it has not compared them. */
export const ENDS_STOPS = addedAtLevel(STOPS_LEVEL, list(STOP_NAME));

/** Marks a verified undo, and lists the revisions of its key that get a stop. */
export const UNDOES = addedAtLevel(STOPS_LEVEL, list(count));

const TERMS_FIELDS = {
  /** The publication is refused while it repeats a stopped value. */
  heedsStops: addedAtLevel(STOPS_LEVEL, setFlag),
  /** Restricted values may be compared, because the user may reveal them. */
  reveals: addedAtLevel(STOPS_LEVEL, setFlag),
};
/** How a user has asked for a publication. A request keeps this until the leader has published it. */
export type Terms = InferShape<typeof TERMS_FIELDS>;
export const TERMS = addedAtLevel(STOPS_LEVEL, object<Terms>(TERMS_FIELDS));

export const STOP_FIELDS = {
  namespace: text,
  /** Each has either the number of a request or a revision. The other is 0. */
  values: list(object({ key: text, number: count, revision: count })),
  /** The requests under way that have one of these values, as the proposer has found. */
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

export interface StopRow extends StopName {
  readonly namespace: string;
  readonly op: 'put' | 'delete';
  readonly cause: StopCause;
  readonly actorId: string;
  readonly actor: string;
  readonly timeMs: number;
  readonly change: string | null;
  /** Of a put, if the query asks for it. */
  readonly value?: string | undefined;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  /** Set if its request has proposed the value that the entry had anyway. */
  readonly isVoid?: true | undefined;
  /** Set if the change had only given the entry this type. The same value with another type is then not stopped. */
  readonly type?: EntryType | undefined;
  /** False if the value may be the guess of a user without the reveal permission. */
  readonly isVouched: boolean;
}

/** Lists of stops are in ascending order of this key. */
export type StopSortKey = readonly [namespace: string, key: string, number: number, iteration: number, revision: number];

export interface StopQueries {
  /** The stops in force: not ended, and with a value that is neither purged nor expired. */
  stops: {
    readonly q: {
      /** Null for all whose names start with `prefix`. */
      readonly namespace: string | null;
      readonly prefix: string;
      readonly scope: readonly string[] | null;
      readonly keys: readonly string[] | null;
      readonly values: boolean;
      readonly after: StopSortKey | null;
      readonly rowsMax: number;
    };
    readonly a: { readonly rows: readonly StopRow[]; readonly more: boolean };
  };
}
