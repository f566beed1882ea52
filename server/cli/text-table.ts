/** Formats tables and other texts for people. */

/**
 * Formats cells as columns. The last column is not padded. Control characters are made visible, so that they have no effect on the
 * terminal.
 */
export function textTable(header: readonly string[], rows: readonly (readonly string[])[], bold: boolean): string {
  const shown = [header, ...rows].map((row) => row.map(printable));
  const widths = header.map((_, column) => Math.max(...shown.map((row) => row[column]?.length ?? 0)));
  const lines = shown.map((row) =>
    row
      .map((cell, column) => (column === row.length - 1 ? cell : cell.padEnd(widths[column] ?? 0)))
      .join('  ')
      .trimEnd(),
  );
  const [first = '', ...others] = lines;
  return `${[bold ? `\u001b[1m${first}\u001b[22m` : first, ...others].join('\n')}\n`;
}

/** Returns a text on one line, without characters that would have an effect on a terminal. */
export function printable(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => (character === '\n' ? '⏎' : character === '\t' ? ' ' : '·'));
}

/** Returns the start of a text, on one line. */
export function preview(text: string, charsMax: number): string {
  const line = printable(text.slice(0, charsMax * 2));
  return line.length <= charsMax && text.length <= charsMax * 2 ? line : `${line.slice(0, charsMax - 1)}…`;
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
