import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { writeDocument, writePlainDocument } from '../../../lib/values/documents.ts';
import { withKeptKeys } from '../../../lib/values/kept-keys.ts';
import { flagOption, namespaceOption, refuseOptions } from '../arguments.ts';
import { UsageError } from '../exit.ts';
import { print } from '../print.ts';
import { writeWholeFile } from '../tree/write-file.ts';
import { withClient } from './with-client.ts';
import type { TransferFormat } from '../../../lib/values/documents.ts';
import type { Run } from '../program.ts';
import { skippedLines, skipRestricted } from '../restricted.ts';

/** Writes a namespace as one document to a file, or to standard output for `-`. */
export async function exportDocument(run: Run, format: TransferFormat, path: string): Promise<undefined> {
  const namespace = namespaceOption(run, 'namespace');
  if (namespace === null) throw new UsageError('--format needs --namespace');
  refuseOptions(run, ['prefix'], 'cannot be combined with --format');
  const isMap = format === 'json' || format === 'yaml';
  if (!isMap) refuseOptions(run, ['plain'], 'works only with --format json or yaml');
  if (path === '-' && (run.flags['output'] ?? format) !== format) throw new UsageError('--output contradicts --format');
  const [file, overwrite] = [resolve(run.io.cwd, path), flagOption(run, 'force')];
  if (path !== '-' && !overwrite && existsSync(file)) throw new UsageError(`${path} exists: name a new file, or use --force`);
  await withClient(run, async ({ client, read, output }) => {
    const listed = await client.config.list(namespace, { ...read, ...skipRestricted(run), limit: 1000 }).all();
    const entries = listed.filter(({ restricted }) => restricted !== true).map((entry) => ({ ...entry, value: entry.value ?? '' }));
    const text = isMap && flagOption(run, 'plain') ? writePlainDocument(format, entries) : writeDocument(format, namespace, entries);
    const skipped = listed.filter(({ restricted }) => restricted === true).map(({ key }) => ({ namespace, key }));
    const recorded = withKeptKeys(
      format,
      text,
      skipped.map(({ key }) => key),
    );
    if (path === '-') await run.io.stderr.write(skippedLines(skipped));
    if (recorded === null)
      await run.io.stderr.write('warning: plain JSON cannot record skipped keys: name them with --keep when you prune\n');
    if (path === '-') return run.io.stdout.write(recorded ?? text);
    writeWholeFile(file, recorded ?? text, { overwrite });
    const summary = `${entries.length} written to ${file}${skipped.length === 0 ? '' : `, ${skipped.length} skipped`}\n`;
    return print(run.io, output, { written: entries.length, skipped, file }, () => skippedLines(skipped) + summary);
  });
}
