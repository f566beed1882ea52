import { existsSync, readdirSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { isWithin } from '../../../../lib/contract/hierarchy.ts';
import { flagOption, namespaceArgument, refuseOptions, textOption, namespaceOption } from '../../arguments.ts';
import { connectToCurrent } from '../../current-reads.ts';
import { EXIT, UsageError } from '../../exit.ts';
import { askOrWarn } from '../../likely-mistake.ts';
import { Progress } from '../../progress.ts';
import { noteInherited } from './left-out.ts';
import { type MarkedEntry, readOwnEntries } from './marked-entries.ts';
import { readExportSecrecy, warnOfSecretFiles } from './secret-files.ts';
import { TreeWriter } from './write-tree.ts';
import type { Namespace } from '../../../../lib/contract/model.ts';
import type { Entry } from '../../../../lib/contract/schemas/entries.ts';
import type { ImportFormat } from '../../../../lib/values/documents.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { skippedLines } from '../../restricted.ts';
import { givenOptions, hint } from '../../hints.ts';

/** Writes entries as files, all from one state of the cluster. The exit code is 1 if any entry was refused. */
export async function exportTree(run: Run, [directory]: readonly string[]): Promise<number | undefined> {
  // The parser has checked that the option is a format.
  const format = textOption(run, 'format') as ImportFormat | undefined;
  const asDocuments = flagOption(run, 'documents');
  if (format !== undefined && !asDocuments) return (await import('./export-document.ts')).exportDocument(run, format, directory ?? '-');
  if (directory === undefined || directory === '-')
    throw new UsageError('name a folder, or print a document with --namespace and --format');
  if (asDocuments) refuseOptions(run, ['namespace', 'resolved'], 'works only for a single document, without --documents');
  else
    refuseOptions(
      run,
      ['resolved', 'skipSecrets', 'plain', 'structured', 'unflatten', 'separator', 'lists', 'dialect'],
      'works only with --format',
    );
  const root = resolve(run.io.cwd, directory);
  const force = flagOption(run, 'force');
  if (!force && existsSync(root) && readdirSync(root).length > 0)
    throw new UsageError(`${directory} is not empty: name a new folder, or use --force`);
  const namespace = namespaceOption(run, 'namespace') ?? undefined;
  const prefix = namespaceOption(run, 'prefix') ?? undefined;
  if (namespace !== undefined && prefix !== undefined) throw new UsageError('--namespace and --prefix cannot be used together');
  const connection = await connectToCurrent(run);
  const namespaces = await findNamespaces(connection, namespace, prefix);
  const names = namespaces.map((one) => one.namespace);
  await checkEverything(run, directory, names);
  if (asDocuments) {
    const paths = names
      .filter((name) => name !== prefix)
      .map((name) => [name, `${folderOf(namespaceArgument(name), undefined, prefix)}.${format ?? 'yaml'}`] as const);
    if (namespaces.some((one) => one.namespace === prefix && one.entries > 0))
      await run.io.stderr.write(`confman: left out ${prefix} itself, which has no file below its prefix; export it with --namespace\n`);
    return (await import('./export-document.ts')).writeDocuments(run, connection, format ?? 'yaml', { root, paths });
  }
  const { isSecret, withMask } = await readExportSecrecy(connection);
  const progress = new Progress(
    run.io,
    'exporting',
    namespaces.reduce((sum, { entries }) => sum + entries, 0),
  );
  const writer = new TreeWriter(root, {
    overwrite: force,
    scope: scopeOf(namespace, prefix),
    folders: namespaces.filter(({ entries }) => entries > 0).map((one) => folderOf(one.namespace, namespace, prefix) ?? ''),
  });
  for await (const entry of entriesOf(run, connection, namespace)) {
    const folder = folderOf(entry.namespace, namespace, prefix);
    if (folder !== null && entry.restricted === true && flagOption(run, 'skipRestricted'))
      writer.skipped.push({ namespace: entry.namespace, key: entry.key, folder });
    else if (folder !== null) {
      const fullEntry = entry.restricted === true ? await reveal(connection, entry) : entry;
      if (fullEntry !== null) writer.write(withMask(fullEntry), folder, isSecret(fullEntry));
    }
    progress.advance(1);
  }
  writer.finish();
  await progress.end();
  await noteInherited(run, connection, names);
  await warnOfSecretFiles(run, writer.secretFiles);
  await report(connection, writer, root);
  return writer.refused.length === 0 ? EXIT.ok : EXIT.other;
}

/**
 * Questions an export without a selection, because other commands take a namespace or a file where `export` takes a folder. It refuses a
 * path that begins as a namespace does, even with a typo further on.
 *
 * @param names the namespaces that are about to be exported
 */
async function checkEverything(run: Run, directory: string, names: readonly string[]): Promise<void> {
  if (run.explicit('namespace') || run.explicit('prefix') || names.length === 0) return;
  const path = posix.normalize(directory).replace(/\/$/, '');
  const oneFile = `For one namespace in one file: ${hint('export FILE --namespace NAMESPACE --format env')}`;
  const [top = ''] = directory.split('/');
  if (names.some((name) => name.split('/')[0] === top)) {
    const isAlone = names.includes(path);
    // One namespace is one document, which --documents refuses.
    const options = givenOptions('export', ...(isAlone ? ['documents'] : []));
    const advice = names.some((name) => isWithin(name, path))
      ? `For ${path} alone: ${hint(isAlone && run.explicit('format') ? 'export FILE' : 'export FOLDER', isAlone ? '--namespace' : '--prefix', path, ...options)}`
      : oneFile;
    throw new UsageError(
      `${path} looks like a namespace, but export takes a folder. To export every namespace into that folder, write ./${path}. ${advice}`,
    );
  }
  if (!flagOption(run, 'yes'))
    await askOrWarn(run, {
      warning: `${path} is taken as a folder, and gets every namespace that you can read, with its secrets. If you mean that, add --yes. ${oneFile}`,
      question: 'Export everything?',
    });
}

function scopeOf(namespace: string | undefined, prefix: string | undefined): string {
  if (namespace !== undefined) return `namespace ${namespace}`;
  return prefix === undefined ? 'all' : `prefix ${prefix}`;
}

async function findNamespaces(
  { client, read }: Connection,
  namespace: string | undefined,
  prefix: string | undefined,
): Promise<readonly Namespace[]> {
  const namespaces = await client.namespaces.list({ ...read, prefix: namespace ?? prefix, limit: 1000 }).all();
  return namespaces.filter((one) => folderOf(one.namespace, namespace, prefix) !== null);
}

/** Reads a restricted value by itself, so that those outside the export are neither needed nor audited. Null if it has no value. */
async function reveal({ client, read }: Connection, entry: Entry): Promise<MarkedEntry | null> {
  const { value } = (await client.config.getRevision(entry.namespace, entry.key, entry.revision, read)).data;
  return value === null ? null : { ...entry, value, isSecret: true };
}

async function* entriesOf(run: Run, connection: Connection, namespace: string | undefined): AsyncIterable<MarkedEntry> {
  if (namespace !== undefined) return yield* await readOwnEntries(run, connection, namespace);
  // All entries are read, even if only some of them are exported, because one search shows one state.
  yield* connection.client.search({ ...connection.read, limit: 1000, values: true, restricted: 'omit' });
}

/** Returns the folder of a namespace within the tree: '' for the top, or null if the namespace is not exported. */
function folderOf(namespace: string, onlyNamespace: string | undefined, prefix: string | undefined): string | null {
  if (onlyNamespace !== undefined) return namespace === onlyNamespace ? '' : null;
  if (prefix === undefined) return namespace;
  if (!isWithin(namespace, prefix)) return null;
  return namespace === prefix ? '' : namespace.slice(prefix.length + 1);
}

async function report({ print }: Connection, writer: TreeWriter, root: string): Promise<void> {
  const { written, refused, removed } = writer;
  const skipped = writer.skipped.map(({ namespace, key }) => ({ namespace, key }));
  await print({ written, refused, removed, skipped, directory: root }, () => {
    const lines = refused.map(({ namespace, key, reason }) => `refused  ${namespace}  ${key}: ${reason}`);
    for (const path of removed)
      lines.push(`removed  ${path}: its entry ${skipped.length === 0 ? 'no longer exists' : 'is gone or skipped'}`);
    lines.push(`${written} written to ${root}, ${refused.length} refused${skipped.length === 0 ? '' : `, ${skipped.length} skipped`}`);
    return `${skippedLines(skipped)}${lines.join('\n')}\n`;
  });
}
