import { flagOption, namespaceArgument, textOption, warnOfOptions } from '../../arguments.ts';
import { printList } from '../../print-list.ts';
import { ago, preview } from '../../text-table.ts';
import { withClient } from '../../with-client.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { RESTRICTED } from '../../restricted.ts';

export async function ls(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceText === undefined ? null : namespaceArgument(namespaceText);
  if (namespace === null) await warnOfOptions(run, ['values'], 'without a namespace');
  await withClient(run, async (connection) => {
    if (namespace === null) await listNamespaces(run, connection);
    else await listEntries(run, connection, namespace);
  });
}

async function listNamespaces(run: Run, { client, read, output }: Connection): Promise<void> {
  await printList(run, output, {
    open: (limit) => client.namespaces.list({ ...read, limit, prefix: textOption(run, 'prefix') }),
    header: ['NAMESPACE', 'ENTRIES', 'VERSION', 'CHANGED', 'DESCRIPTION'],
    row: ({ namespace, entries, version, updatedAt, changedAt = updatedAt, description }) => [
      namespace,
      String(entries),
      version,
      ago(changedAt, Date.now()),
      preview(description, 60),
    ],
  });
}

async function listEntries(run: Run, { client, read, output }: Connection, namespace: string): Promise<void> {
  const values = flagOption(run, 'values');
  await printList(run, output, {
    open: (limit) => client.config.list(namespace, { ...read, limit, values, restricted: 'omit', prefix: textOption(run, 'prefix') }),
    header: ['KEY', 'TYPE', 'REVISION', 'VERSION', 'CHANGED', 'BY', ...(values ? ['VALUE'] : [])],
    row: ({ key, type, revision, version, updatedAt, updatedBy, value, restricted }) => [
      key,
      type,
      String(revision),
      version,
      ago(updatedAt, Date.now()),
      updatedBy,
      ...(values ? [restricted === true ? RESTRICTED : preview(value ?? '', 60)] : []),
    ],
  });
}
