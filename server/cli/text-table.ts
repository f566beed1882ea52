/** Formats tables and other texts for people. */
import { startOf } from '../../lib/contract/preview.ts';
import { visible } from './output.ts';

type Rows = readonly (readonly string[])[];

/** Formats cells as columns, one row on each line. */
export function textTable(header: readonly string[], rows: Rows): string {
  const all = [header, ...rows];
  return tableLines(all, columnWidths(all));
}

export function columnWidths(rows: Rows): readonly number[] {
  return (rows[0] ?? []).map((_, column) => rows.reduce((width, row) => Math.max(width, printable(row[column] ?? '').length), 0));
}

/** A cell that is wider than its column moves the rest of its row. The last column is not padded. */
export function tableLines(rows: Rows, widths: readonly number[]): string {
  const cellsOf = (row: readonly string[]): readonly string[] =>
    row.map((cell, column) => printable(cell).padEnd(column === row.length - 1 ? 0 : (widths[column] ?? 0)));
  return rows.map((row) => `${cellsOf(row).join('  ').trimEnd()}\n`).join('');
}

/** Returns a text for one line of a table or a list, which it can neither break nor overwrite, also in a pipe. */
export function printable(text: string): string {
  return visible(text).replaceAll('\n', '⏎').replaceAll('\t', ' ');
}

/** Returns the start of a text, on one line. */
export function preview(text: string, charsMax: number): string {
  const line = printable(text.slice(0, charsMax * 2));
  return line.length <= charsMax && text.length <= charsMax * 2 ? line : `${startOf(line, charsMax - 1)}…`;
}

/** Formats a past time relative to now, such as `3 s ago` or `5 min ago`. */
export function ago(iso: string, wallMs: number): string {
  const seconds = Math.max(0, Math.round((wallMs - Date.parse(iso)) / 1000));
  if (Number.isNaN(seconds)) return iso;
  if (seconds < 90) return `${seconds} s ago`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min ago`;
  if (seconds < 129_600) return `${Math.round(seconds / 3600)} h ago`;
  return `${Math.round(seconds / 86_400)} d ago`;
}

export function sizeText(count: number | null): string {
  if (count === null) return '-';
  if (count < 1024) return `${count} B`;
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length, Math.floor(Math.log2(count) / 10));
  return `${(count / 1024 ** power).toFixed(1)} ${units[power - 1] ?? ''}`;
}
