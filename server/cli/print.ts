/** Prints the results of commands in the requested format. */
import { textTable } from './text-table.ts';
import type { OutputFormat } from '../libraries/config/client-table.ts';
import type { Io } from './io.ts';

export interface Table {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Prints data as JSON or YAML, or as the table or text that `table` returns for people. */
export async function print(io: Io, format: OutputFormat | null, data: unknown, table: () => Table | string): Promise<void> {
  await io.stdout.write(await render(io, format ?? 'table', data, table));
}

async function render(io: Io, format: OutputFormat, data: unknown, table: () => Table | string): Promise<string> {
  if (format === 'json') return `${JSON.stringify(data, null, 2)}\n`;
  if (format === 'yaml') return (await import('./yaml.ts')).stringify(data);
  const shown = table();
  return typeof shown === 'string' ? shown : textTable(shown.header, shown.rows, hasColor(io));
}

export function hasColor(io: Io): boolean {
  return io.stdout.isTerminal && (io.env['NO_COLOR'] ?? '') === '' && io.env['TERM'] !== 'dumb';
}
