/** Reads the arguments and options that several commands have, and checks them before anything is sent. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { keyError, namespaceError } from '../../lib/contract/names.ts';
import { decodeText } from '../../lib/values/decode-text.ts';
import { plainVersion } from '../libraries/config/units.ts';
import { UsageError } from './exit.ts';
import type { Io } from './io.ts';
import type { Run } from './declaration.ts';

export function namespaceArgument(text: string | undefined): string {
  const error = namespaceError(text ?? '');
  if (error !== null) throw new UsageError(error);
  return text ?? '';
}

export function keyArgument(text: string | undefined): string {
  const error = keyError(text ?? '');
  if (error !== null) throw new UsageError(error);
  return text ?? '';
}

/** Reads `NAMESPACE[:KEY]`. A namespace has no colon, but a key may. */
export function placeArgument(text: string): { readonly namespace: string; readonly key: string | undefined } {
  const [namespace, ...key] = text.split(':');
  return { namespace: namespaceArgument(namespace), key: key.length === 0 ? undefined : keyArgument(key.join(':')) };
}

export function numberArgument(text: string, label: string, min: number, max = Number.MAX_SAFE_INTEGER): number {
  const number = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (!(number >= min && number <= max))
    throw new UsageError(`${label} must be a whole number from ${min}${max === Number.MAX_SAFE_INTEGER ? '' : ` to ${max}`}`);
  return number;
}

export function textOption(run: Run, name: string): string | undefined {
  const value = run.options[name];
  return typeof value === 'string' ? value : undefined;
}

export function versionOption(run: Run, name: string): string | undefined {
  const text = textOption(run, name);
  return text === undefined ? undefined : plainVersion(text);
}

/** Reads the file that `--file` names, or standard input for "-". */
export async function readValueFile(io: Io, file: string): Promise<string> {
  if (file === '-') return valueOfBytes(await io.stdin.readAll(), 'standard input');
  try {
    return valueOfBytes(readFileSync(resolve(io.cwd, file)), file);
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(`${file} cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}

/** Returns the values of an option that may be repeated. */
export function listOption(run: Run, name: string): readonly string[] {
  const value = run.options[name];
  return typeof value === 'object' ? value : [];
}

export function flagOption(run: Run, name: string): boolean {
  return run.options[name] === true;
}

export function namespaceOption(run: Run, name: string): string | null {
  const text = textOption(run, name);
  return text === undefined ? null : namespaceArgument(text);
}

/** Returns the namespace if `--confirm` names it. */
export function confirmOption(run: Run, namespace: string): string | undefined {
  return listOption(run, 'confirm').find((name) => name === namespace);
}

/** Returns the flag of an option: `--dry-run` for `dryRun`. */
export function flagOf(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** Refuses options that cannot be obeyed. @param reason continues a sentence that begins with the flag */
export function refuseOptions(run: Run, names: readonly string[], reason: string): void {
  const name = names.find(run.explicit);
  if (name !== undefined) throw new UsageError(`${flagOf(name)} ${reason}`);
}

/** Reports options that have no effect, where ignoring them changes neither what is written nor how fresh a read is. */
export async function warnOfOptions(run: Run, names: readonly string[], condition: string): Promise<void> {
  for (const name of names.filter(run.explicit)) await run.io.stderr.write(`confman: ${flagOf(name)} has no effect ${condition}\n`);
}

/** Returns `--limit`, or Infinity without it. */
export function limitOption(run: Run): number {
  const text = textOption(run, 'limit');
  return text === undefined ? Number.POSITIVE_INFINITY : numberArgument(text, '--limit', 1);
}

/**
 * Converts bytes to a value, which is always text.
 *
 * @throws UsageError if the bytes are not text
 */
export function valueOfBytes(data: Uint8Array, source: string): string {
  const { text, fault } = decodeText(data);
  if (fault !== null) throw new UsageError(`${source} cannot be a value: ${fault}`);
  return text;
}
