/** The steps that `put` and `set` share before and after they write. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { givenOptions, hint, keyedWords } from '../../hints.ts';
import { inheritedOrigins } from '../../inherited.ts';
import { askOrWarn } from '../../likely-mistake.ts';
import { reportCreated } from '../../new-namespace.ts';
import { dryRunPreview } from '../../plan/dry-run.ts';
import { isPair } from './pair-as-key.ts';
import { warnOfAmbiguity } from './warn-of-ambiguity.ts';

export interface Destination {
  readonly run: Run;
  readonly connection: Connection;
  readonly namespace: string;
}

/** Questions a value from the command line such as `@cert.pem`, for which Consul and Vault read the file. */
export async function checkFileReference({ run, namespace }: Destination, key: string, value: string): Promise<void> {
  const file = value.slice(1);
  if (!value.startsWith('@') || !isFile(resolve(run.io.cwd, file))) return;
  // The rest of a pair may be a secret.
  const name = isPair(key) ? 'KEY' : key;
  const command = hint('put', namespace, ...keyedWords([name], ['--file', file, ...givenOptions('put', 'file')]));
  await askOrWarn(run, {
    warning: `${name} gets the text "@" and the name of a file, not that file's content. To store the content: ${command}`,
    question: 'Store the text?',
  });
}

function isFile(path: string): boolean {
  try {
    return !statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** Prints the response to a dry run, followed by its effect on resolved values. */
export async function printDryRun(
  { connection, namespace }: Destination,
  operations: Parameters<typeof dryRunPreview>[2],
  data: object,
  outcome: string,
): Promise<void> {
  const preview = await dryRunPreview(connection, namespace, operations);
  const lines = operations.map(({ key }) => `${namespace} ${key}: would ${outcome}\n`);
  await connection.print({ ...data, ...preview.data, change: null }, () => lines.join('') + preview.text);
}

interface StoredEntry {
  readonly key: string;
  readonly value: string;
  readonly type: EntryType | null | undefined;
  readonly created: boolean;
  readonly revision: number | null;
  /** What has happened to the entry, unless it is new. */
  readonly outcome: string;
}

interface WriteResponse {
  readonly data: { readonly namespaceCreated: boolean; readonly version: string };
  readonly meta: { readonly change?: string | null | undefined };
}

/** Prints the response to a write, with the notes on a new namespace, on ambiguous YAML and on overridden values. */
export async function printStored(
  { run, connection, namespace }: Destination,
  { data, meta }: WriteResponse,
  entries: readonly StoredEntry[],
): Promise<void> {
  if (data.namespaceCreated) await reportCreated(run, [namespace]);
  for (const { key, type, value } of entries) if (type === 'yaml') await warnOfAmbiguity(run, connection, namespace, key, value);
  const added = data.namespaceCreated ? [] : entries.flatMap(({ key, created }) => (created ? key : []));
  const origins = added.length === 0 ? null : await inheritedOrigins(connection, namespace, added);
  const lines = entries.map(({ key, created, revision, outcome }) => {
    const origin = created ? origins?.get(key) : undefined;
    const note = origin === undefined ? '' : `; it overrides the value of ${origin}`;
    return `${namespace} ${key}: ${created ? 'created' : outcome}, revision ${revision}, version ${data.version}${note}\n`;
  });
  await connection.print({ ...data, change: meta.change ?? null }, () => lines.join(''));
}
