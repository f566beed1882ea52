import { textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { MASK, type Masked, listMasker } from '../../masking.ts';
import { printList } from '../../print-list.ts';
import { preview } from '../../text-table.ts';
import type { Run } from '../../declaration.ts';
import { RESTRICTED } from '../../restricted.ts';
import type { Output } from '../../output.ts';
import type { Listing } from '../../../../lib/client/listing.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import type { SearchPage } from '../../../../lib/contract/schemas/entries.ts';

export async function search(run: Run, [text = '']: readonly string[]): Promise<undefined> {
  const fields = parseSearchFields(textOption(run, 'in'));
  const connection = await run.connect();
  const { client, read, output } = connection;
  await printList<Masked<Entry>>(run, output, {
    open: (limit) =>
      withProgress(
        run.io.stderr,
        client.search({ ...read, restricted: 'omit', search: text, in: fields, prefix: textOption(run, 'prefix'), limit }),
      ),
    onTerminal: 100,
    prepare: listMasker(run, connection),
    header: ['NAMESPACE', 'KEY', 'TYPE', 'VALUE'],
    row: ({ namespace, key, type, value, restricted, masked: isMasked }) => [
      namespace,
      key,
      type,
      restricted === true ? RESTRICTED : isMasked === true ? MASK : excerpt(value ?? '', text),
    ],
  });
}

/** Yields the matches. On a terminal, one line shows the progress until the search ends, fails or is interrupted. */
async function* withProgress(stderr: Output, listing: Listing<Entry, SearchPage>): AsyncGenerator<Entry> {
  let matchCount = 0;
  try {
    for await (const { data } of listing.pages()) {
      yield* data.items;
      matchCount += data.items.length;
      if (data.progress === undefined || data.nextCursor === null) continue;
      await stderr.showStatus(`Searched ${data.progress.scanned} of ${data.progress.total} entries, ${matchCount} found. Ctrl-C cancels.`);
    }
  } finally {
    await stderr.showStatus('');
  }
}

function parseSearchFields(text: string | undefined): readonly ('key' | 'value')[] | undefined {
  if (text === undefined) return undefined;
  return text.split(',').map((part) => {
    if (part !== 'key' && part !== 'value') throw new UsageError('--in is key, value, or key,value');
    return part;
  });
}

/** Returns the part of a value around the first match. */
function excerpt(value: string, text: string): string {
  const at = value.toLowerCase().indexOf(text.toLowerCase());
  return at > 30 ? `…${preview(value.slice(at - 20), 59)}` : preview(value, 60);
}
