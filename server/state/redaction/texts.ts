/** Where rows have texts that users wrote, and how a part of one is masked. */
import { crc32c } from '@node-rs/crc32';
import type { Database } from 'better-sqlite3';
import { REDACTION_MASK } from '../../../lib/contract/redaction.ts';
import type { TextRow, TextSpan, TextTable } from './types.ts';
import { factRanges } from '../../../lib/contract/text-v06.ts';

interface TextColumn {
  readonly name: string;
  readonly isJson?: true;
}

export const TEXT_COLUMNS: Readonly<Record<TextTable, TextColumn>> = {
  idempotency: { name: 'result', isJson: true },
  change_requests: { name: 'head', isJson: true },
  request_steps: { name: 'text' },
  request_changes: { name: 'description' },
  descriptions: { name: 'description' },
  description_history: { name: 'replaced', isJson: true },
  namespaces: { name: 'description' },
  documents: { name: 'message' },
  revisions: { name: 'message' },
  audit: { name: 'message' },
  archived_events: { name: 'message' },
};

/** Properties of stored JSON that hold users' texts. Like the mask, they are part of command level 6. */
const JSON_TEXTS: ReadonlySet<string> = new Set(['message', 'title', 'description', 'emergency', 'text']);

function mapTexts(table: TextTable, content: string, change: (text: string, field: number) => string): string {
  if (TEXT_COLUMNS[table].isJson !== true) return change(content, 0);
  let field = 0;
  return JSON.stringify(JSON.parse(content), (name, one: unknown) =>
    typeof one === 'string' && JSON_TEXTS.has(name) ? change(one, field++) : one,
  );
}

/** A change request without `dependsOn` has facts in its texts. They are names and times, and decide how it is published. */
function hasFactsInText(table: TextTable, content: string): boolean {
  return table === 'change_requests' && !('dependsOn' in (JSON.parse(content) as object));
}

function factFinder(text: string, hasFacts: boolean): (offset: number) => boolean {
  const ranges = hasFacts ? factRanges(text) : [];
  return (offset) => ranges.some(([start, end]) => start <= offset && offset < end);
}

/** The occurrences of a text in the column of a row, from an offset on. */
export function spansOf(table: TextTable, content: string, needle: string, from = 0): readonly TextSpan[] {
  const spans: TextSpan[] = [];
  const hasFacts = hasFactsInText(table, content);
  mapTexts(table, content, (text, field) => {
    const isFact = factFinder(text, hasFacts);
    for (let at = text.indexOf(needle, from); at !== -1; at = text.indexOf(needle, at + needle.length))
      if (!needle.split('').every((_, offset) => isFact(at + offset))) spans.push({ field, at });
    return text;
  });
  return spans;
}

/** The mask is as long as the text, so offsets stay valid if a command is repeated or two redactions overlap. */
export function maskSpans(table: TextTable, content: string, spans: readonly TextSpan[], length: number, keepsFacts = false): string {
  const hasFacts = keepsFacts && hasFactsInText(table, content);
  const byField = new Map<number, number[]>();
  for (const { field, at } of spans) byField.set(field, [...(byField.get(field) ?? []), at]);
  return mapTexts(table, content, (text, field) => {
    const units = text.split('');
    for (const at of byField.get(field) ?? []) units.fill(REDACTION_MASK, at, at + length);
    const isFact = factFinder(text, hasFacts);
    return units
      .map((unit, at) => (isFact(at) ? text[at] : unit))
      .join('')
      .toWellFormed();
  });
}

/** Part of command level 6. It has only 16 bits, because commands carry it, and a full hash would confirm a guess of the text. */
export function checksumOf(content: string): number {
  return crc32c(content) % 0x1_00_00;
}

/** Rows are changed in place, so that no version changes. */
export function prepareRedact(sqlite: Database): (row: TextRow, length: number, keepsFacts: boolean) => void {
  return ({ table, id, size, checksum, spans }, length, keepsFacts) => {
    const { name } = TEXT_COLUMNS[table];
    const content = sqlite.prepare<[number], string | null>(`SELECT "${name}" FROM ${table} WHERE rowid = ?`).pluck().get(id);
    if (content?.length !== size || checksumOf(content) !== checksum) return;
    // The hash of a request would confirm a guess of the text.
    const eraseRequest = table === 'idempotency' ? ", request = ''" : '';
    sqlite
      .prepare(`UPDATE ${table} SET "${name}" = ?${eraseRequest} WHERE rowid = ?`)
      .run(maskSpans(table, content, spans, length, keepsFacts), id);
  };
}
