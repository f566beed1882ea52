import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { keyArgument, namespaceArgument, textOption, valueOfBytes } from '../../arguments.ts';
import { CommandError, exitCodeOf, explain, UsageError } from '../../exit.ts';
import { print } from '../../print.ts';
import { warnOfAmbiguity } from './warn-of-ambiguity.ts';
import { withClient } from '../../with-client.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { FullEntry } from '../../../../lib/client/resources/config.ts';
import type { Connection } from '../../connect.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../../declaration.ts';
import { isProposing, propose } from '../change-requests/propose.ts';

/** Opens the value in an editor, and stores the result unless somebody else has changed the entry meanwhile. */
export async function edit(run: Run, [namespaceText, keyText]: readonly string[]): Promise<undefined> {
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  editorOf(run);
  await withClient(run, async (connection) => {
    const entry = await readEntry(connection, namespace, key);
    await inEditor(run, key, entry ?? { value: '' }, async (value) => store(run, connection, namespace, key, entry, value));
  });
}

function editorOf({ io }: Run): string {
  const editor = io.env['VISUAL'] || io.env['EDITOR'];
  if (editor === undefined || editor === '') throw new UsageError('set EDITOR to the editor to use');
  return editor;
}

/** Lets the user edit a value, and passes the result to `save`. The text that the user typed is kept if that fails. */
export async function inEditor(
  run: Run,
  key: string,
  { value, type }: { readonly value: string; readonly type?: EntryType | undefined },
  save: (value: string) => Promise<void>,
): Promise<void> {
  const editor = editorOf(run);
  const directory = mkdtempSync(join(tmpdir(), 'confman-edit-'));
  const file = join(directory, fileNameFor(key, type));
  writeFileSync(file, value, { mode: 0o600 });
  try {
    await runEditor(editor, file, run.io);
    await save(withoutAddedEnd(value, valueOfBytes(readFileSync(file), file)));
  } catch (error) {
    throw new CommandError(`${explain(error)}\nyour text is kept in ${file}`, exitCodeOf(error), { cause: error });
  }
  rmSync(directory, { recursive: true, force: true });
}

async function readEntry({ client, read }: Connection, namespace: string, key: string): Promise<FullEntry | null> {
  try {
    return (await client.config.get(namespace, key, read)).data;
  } catch (error) {
    if (isConfmanError(error, 'entry-not-found') || isConfmanError(error, 'namespace-not-found')) return null;
    throw error;
  }
}

async function store(
  run: Run,
  connection: Connection,
  namespace: string,
  key: string,
  entry: FullEntry | null,
  value: string,
): Promise<void> {
  const type = textOption(run, 'type') as EntryType | undefined;
  if (entry !== null && value === entry.value && (type === undefined || type === entry.type)) {
    await run.io.stderr.write('confman: nothing was changed\n');
    return;
  }
  const condition = entry === null ? { ifNoneMatch: '*' as const } : { ifMatch: entry.version };
  if (isProposing(run)) return propose(run, connection, namespace, [{ op: 'put', key, value, type, ...condition }]);
  const { client, write, output } = connection;
  const { data } = await client.config.put(
    namespace,
    key,
    { value, type, message: textOption(run, 'message') },
    { ...write, ...condition },
  );
  if (data.type === 'yaml') await warnOfAmbiguity(run, connection, namespace, key, value);
  await print(
    run.io,
    output,
    data,
    () => `${namespace} ${key}: ${data.created ? 'created' : 'changed'}, revision ${data.revision}, version ${data.version}\n`,
  );
}

/** Removes the line end that editors add after the last line, if the value had none before. */
export function withoutAddedEnd(before: string, after: string): string {
  if (before.endsWith('\n') || !after.endsWith('\n')) return after;
  return after.slice(0, before.includes('\r\n') && after.endsWith('\r\n') ? -2 : -1);
}

async function runEditor(editor: string, file: string, io: Io): Promise<void> {
  const code = await new Promise<number | null>((resolve, reject) => {
    // A shell runs the editor, because EDITOR may contain arguments. The file is passed as a separate argument.
    const child = spawn('/bin/sh', ['-c', `${editor} "$1"`, 'sh', file], {
      stdio: 'inherit',
      env: io.env as NodeJS.ProcessEnv,
      cwd: io.cwd,
    });
    child.once('error', reject);
    child.once('exit', resolve);
  });
  if (code !== 0) throw new CommandError(`the editor ended with status ${code ?? 'unknown'}: nothing was stored`);
}

/** Returns a file name from which editors recognise the language. */
function fileNameFor(key: string, type: EntryType | undefined): string {
  const name = key.slice(key.lastIndexOf('/') + 1).replaceAll(/[^A-Za-z0-9._-]/g, '_');
  const extension = type === 'json' ? '.json' : type === 'yaml' ? '.yaml' : '';
  return name.includes('.') ? name : `${name}${extension}`;
}
