/** Prints the results of commands in the requested format. */
import { textTable } from './text-table.ts';
import type { OutputFormat } from '../libraries/config/client-table.ts';
import type { Io } from './io.ts';
import type { StyleOf } from './output.ts';

export interface Table {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export const boldHeader: StyleOf = (_line, index) => (index === 0 ? 'bold' : undefined);

/** Prints data as JSON or YAML, or as the table or text that `table` returns for people. */
export async function print(io: Io, format: OutputFormat | null, data: unknown, table: () => Table | string): Promise<void> {
  if (format === 'json') return io.stdout.writeJson(`${JSON.stringify(data, null, 2)}\n`);
  if (format === 'yaml') return io.stdout.write((await import('./yaml.ts')).stringify(data));
  const shown = table();
  return typeof shown === 'string' ? io.stdout.write(shown) : io.stdout.write(textTable(shown.header, shown.rows), boldHeader);
}
