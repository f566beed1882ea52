/** Prints lists of the API completely, or says on standard error what is missing. */
import { isConfmanError } from '../../lib/client/errors.ts';
import { limitOption } from './arguments.ts';
import { print } from './print.ts';
import type { OutputFormat } from '../libraries/config/client-table.ts';
import type { Run } from './declaration.ts';

const pageMax = 1000;
/** How often a list is started again because the state of its first page is no longer available. */
const restartsMax = 3;

export interface PrintedList<T> {
  /** Opens the list with this page size. */
  readonly open: (pageSize: number) => AsyncIterable<T>;
  readonly header: readonly string[];
  readonly row: (item: T) => readonly string[];
  /** Changes the items before they are printed in any format. */
  readonly prepare?: ((items: readonly T[]) => Promise<readonly T[]>) | undefined;
  /** Maximum number of items that are shown on a terminal without `--limit`. Only for lists that may be very long. */
  readonly onTerminal?: number | undefined;
}

export async function printList<T>(run: Run, output: OutputFormat | null, list: PrintedList<T>): Promise<void> {
  const requested = limitOption(run);
  const limit = requested === Number.POSITIVE_INFINITY && run.io.stdout.isTerminal ? (list.onTerminal ?? requested) : requested;
  const found = await take(limit + 1, list.open);
  const items = (await list.prepare?.(found.slice(0, limit))) ?? found.slice(0, limit);
  await print(run.io, output, items, () => ({ header: list.header, rows: items.map(list.row) }));
  if (found.length > limit) await run.io.stderr.write(`confman: there are more than these ${limit}; --limit N shows N of them\n`);
}

async function take<T>(count: number, open: (pageSize: number) => AsyncIterable<T>): Promise<readonly T[]> {
  for (let restarts = 0; ; restarts++) {
    const items: T[] = [];
    try {
      for await (const item of open(Math.min(count, pageMax))) {
        items.push(item);
        if (items.length >= count) break;
      }
      return items;
    } catch (error) {
      if (restarts === restartsMax || !isConfmanError(error, 'cursor-expired')) throw error;
    }
  }
}
