import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ImportFormat, parseDocument, writeDocument, writePlainDocument } from '../../../../lib/values/documents.ts';
import { withKeptKeys } from '../../../../lib/values/kept-keys.ts';
import { dialectOfName } from '../../../../lib/values/shape.ts';
import { flagOption, namespaceOption, refuseOptions } from '../../arguments.ts';
import { CommandError, UsageError } from '../../exit.ts';
import { resolvedEntries } from '../../../../lib/changes/resolved-entries.ts';
import { readLayers } from '../../inherited.ts';
import { noteInherited } from './left-out.ts';
import { print } from '../../print.ts';
import { printable } from '../../text-table.ts';
import { shapeOption } from './shape-options.ts';
import { writeWholeFile } from './write-file.ts';
import { withClient } from '../../with-client.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import { planImport } from '../../../../lib/changes/plan-import.ts';
import type { Run } from '../../declaration.ts';
import { skippedLines, skipRestricted } from '../../restricted.ts';

const KEYS_SHOWN_MAX = 10;

type Writer = (entries: readonly (Entry & { readonly value: string })[]) => string | Promise<string>;

/** Writes a namespace as one document to a file, or to standard output for `-`. */
export async function exportDocument(run: Run, format: ImportFormat, path: string): Promise<undefined> {
  const namespace = namespaceOption(run, 'namespace');
  if (namespace === null) throw new UsageError('--format needs --namespace');
  refuseOptions(run, ['prefix'], 'cannot be combined with --format');
  const write = writerOf(run, format, namespace, path);
  if (path === '-' && (run.flags['output'] ?? format) !== format) throw new UsageError('--output contradicts --format');
  const [file, overwrite] = [resolve(run.io.cwd, path), flagOption(run, 'force')];
  if (path !== '-' && !overwrite && existsSync(file)) throw new UsageError(`${path} exists: name a new file, or use --force`);
  await withClient(run, async (connection) => {
    const { client, read, output } = connection;
    const options = { ...read, ...skipRestricted(run), limit: 1000 };
    const isResolved = flagOption(run, 'resolved');
    const allEntries = isResolved
      ? resolvedEntries(namespace, await readLayers(client, namespace, options))
      : await client.config.list(namespace, options).all();
    // The list of layers does not tell an empty namespace from a mistyped one.
    if (isResolved && allEntries.length === 0) await client.namespaces.get(namespace, read);
    if (!isResolved) await noteInherited(run, connection, [namespace]);
    const entries = allEntries.filter(({ restricted }) => restricted !== true).map((entry) => ({ ...entry, value: entry.value ?? '' }));
    const text = await write(entries);
    const skipped = allEntries.filter(({ restricted }) => restricted === true).map(({ key }) => ({ namespace, key }));
    const annotatedText = withKeptKeys(
      format,
      text,
      skipped.map(({ key }) => key),
    );
    if (path === '-') await run.io.stderr.write(skippedLines(skipped));
    if (annotatedText === null)
      await run.io.stderr.write('warning: plain JSON cannot record skipped keys: name them with --keep when you prune\n');
    if (path === '-') return run.io.stdout.write(annotatedText ?? text);
    writeWholeFile(file, annotatedText ?? text, { overwrite });
    const summary = `${entries.length} written to ${file}${skipped.length === 0 ? '' : `, ${skipped.length} skipped`}\n`;
    return print(run.io, output, { written: entries.length, skipped, file }, () => skippedLines(skipped) + summary);
  });
}

/** Chooses the form of the document, and refuses options that do not apply to it. */
function writerOf(run: Run, format: ImportFormat, namespace: string, path: string): Writer {
  if (format !== 'json' && format !== 'yaml') refuseOptions(run, ['plain'], 'works only with --format json or yaml');
  const givenShape = shapeOption(run, 'unflatten', format);
  if (format === 'env' || format === 'properties') {
    refuseOptions(run, ['structured', 'unflatten'], `does not work with ${format}, which has no nested values`);
    return (entries) => writeDocument(format, namespace, entries);
  }
  if ((format === 'json' || format === 'yaml') && !flagOption(run, 'structured') && !flagOption(run, 'unflatten'))
    return (entries) => (flagOption(run, 'plain') ? writePlainDocument(format, entries) : writeDocument(format, namespace, entries));
  const shape = { ...givenShape, dialect: givenShape.dialect ?? dialectOfName(path) };
  return async (entries) => {
    const { writeStructured } = await import('../../../../lib/values/structured/structured.ts');
    let text: string;
    try {
      text = writeStructured(format, entries, shape);
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const advice =
        format === 'ini' ? 'choose another --dialect, --separator or --format' : 'change the entry, or choose another --format';
      throw new CommandError(`${printable(error.message)}: ${advice}; nothing was written`);
    }
    const parsed = await parseDocument(format, text, shape);
    const rows = await planImport(parsed.kind === 'fault' ? [] : parsed.entries, entries);
    const equal = new Set(rows.filter(({ kind }) => kind === 'equal').map(({ key }) => key));
    const changed = entries.map(({ key }) => key).filter((key) => !equal.has(key));
    const keys = printable([...changed.slice(0, KEYS_SHOWN_MAX), ...(changed.length > KEYS_SHOWN_MAX ? ['…'] : [])].join(', '));
    if (changed.length > 0)
      await run.io.stderr.write(
        `warning: importing this document would change the type, layout or keys of ${changed.length} of its entries: ${keys}\n`,
      );
    return text;
  };
}
