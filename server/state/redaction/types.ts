/**
 * The command and the query by which a text is erased from messages, from command level 6 on. The command says where the text is, never
 * what.
 */
import { type Infer, type InferShape, count, list, object, oneOf, text } from '../commands/fields.ts';

/** Tables with users' texts, in the order of a search. Idempotency records come first, because they are found by the texts of others. */
export const TEXT_TABLES = [
  'idempotency',
  'change_requests',
  'request_steps',
  'request_changes',
  'descriptions',
  'description_history',
  'namespaces',
  'documents',
  'revisions',
  'audit',
  'archived_events',
] as const;
export type TextTable = (typeof TEXT_TABLES)[number];

/** `field` numbers the texts of a row from 0. Offsets and lengths count UTF-16 code units. */
const span = object({ field: count, at: count });
export type TextSpan = Infer<typeof span>;

/** `size` and `checksum` are those of the column when it was read. A row that has changed since is left to the next search. */
const row = object({ table: oneOf(TEXT_TABLES), id: count, size: count, checksum: count, spans: list(span) });
export type TextRow = Infer<typeof row>;

/** Masks `length` characters at each span, and makes a scrub due. `message` is that of the audit event; there is none if it is empty. */
export const REDACT_FIELDS = { by: object({ keyId: text, name: text }), message: text, length: count, rows: list(row) };
export type RedactBody = { readonly type: 'redact' } & InferShape<typeof REDACT_FIELDS>;

export interface TextCursor {
  readonly table: TextTable;
  readonly after: number;
}

export interface RedactionQueries {
  /** Rows with a text, also of namespaces that the group does not own. A page may be empty and still have a `next`. */
  textRows: {
    readonly q: { readonly text: string; readonly from: TextCursor | null };
    readonly a: { readonly rows: readonly (TextRow & { readonly namespace: string | null })[]; readonly next: TextCursor | null };
  };
}
