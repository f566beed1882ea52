/** Prints lists of the API page by page, and says on standard error what is missing. It reads a page when the one before is written. */
import { isConfmanError } from '../../lib/client/errors.ts';
import { limitOption } from './arguments.ts';
import { boldHeader, print } from './print.ts';
import { columnWidths, tableLines } from './text-table.ts';
import type { OutputFormat } from '../libraries/config/client-table.ts';
import type { Run } from './declaration.ts';
import type { Io } from './io.ts';

const pageMax = 1000;
/** A page also ends when its values have this many characters. */
const pageCharsMax = 4 * 1024 * 1024;
/** How often a list is started again because the state of its first page is no longer available. */
const restartsMax = 3;

export type Pages<T> = () => AsyncIterable<Page<T>>;

export interface PrintedList<T> {
  /** Opens the list with this page size. */
  readonly open: (pageSize: number) => AsyncIterable<T>;
  readonly header: readonly string[];
  readonly row: (item: T) => readonly string[];
  /**
   * Changes the items of each page before they are printed in any format.
   *
   * @param reread reads all pages once more; null if there is only this one
   */
  readonly prepare?: ((items: readonly T[], reread: Pages<T> | null) => Promise<readonly T[]>) | undefined;
  /** Maximum number of items that are shown on a terminal without `--limit`. Only for lists that may be very long. */
  readonly onTerminal?: number | undefined;
}

interface Page<T> {
  readonly items: readonly T[];
  readonly hasMore: boolean;
}

interface PageWriter<T> {
  write(items: readonly T[], isFirst: boolean): Promise<void>;
  /** Follows the last page. */
  readonly end: string;
  /** Follows the last page that was written before a failure. No parser may take the output for a whole list. */
  readonly brokenEnd: string;
}

export async function printList<T extends object>(run: Run, output: OutputFormat | null, list: PrintedList<T>): Promise<void> {
  const { io } = run;
  const requested = limitOption(run);
  const limit = requested === Number.POSITIVE_INFINITY && io.stdout.isTerminal ? (list.onTerminal ?? requested) : requested;
  const writer = pageWriter(io, output, list);
  const pages = (): AsyncIterable<Page<T>> => pagesOf(list.open, limit);
  let count = 0;
  let hasMore = false;
  try {
    for await (const page of pages()) {
      const isOnly = count === 0 && (!page.hasMore || page.items.length === limit);
      await writer.write((await list.prepare?.(page.items, isOnly ? null : pages)) ?? page.items, count === 0);
      count += page.items.length;
      hasMore = page.hasMore;
    }
  } catch (error) {
    if (count === 0) throw error;
    await io.stdout.write(writer.brokenEnd);
    // With JSON, standard error has nothing but the problem.
    if (output !== 'json') await io.stderr.write(`confman: the list is incomplete: it ends after ${count} items\n`);
    throw error;
  }
  await (count === 0 ? print(io, output, [], () => ({ header: list.header, rows: [] })) : io.stdout.write(writer.end));
  if (hasMore) await io.stderr.write(`confman: there are more than these ${limit}; --limit N shows N of them\n`);
}

function pageWriter<T>(io: Io, output: OutputFormat | null, list: PrintedList<T>): PageWriter<T> {
  const { stdout } = io;
  if (output === 'json') {
    const elements = (items: readonly T[]): string => JSON.stringify(items, null, 2).slice('['.length, -'\n]'.length);
    return { write: async (items, isFirst) => stdout.writeJson((isFirst ? '[' : ',') + elements(items)), end: '\n]\n', brokenEnd: ',\n' };
  }
  if (output === 'yaml') return { write: async (items) => print(io, output, items, () => ''), end: '', brokenEnd: '- [ # incomplete\n' };
  let widths: readonly number[] = [];
  const write = async (items: readonly T[], isFirst: boolean): Promise<void> => {
    const rows = [...(isFirst ? [list.header] : []), ...items.map(list.row)];
    if (isFirst) widths = columnWidths(rows);
    await stdout.write(tableLines(rows, widths), isFirst ? boldHeader : undefined);
  };
  return { write, end: '', brokenEnd: '' };
}

/** Yields up to `limit` items in pages, of which none is empty. The list can start again only until the first page has been yielded. */
async function* pagesOf<T extends object>(open: PrintedList<T>['open'], limit: number): AsyncGenerator<Page<T>> {
  for (let restarts = 0, isStarted = false; ; restarts++) {
    try {
      for await (const page of split(open(Math.min(limit + 1, pageMax)), limit)) {
        isStarted = true;
        yield page;
      }
      return;
    } catch (error) {
      if (isStarted || restarts === restartsMax || !isConfmanError(error, 'cursor-expired')) throw error;
    }
  }
}

async function* split<T extends object>(list: AsyncIterable<T>, limit: number): AsyncGenerator<Page<T>> {
  let items: T[] = [];
  let [count, chars] = [0, 0];
  for await (const item of list) {
    if (items.length === pageMax || chars >= pageCharsMax || count === limit) {
      yield { items, hasMore: true };
      if (count === limit) return;
      [items, chars] = [[], 0];
    }
    items.push(item);
    count += 1;
    if ('value' in item && typeof item.value === 'string') chars += item.value.length;
  }
  if (items.length > 0) yield { items, hasMore: false };
}
