import { isConfmanError } from '../../../../lib/client/errors.ts';
import { type Resolution, inKeyOrder, resolveLayers } from '../../../../lib/contract/inheritance.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import { withHint } from '../../exit.ts';
import { hasSources, readLayers, resolvedInPages } from '../../inherited.ts';
import { flagOption, namespaceArgument, textOption, warnOfOptions } from '../../arguments.ts';
import { MASK, type Masked, secretMasker } from '../../masking.ts';
import { failWithNamespace } from '../../resolve-namespace.ts';
import { printList } from '../../print-list.ts';
import { ago, preview } from '../../text-table.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { RESTRICTED } from '../../restricted.ts';
import { hint } from '../../hints.ts';

const NAMED_MAX = 5;

export async function ls(run: Run, [text]: readonly string[]): Promise<void> {
  const path = text === undefined ? null : namespaceArgument(text.replace(/(?<=.)\/$/, ''));
  const connection = await run.connect();
  if (path === null || path !== text) return listNamespaces(run, connection, text);
  // Scripts take the exit code 3 for "no such namespace", and the rows for keys.
  const isForPeople = run.io.stdout.isTerminal && (connection.output ?? 'table') === 'table';
  try {
    await listEntries(run, connection, path);
  } catch (error) {
    if (connection.output === 'json' || !isConfmanError(error, 'namespace-not-found')) throw error;
    const below = await belowText(connection, path);
    if (below === null) return failWithNamespace(connection, path, error);
    if (!isForPeople) throw withHint(error, below);
    return listNamespaces(run, connection, `${path}/`);
  }
  const below = isForPeople ? await belowText(connection, path) : null;
  if (below !== null) await run.io.stderr.write(`confman: ${path} also has namespaces ${below}\n`);
}

/** Names the namespaces below a path; null if none are known. */
async function belowText({ client, read }: Connection, path: string): Promise<string | null> {
  const page = await client.namespaces
    .list({ ...read, prefix: `${path}/`, limit: NAMED_MAX + 1, retry: false })
    .page()
    .catch(() => null);
  const names = page?.data.items.map(({ namespace }) => namespace) ?? [];
  if (names.length === 0) return null;
  return `below it: ${names.slice(0, NAMED_MAX).join(', ')}${names.length > NAMED_MAX ? ', and more' : ''}\n  to list them: ${hint('ls', `${path}/`)}`;
}

/** @param parent a path with its final "/" */
async function listNamespaces(run: Run, { client, read, output }: Connection, parent = ''): Promise<void> {
  await warnOfOptions(run, ['values', 'own', 'reveal'], 'without a namespace');
  const prefix = parent + (textOption(run, 'prefix') ?? '') || undefined;
  // Scripts count the columns.
  const inPipe = (cell: string): readonly string[] => (run.io.stdout.isTerminal ? [] : [cell]);
  await printList(run, output, {
    open: (limit) => client.namespaces.list({ ...read, limit, prefix }),
    header: ['NAMESPACE', 'ENTRIES', ...inPipe('VERSION'), 'CHANGED', 'DESCRIPTION'],
    row: ({ namespace, entries, version, updatedAt, changedAt = updatedAt, description }) => [
      namespace,
      String(entries),
      ...inPipe(version),
      ago(changedAt, Date.now()),
      preview(description, 60),
    ],
  });
}

async function listEntries(run: Run, connection: Connection, namespace: string): Promise<void> {
  const { client, read, output } = connection;
  const values = flagOption(run, 'values');
  if (!values) await warnOfOptions(run, ['reveal'], 'without --values');
  const options = { ...read, values, restricted: 'omit', prefix: textOption(run, 'prefix') } as const;
  let isLinked = false;
  async function* open(limit: number): AsyncGenerator<Resolution<Entry>> {
    let isFirst = true;
    for await (const { data, meta } of client.config.list(namespace, { ...options, limit }).pages()) {
      if (isFirst && !flagOption(run, 'own') && (await hasSources(client, namespace, meta, read))) {
        if (data.nextCursor !== null) {
          const long = await resolvedInPages(connection, namespace, { ...options, limit });
          isLinked = long.inherits;
          return yield* long.entries;
        }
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
  await printList<Masked<Resolution<Entry>>>(run, output, {
    open,
    prepare: (output ?? 'table') === 'table' ? secretMasker(run, connection, namespace) : undefined,
    get header() {
      return ['KEY', 'TYPE', 'REVISION', 'VERSION', 'CHANGED', 'BY', ...(isLinked ? ['FROM'] : []), ...(values ? ['VALUE'] : [])];
    },
    row: ({ key, type, revision, version, updatedAt, updatedBy, value, restricted, masked: isMasked, ...entry }) => [
      key,
      type,
      String(revision),
      version,
      ago(updatedAt, Date.now()),
      updatedBy,
      ...(isLinked ? [originOf(entry)] : []),
      ...(values ? [restricted === true ? RESTRICTED : isMasked === true ? MASK : preview(value ?? '', 60)] : []),
    ],
  });
}
