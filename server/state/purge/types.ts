/** Commands and queries of purges, from command level 5 on. They are part of the contract in `../types.ts`. */
import { type Infer, type InferShape, checked, count, flag, list, object, oneOf, text } from '../commands/fields.ts';
import type { RedactBody, RedactionQueries } from '../redaction/types.ts';

/** Maximum number of revisions in one command. Each takes an ordinal of the audit. */
const REVISIONS_MAX = 200;

const target = object({
  namespace: text,
  key: text,
  revisions: checked(list(count), ({ length }, coding) => {
    if (length > REVISIONS_MAX) coding.reject(`a purge has at most ${REVISIONS_MAX} revisions, not ${length}`);
  }),
});
export type PurgeTarget = Infer<typeof target>;

/** A row of a table without an index by key. Readers search these tables in pages, so that `apply` need not. */
const row = object({ table: oneOf(['archived_events', 'idempotency']), id: count });
export type PurgeRow = Infer<typeof row>;

export const PURGE_FIELDS = {
  /** Records a purge in `default`. Its id is the index of this command. */
  'begin-purge': { target, message: text },
  /**
   * Erases the target's values and these rows in one group, whether it owns the namespace or not. `isLast` completes the purge there, and
   * later commands of it have no effect. All purges before `oldestId` are finished.
   */
  'purge-values': { id: count, oldestId: count, isLast: flag, target, rows: list(row) },
  /** Records in `default` that every group has erased the values. */
  'finish-purge': { id: count },
};

export type PurgeCommandBody =
  | {
      [T in keyof typeof PURGE_FIELDS]: { readonly type: T } & InferShape<(typeof PURGE_FIELDS)[T]>;
    }[keyof typeof PURGE_FIELDS]
  | RedactBody;

export interface UnfinishedPurge {
  readonly id: number;
  /** Id of the oldest unfinished purge. */
  readonly oldestId: number;
  readonly target: PurgeTarget;
  /** The groups at its beginning. Nothing moves until it is finished, so newer groups never have the values. */
  readonly groups: readonly string[];
}

export interface PurgeQueries extends RedactionQueries {
  /** Unfinished purges, oldest first. For `default` only. */
  purges: { readonly q: object; readonly a: readonly UnfinishedPurge[] };
  /** Rows to erase. A page may be empty and still have more: continue with `after` = `next`. */
  purgeRows: {
    readonly q: { readonly target: PurgeTarget; readonly after: PurgeRow | null };
    readonly a: { readonly rows: readonly PurgeRow[]; readonly next: PurgeRow | null };
  };
  /** What a purge of a key has to know. `newest` is 0 if the key never existed. Requests count if any iteration has a value for the key. */
  purgeFacts: {
    readonly q: { readonly namespace: string; readonly key: string };
    readonly a: {
      readonly newest: number;
      readonly isLive: boolean;
      readonly openRequests: readonly number[];
      readonly finishedRequests: readonly number[];
    } | null;
  };
}
