import { textOption } from '../arguments.ts';
import { UsageError } from '../exit.ts';
import { printList } from '../print-list.ts';
import { preview } from '../text-table.ts';
import { withClient } from './with-client.ts';
import type { Run } from '../program.ts';
import { RESTRICTED } from '../restricted.ts';

export async function search(run: Run, [text = '']: readonly string[]): Promise<undefined> {
  const where = searchIn(textOption(run, 'in'));
  await withClient(run, async ({ client, read, output }) => {
    await printList(run, output, {
      open: (limit) => client.search({ ...read, restricted: 'omit', search: text, in: where, prefix: textOption(run, 'prefix'), limit }),
      onTerminal: 100,
      header: ['NAMESPACE', 'KEY', 'TYPE', 'VALUE'],
      row: ({ namespace, key, type, value, restricted }) => [
        namespace,
        key,
        type,
        restricted === true ? RESTRICTED : excerpt(value ?? '', text),
      ],
    });
  });
}

function searchIn(text: string | undefined): readonly ('key' | 'value')[] | undefined {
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
