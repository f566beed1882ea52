import { namespaceArgument, textOption } from '../../arguments.ts';
import { printList } from '../../print-list.ts';
import { preview } from '../../text-table.ts';
import type { Run } from '../../declaration.ts';

/** Lists the deleted keys of a namespace. The listed revision deleted the key and has no value, so the one before it has to be restored. */
export async function deleted(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceArgument(namespaceText);
  const { client, read, output } = await run.connect();
  await printList(run, output, {
    open: (limit) => client.config.deleted(namespace, { ...read, limit, prefix: textOption(run, 'prefix') }),
    header: ['KEY', 'REVISION', 'VERSION', 'DELETED', 'BY', 'MESSAGE'],
    row: ({ key, revision, version, time, author, message }) => [key, String(revision), version, time, author, preview(message, 60)],
  });
}
