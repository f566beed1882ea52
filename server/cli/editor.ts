/** Lets the user edit a value in $EDITOR. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { valueOfBytes } from './arguments.ts';
import { CommandError, exitCodeOf, explain, UsageError } from './exit.ts';
import type { EntryType } from '../../lib/contract/model.ts';
import type { Run } from './declaration.ts';
import type { Io } from './io.ts';

export function editorOf({ io }: Run): string {
  const editor = io.env['VISUAL'] || io.env['EDITOR'];
  if (editor === undefined || editor === '') throw new UsageError('set EDITOR to the editor to use');
  return editor;
}

/** Lets the user edit a value, and passes the result to `save`. The text that the user typed is kept if that fails. */
export async function editValue(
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
    await save(withoutAddedNewline(value, valueOfBytes(readFileSync(file), file)));
  } catch (error) {
    throw new CommandError(`${explain(error)}\nyour text is kept in ${file}`, exitCodeOf(error), { cause: error });
  }
  rmSync(directory, { recursive: true, force: true });
}

/** Removes the line end that editors add after the last line, if the value had none before. */
function withoutAddedNewline(before: string, after: string): string {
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
