/** Commands and queries of encryption at rest and of scrubs, from command level 5 on. They are part of the contract in `../types.ts`. */
import { type Infer, type InferShape, bytes, count, list, nullable, object, oneOf, text } from '../commands/fields.ts';

/** Tables with values, in the order of a rewrite. Publications copy values into `revisions`, so their source comes first. */
export const VALUE_TABLES = ['request_changes', 'revisions', 'archived_events', 'idempotency'] as const;

const cursor = object({ table: oneOf(VALUE_TABLES), after: count });
/** Progress of a rewrite: earlier tables, and the rows of this one up to an id, are encrypted with the active key. */
export type RewriteCursor = Infer<typeof cursor>;
export const REWRITE_START: RewriteCursor = { table: VALUE_TABLES[0], after: 0 };

export interface EncryptionState {
  /** Whether the group may hold envelopes. It can receive one before it is notified of the key. */
  readonly hasEnvelopes: boolean;
  /** The active key. That of `default` counts for the cluster. */
  readonly keyId: string | null;
  /** Epoch of the rules that activated the key; 0 for none. */
  readonly epoch: number;
  /** Null unless a rewrite is in progress. `default` is rewritten last, so its cursor stands for the cluster. */
  readonly cursor: RewriteCursor | null;
  /** Index up to which the log and free pages may hold data that was rewritten or purged. Each replica scrubs up to it. */
  readonly scrubIndex: number;
  /** In `default`: whether some node has yet to confirm its scrub. */
  readonly isScrubDue: boolean;
  /** In `default`: keys that were active since the last completed scrub. */
  readonly previousKeyIds: readonly string[];
  /** Purges that this group has completed: all with an id below `below`, and `ids`. */
  readonly purged: { readonly below: number; readonly ids: readonly number[] };
}

export const UNENCRYPTED: EncryptionState = {
  hasEnvelopes: false,
  keyId: null,
  epoch: 0,
  cursor: null,
  scrubIndex: 0,
  isScrubDue: false,
  previousKeyIds: [],
  purged: { below: 0, ids: [] },
};

export const ENCRYPTION_FIELDS = {
  /** Activates a key for the cluster, in `default`. */
  'activate-key': { keyId: text },
  /** Notifies another group of an activation. */
  'begin-rewrite': { keyId: text, epoch: count },
  /** Has no effect unless `epoch` and `from` are the group's. `to` is null at the end. */
  reencrypt: { epoch: count, from: cursor, to: nullable(cursor), rows: list(object({ id: count, envelope: bytes })) },
  /** Records in `default` that all nodes have scrubbed. Has no effect if more work has come up since `scrubIndex`. */
  'finish-scrub': { scrubIndex: count },
};

export type EncryptionCommandBody = {
  [T in keyof typeof ENCRYPTION_FIELDS]: { readonly type: T } & InferShape<(typeof ENCRYPTION_FIELDS)[T]>;
}[keyof typeof ENCRYPTION_FIELDS];

export interface EncryptionQueries {
  /** `rowsLeft` is an upper bound of the rows that the rewrite for the activation `epoch` has to examine. */
  encryption: { readonly q: { readonly epoch?: number | undefined }; readonly a: EncryptionState & { readonly rowsLeft: number } };
  /** The next values to rewrite, decrypted; null if no rewrite is in progress. */
  rewritePage: {
    readonly q: object;
    readonly a: {
      readonly epoch: number;
      readonly from: RewriteCursor;
      readonly to: RewriteCursor | null;
      readonly rows: readonly { readonly id: number; readonly namespace: string; readonly key: string; readonly value: string }[];
    } | null;
  };
}
