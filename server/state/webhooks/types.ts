/** The commands and queries that deliver and encrypt webhooks, from command level 4 on. */
import { type InferShape, count, list, object, text, value } from '../commands/fields.ts';
import type { audit } from '../schema.ts';

/** Records the progress of a webhook, unless its document is no longer at `revision`. */
export const RECORD_FIELDS = { name: text, revision: count, progress: value };
/** Replaces the content of revisions in place, unless `epoch` is no longer that of the active key. */
export const ENCRYPT_FIELDS = { epoch: count, rows: list(object({ name: text, revision: count, content: value })) };
export type WebhookCommandBody =
  | ({ readonly type: 'record-webhook' } & InferShape<typeof RECORD_FIELDS>)
  | ({ readonly type: 'encrypt-webhooks' } & InferShape<typeof ENCRYPT_FIELDS>);

/** A position between two audit events of a group. */
export interface EventCursor {
  readonly lineage: string;
  readonly index: number;
  readonly ordinal: number;
}

export type CursorEvent = typeof audit.$inferSelect & { readonly cursor: EventCursor };

export interface WebhookQueries {
  webhookProgress: { readonly q: { readonly name: string }; readonly a: string | null };
  /** Some revisions that are not encrypted with a key, as they are stored. */
  webhooksToEncrypt: { readonly q: { readonly keyId: string }; readonly a: InferShape<typeof ENCRYPT_FIELDS>['rows'] };
  /** A page of audit events, oldest first. `of` names a retired group. `expired`: retention has removed events after the cursor. */
  eventsAfter: {
    readonly q: { readonly after: EventCursor | 'start' | 'end'; readonly of: string | null };
    readonly a: { readonly rows: readonly CursorEvent[]; readonly next: EventCursor; readonly more: boolean; readonly expired: boolean };
  };
}
