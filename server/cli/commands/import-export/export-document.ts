import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeDirectory } from '../../../../lib/client/node/make-directory.ts';
import { type ImportFormat, parseDocument, writeDocument, writePlainDocument } from '../../../../lib/values/documents.ts';
import { withKeptKeys } from '../../../../lib/values/kept-keys.ts';
import { flagOption, namespaceOption, refuseOptions } from '../../arguments.ts';
import { connectToCurrent } from '../../current-reads.ts';
import { CommandError, UsageError } from '../../exit.ts';
import { resolvedEntries } from '../../../../lib/changes/resolved-entries.ts';
import { readLayers } from '../../inherited.ts';
import { withLayerPrecedence } from './layered-entries.ts';
import { noteInherited } from './left-out.ts';
import { type MarkedEntry, readMarked, readOwnEntries } from './marked-entries.ts';
import { readExportSecrecy, warnOfSecretFiles } from './secret-files.ts';
import { exportShape } from './shape-options.ts';
import { writeWholeFile } from './write-file.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import { type ImportRow, planImport } from '../../../../lib/changes/plan-import.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { skippedLines } from '../../restricted.ts';

const KEYS_SHOWN_MAX = 10;

type Writer = (entries: readonly (MarkedEntry & { readonly value: string })[]) => string | Promise<string>;

/** Writes a namespace as one document to a file, or to standard output for `-`. */
export async function exportDocument(run: Run, format: ImportFormat, path: string): Promise<undefined> {
  const namespace = namespaceOption(run, 'namespace');
  if (namespace === null) throw new UsageError('--format needs --namespace');
  refuseOptions(run, ['prefix'], 'cannot be combined with --format');
  // Invalid options are refused before connecting.
  writerOf(run, format, namespace, path);
  if (path === '-' && (run.flags['output'] ?? format) !== format) throw new UsageError('--output contradicts --format');
  const [file, overwrite] = [resolve(run.io.cwd, path), flagOption(run, 'force')];
  if (path !== '-' && !overwrite && existsSync(file)) throw new UsageError(`${path} exists: name a new file, or use --force`);
  const connection = await connectToCurrent(run);
  await writeDocuments(run, connection, format, { root: path === '-' ? null : file, paths: [[namespace, '']] });
}

async function readEntries(
  run: Run,
  connection: Connection,
  format: ImportFormat,
  namespace: string,
  file: string,
): Promise<readonly MarkedEntry[]> {
  if (!flagOption(run, 'resolved')) return readOwnEntries(run, connection, namespace);
  const { client, read } = connection;
  const layers = await readMarked(run, async (restricted) => readLayers(client, namespace, { ...read, restricted }));
  // The node says which entries the policies of the sources mask.
  const entries = resolvedEntries(namespace, { ...layers, entries: layers.entries.map((entry) => ({ ...entry, isMasked: entry.secret })) });
  // The list of layers does not tell an empty namespace from a mistyped one.
  if (entries.length === 0) await client.namespaces.get(namespace, read);
  return withLayerPrecedence(format, exportShape(run, format, file), entries, [...layers.sources, namespace]);
}

/** Writes a document per namespace, once all have been read. Paths are relative to `root`, which is null for standard output. */
export async function writeDocuments(
  run: Run,
  connection: Connection,
  format: ImportFormat,
  { root, paths }: { readonly root: string | null; readonly paths: readonly (readonly [namespace: string, path: string])[] },
): Promise<undefined> {
  const { isSecret, withMask } = await readExportSecrecy(connection);
  const documents: { readonly file: string; readonly text: string; readonly secret: boolean }[] = [];
  const skipped: Pick<Entry, 'namespace' | 'key'>[] = [];
  const skipsSecrets = flagOption(run, 'skipSecrets');
  const listSkipped = (): string => skippedLines(skipped, skipsSecrets ? 'it holds a secret' : undefined);
  let written = 0;
  let lacksKeptKeys = false;
  for (const [namespace, path] of paths) {
    const file = resolve(root ?? '-', path);
    const allEntries = await readEntries(run, connection, format, namespace, file);
    const marked = allEntries.map((entry) => withMask({ ...entry, namespace, value: entry.value ?? '' }));
    const leftOut = new Set(marked.filter((entry) => entry.restricted === true || (skipsSecrets && isSecret(entry))));
    const entries = marked.filter((entry) => !leftOut.has(entry));
    const skippedKeys = [...leftOut].map(({ key }) => key);
    const text = await writerOf(run, format, namespace, file)(entries);
    const annotatedText = withKeptKeys(format, text, skippedKeys);
    lacksKeptKeys ||= annotatedText === null;
    documents.push({ file, text: annotatedText ?? text, secret: root !== null && entries.some(isSecret) });
    for (const key of skippedKeys) skipped.push({ namespace, key });
    written += entries.length;
  }
  const namespaces = paths.map(([namespace]) => namespace);
  if (!flagOption(run, 'resolved')) await noteInherited(run, connection, namespaces);
  if (root === null) await run.io.stderr.write(listSkipped());
  if (lacksKeptKeys) await run.io.stderr.write('warning: plain JSON cannot record skipped keys: name them with --keep when you prune\n');
  if (root === null) {
    await run.io.stdout.writeExact(documents.map(({ text }) => text).join(''));
    return;
  }
  for (const { file, text, secret } of documents) {
    if (file !== root) makeDirectory(dirname(file));
    writeWholeFile(file, text, { overwrite: flagOption(run, 'force'), secret });
  }
  const secretFiles = documents.filter(({ secret }) => secret).map(({ file }) => file);
  await warnOfSecretFiles(run, secretFiles);
  const summary = `${written} written to ${root}${skipped.length === 0 ? '' : `, ${skipped.length} skipped`}\n`;
  const data = { written, skipped, [flagOption(run, 'documents') ? 'directory' : 'file']: root };
  await connection.print(data, () => listSkipped() + summary);
}

/** Chooses the form of the document, and refuses options that do not apply to it. */
function writerOf(run: Run, format: ImportFormat, namespace: string, path: string): Writer {
  if (format !== 'json' && format !== 'yaml') refuseOptions(run, ['plain'], 'works only with --format json or yaml');
  const shape = exportShape(run, format, path);
  if (format === 'env' || format === 'properties') return (entries) => writeDocument(format, namespace, entries);
  const withWarning =
    (write: Writer): Writer =>
    async (entries) => {
      const text = await write(entries);
      const parsed = await parseDocument(format, text, shape);
      await warnOfChanges(run, await planImport(parsed.kind === 'error' ? [] : parsed.entries, entries), entries);
      return text;
    };
  if ((format === 'json' || format === 'yaml') && !flagOption(run, 'structured') && !flagOption(run, 'unflatten')) {
    if (!flagOption(run, 'plain')) return (entries) => writeDocument(format, namespace, entries);
    const writePlain: Writer = (entries) => writePlainDocument(format, entries);
    // Plain YAML has annotations for the types that its values do not show.
    return format === 'yaml' ? writePlain : withWarning(writePlain);
  }
  return withWarning(async (entries) => {
    const { writeStructured } = await import('../../../../lib/values/structured/structured.ts');
    try {
      return writeStructured(format, entries, shape);
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const advice =
        format === 'ini' ? 'choose another --dialect, --separator or --format' : 'change the entry, or choose another --format';
      throw new CommandError(`${error.message}: ${advice}; nothing was written`);
    }
  });
}

/** @param rows what an import of the exported document would do */
async function warnOfChanges({ io }: Run, rows: readonly ImportRow[], entries: readonly Entry[]): Promise<void> {
  const equal = new Set(rows.filter(({ kind }) => kind === 'equal').map(({ key }) => key));
  const changed = entries.map(({ key }) => key).filter((key) => !equal.has(key));
  const keys = [...changed.slice(0, KEYS_SHOWN_MAX), ...(changed.length > KEYS_SHOWN_MAX ? ['…'] : [])].join(', ');
  if (changed.length > 0)
    await io.stderr.write(
      `warning: importing this document would change the type, layout or keys of ${changed.length} of its entries: ${keys}\n`,
    );
}
