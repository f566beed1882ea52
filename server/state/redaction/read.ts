/** Searches the texts that users wrote. No table has an index for that, so each is read in pages. */
import type { Database } from 'better-sqlite3';
import type { ReadPoint } from '../read/read-point.ts';
import type { QueryResult, CommandResult, Query } from '../types.ts';
import { checksumOf, spansOf, TEXT_COLUMNS } from './texts.ts';
import { TEXT_TABLES, type TextTable } from './types.ts';
import { userTextOffset } from '../../../lib/contract/text-v06.ts';

/** Maximum number of rows that one page examines, and of rows and occurrences from which it ends. */
const SCAN_ROWS = 10_000;
const PAGE_ROWS = 500;
const PAGE_SPANS = 5_000;

interface MatchedRow {
  readonly id: number;
  readonly content: string;
  readonly namespace: string | null;
  readonly action: string | null;
}

function selectionOf(table: TextTable): string {
  const { name } = TEXT_COLUMNS[table];
  const namespace = table === 'documents' ? "iif(kind = 'policy', nullif(name, ''), NULL)" : 'namespace';
  const action = table === 'audit' || table === 'archived_events' ? 'action' : 'NULL';
  const records = table === 'idempotency' ? "OR (request <> '' AND result ->> 'kind' IN ('request', 'document'))" : '';
  return `SELECT rowid AS id, "${name}" AS content, ${namespace} AS namespace, ${action} AS action FROM ${table}
    WHERE rowid > ? AND rowid <= ? AND (instr("${name}", ?) > 0 ${records}) ORDER BY rowid`;
}

const escapeForJson = (text: string): string => JSON.stringify(text).slice(1, -1);

/** Returns whether the request of an idempotency record may have had a text that its result does not repeat. */
function prepareMayHaveText(sqlite: Database, text: string, { ownership }: ReadPoint): (record: MatchedRow) => boolean {
  const documents = sqlite.prepare('SELECT position_index FROM documents WHERE instr(message, ?) > 0').pluck().all(text);
  const whereRequest = 'WHERE namespace = @namespace AND number = @number';
  const inRequest = sqlite.prepare(`
    SELECT 1 FROM change_requests ${whereRequest} AND instr(head, @json) > 0
    UNION ALL SELECT 1 FROM request_steps ${whereRequest} AND instr(text, @text) > 0
    UNION ALL SELECT 1 FROM request_changes ${whereRequest} AND instr(description, @text) > 0`);
  return ({ content, namespace }) => {
    const result = JSON.parse(content) as CommandResult;
    if (result.kind === 'document') return documents.includes(result.epoch);
    if (result.kind !== 'request' || namespace === null) return false;
    // A move leaves records behind, but not the change requests that they are about.
    return !ownership.owns(namespace) || inRequest.get({ namespace, number: result.number, text, json: escapeForJson(text) }) !== undefined;
  };
}

export function readTextRows(sqlite: Database, { text, from }: Query<'textRows'>, point: ReadPoint): QueryResult<'textRows'> {
  const { table, after } = from ?? { table: TEXT_TABLES[0], after: 0 };
  const end = sqlite
    .prepare<[number], number>(`SELECT rowid FROM ${table} WHERE rowid > ? ORDER BY rowid LIMIT 1 OFFSET ${SCAN_ROWS - 1}`)
    .pluck()
    .get(after);
  const mayHaveText = table === 'idempotency' ? prepareMayHaveText(sqlite, text, point) : () => false;
  const needle = TEXT_COLUMNS[table].isJson === true ? escapeForJson(text) : text;
  const rows: QueryResult<'textRows'>['rows'][number][] = [];
  let spanCount = 0;
  for (const found of sqlite.prepare<unknown[], MatchedRow>(selectionOf(table)).iterate(after, end ?? Number.MAX_SAFE_INTEGER, needle)) {
    const { id, content, namespace } = found;
    const spans = spansOf(table, content, text, found.action === null ? 0 : userTextOffset(found.action, content));
    if (spans.length > 0 || mayHaveText(found))
      rows.push({ table, id, size: content.length, checksum: checksumOf(content), spans, namespace });
    spanCount += spans.length;
    if (rows.length === PAGE_ROWS || spanCount >= PAGE_SPANS) return { rows, next: { table, after: id } };
  }
  const nextTable = TEXT_TABLES[TEXT_TABLES.indexOf(table) + 1];
  if (end !== undefined) return { rows, next: { table, after: end } };
  return { rows, next: nextTable === undefined ? null : { table: nextTable, after: 0 } };
}
