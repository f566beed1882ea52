import { isConfmanError } from '../../../../lib/client/errors.ts';
import { type Resolution, inKeyOrder, resolveLayers } from '../../../../lib/contract/inheritance.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { withHint } from '../../exit.ts';
import { hasSources, readLayers } from '../../inherited.ts';
import { flagOption, namespaceArgument, textOption, warnOfOptions } from '../../arguments.ts';
import { printList } from '../../print-list.ts';
import { ago, preview } from '../../text-table.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { RESTRICTED } from '../../restricted.ts';

const NAMED_MAX = 5;

export async function ls(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceText === undefined ? null : namespaceArgument(namespaceText);
  if (namespace === null) await warnOfOptions(run, ['values', 'own'], 'without a namespace');
  const connection = await run.connect();
  if (namespace === null) await listNamespaces(run, connection);
  else await listEntries(run, connection, namespace).catch(async (error: unknown) => failWithChildren(connection, namespace, error));
}

/** Throws an error, with the namespaces below a path that is not one itself. */
async function failWithChildren({ client, read, output }: Connection, path: string, error: unknown): Promise<never> {
  if (output === 'json' || !isConfmanError(error, 'namespace-not-found')) throw error;
  const page = await client.namespaces
    .list({ ...read, prefix: `${path}/`, limit: NAMED_MAX + 1, retry: false })
    .page()
    .catch(() => null);
  const names = page?.data.items.map(({ namespace }) => namespace) ?? [];
  const more = names.length > NAMED_MAX ? `, and more: see ${COMMAND} ls --prefix ${path}/` : '';
  throw names.length === 0 ? error : withHint(error, `below it: ${names.slice(0, NAMED_MAX).join(', ')}${more}`);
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
  const options = { ...read, values, restricted: 'omit', prefix: textOption(run, 'prefix') } as const;
  let isLinked = false;
  async function* open(limit: number): AsyncGenerator<Resolution<Entry>> {
    let isFirst = true;
    for await (const { data, meta } of client.config.list(namespace, { ...options, limit }).pages()) {
      if (isFirst && !flagOption(run, 'own') && (await hasSources(client, namespace, meta, read))) {
        const { entries } = await readLayers(client, namespace, options);
        isLinked = entries.some((entry) => entry.namespace !== namespace);
        return yield* inKeyOrder(resolveLayers([entries]).values());
      }
      isFirst = false;
      yield* data.items;
    }
  }
  const originOf = ({ namespace: origin, overrides }: Resolution<Pick<Entry, 'namespace'>>): string =>
    origin === namespace ? (overrides === undefined ? '' : `overrides ${overrides[0]}`) : origin;
  await printList(run, output, {
    open,
    get header() {
      return ['KEY', 'TYPE', 'REVISION', 'VERSION', 'CHANGED', 'BY', ...(isLinked ? ['FROM'] : []), ...(values ? ['VALUE'] : [])];
    },
    row: ({ key, type, revision, version, updatedAt, updatedBy, value, restricted, ...entry }) => [
      key,
      type,
      String(revision),
      version,
      ago(updatedAt, Date.now()),
      updatedBy,
      ...(isLinked ? [originOf(entry)] : []),
      ...(values ? [restricted === true ? RESTRICTED : preview(value ?? '', 60)] : []),
    ],
  });
}
