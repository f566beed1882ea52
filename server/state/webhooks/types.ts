/** The command and the queries that deliver webhooks, from level 4 on. */
import { type InferShape, count, text, value } from '../commands/fields.ts';
import type { audit } from '../schema.ts';

/** Records the progress of a webhook, unless its document is no longer at `revision`. */
export const RECORD_FIELDS = { name: text, revision: count, progress: value };
export type WebhookCommandBody = { readonly type: 'record-webhook' } & InferShape<typeof RECORD_FIELDS>;

/** A place between two audit events of a group. */
export interface EventCursor {
  readonly lineage: string;
  readonly index: number;
  readonly ordinal: number;
}

export type CursorEvent = typeof audit.$inferSelect & { readonly cursor: EventCursor };

export interface WebhookQueries {
  webhookProgress: { readonly q: { readonly name: string }; readonly a: string | null };
  /** A page of audit events, oldest first. `of` names a retired group. `expired`: retention has removed events after the cursor. */
  eventsAfter: {
    readonly q: { readonly after: EventCursor | 'start' | 'end'; readonly of: string | null };
    readonly a: { readonly rows: readonly CursorEvent[]; readonly next: EventCursor; readonly more: boolean; readonly expired: boolean };
  };
}
