/**
 * Commands, results and queries about people and the rules for them. They exist from command level 3 on, and are part of the contract in
 * `../types.ts`.
 */
import type { LogPosition } from '../../../lib/contract/model.ts';

export const DOCUMENT_KINDS = ['access-rule', 'policy', 'webhook'] as const;
/** Kind of a document: an access rule, the policy of a path (its name, empty for the whole cluster), or a webhook. */
export type DocumentKind = (typeof DOCUMENT_KINDS)[number];

/** Commands for `default` only, except for `guard`. */
export type PeopleCommandBody =
  /**
   * Writes the next revision of a document. Refused as `rules-changed` if the epoch has changed since the proposer validated the change,
   * because documents are validated together.
   */
  | {
      readonly type: 'put-document';
      readonly kind: DocumentKind;
      readonly name: string;
      readonly expectedEpoch: number;
      /** Content as JSON; null deletes the document. */
      readonly content: string | null;
      readonly message: string;
      /** Whether the new content demands less than the old one, which the audit event says. */
      readonly weakens: boolean;
      /** With `weakens`: whether it only shares the namespace. From command level 10 on. */
      readonly sharing?: boolean | undefined;
      /** Whether the document restricts values. From command level 4 on. */
      readonly restricts?: boolean | undefined;
    }
  /** Writes a person as the provider describes them. `id` is derived from issuer and subject. */
  | {
      readonly type: 'sign-in';
      readonly id: string;
      readonly issuer: string;
      readonly subject: string;
      readonly name: string;
      readonly email: string | null;
      /** Claims of the provider as JSON. */
      readonly claims: string;
    }
  /**
   * Ends sessions of a person. With `everywhere` all of them end. Otherwise one browser has signed out, and the command only writes an
   * event.
   */
  | { readonly type: 'end-sessions'; readonly person: string; readonly everywhere: boolean }
  /** Writes events for sign-ins that a node has collected: those with API keys, and failed ones. */
  | {
      readonly type: 'tell-sign-ins';
      readonly node: string;
      /** API keys that were used to sign in, and how often. */
      readonly byKey: readonly { readonly id: string; readonly name: string; readonly times: number }[];
      readonly refused: readonly { readonly reason: string; readonly times: number }[];
    }
  /** Notifies any group of the rules epoch. It then refuses commands that were validated under an older one. */
  | { readonly type: 'guard'; readonly epoch: number; readonly restricts?: boolean | undefined };

export type PeopleResult =
  /** The document after the command. The change holds everywhere once every group was notified of `epoch`. */
  | { readonly kind: 'document'; readonly revision: number; readonly epoch: number }
  /** `epoch` is set if the command began a new epoch of the rules. */
  | { readonly kind: 'person'; readonly person: Omit<PersonRow, 'claims'>; readonly epoch?: number };

export interface DocumentRow {
  readonly kind: DocumentKind;
  readonly name: string;
  readonly revision: number;
  readonly position: LogPosition;
  readonly timeMs: number;
  readonly actor: string;
  readonly actorId: string;
  readonly message: string;
  /** Content as JSON; null if the document was deleted. */
  readonly content: string | null;
}

export interface PersonRow {
  readonly id: string;
  readonly issuer: string;
  readonly subject: string;
  readonly name: string;
  readonly email: string | null;
  readonly signedInMs: number;
  /** Log index of the last sign-in. Each session contains it, so that a node which has not applied it knows that it has to wait. */
  readonly signedInIndex: number;
  /** Sessions whose sign-in has a lower index have ended. */
  readonly sessionsSince: number;
  /** Claims of the provider as JSON. */
  readonly claims: string;
}

/** Queries on `default`, except for `guard`. */
export interface PeopleQueries {
  /** Greatest rules epoch that the group has received. In `default` it is the current one. */
  guard: { readonly q: object; readonly a: number };
  /**
   * Newest revisions of all documents of a kind in the order of their names, without deleted ones, and their epoch. `names` limits the
   * rows.
   */
  documents: {
    readonly q: { readonly kind: DocumentKind; readonly names?: readonly string[] };
    readonly a: { readonly epoch: number; readonly rows: readonly DocumentRow[] };
  };
  /** Revisions of one document below `beforeRevision`, newest first and with deletions. Null starts from the newest. */
  documentHistory: {
    readonly q: { readonly kind: DocumentKind; readonly name: string; readonly beforeRevision: number | null; readonly rowsMax: number };
    readonly a: { readonly epoch: number; readonly rows: readonly DocumentRow[]; readonly more: boolean };
  };
  person: { readonly q: { readonly id: string }; readonly a: PersonRow | null };
  /** People with one of these ids, or whose name or e-mail address is one of the names. */
  namesakes: {
    readonly q: { readonly names: readonly string[]; readonly ids: readonly string[] };
    readonly a: readonly Pick<PersonRow, 'id' | 'issuer' | 'subject' | 'email'>[];
  };
  /** People in the order of their ids. */
  people: {
    readonly q: { readonly after: string | null; readonly rowsMax: number };
    readonly a: { readonly rows: readonly PersonRow[]; readonly more: boolean };
  };
}
