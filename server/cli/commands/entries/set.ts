import { keyError } from '../../../../lib/contract/names.ts';
import { flagOption, namespaceArgument, textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { checkNewNamespaces } from '../../new-namespace.ts';
import { requireOneBatch } from '../../plan/batches.ts';
import { readNamespace } from '../../plan/plan.ts';
import { isProposing, loadProposals } from '../change-requests/proposing.ts';
import { isPair } from './pair-as-key.ts';
import { mayStayUnchanged } from './pending.ts';
import { put } from './put.ts';
import { checkFileReference, printDryRun, printStored } from './write-steps.ts';
import type { Entry, EntryType } from '../../../../lib/contract/model.ts';
import type { BatchChange, BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { givenOptions, hint } from '../../hints.ts';

/** Stores pairs in one batch. Unless all values are equal, it writes every pair: one that is left out could change before the write. */
export async function set(run: Run, [namespaceText, ...words]: readonly string[]): Promise<void> {
  if (isPair(namespaceText)) throw new UsageError('name the namespace before the pairs');
  const namespace = namespaceArgument(namespaceText);
  if (words.length === 2 && !words.some(isPair)) return put(run, [namespace, ...words]);
  const values = parsePairs(namespace, words);
  // The parser has checked that the option is a type.
  const type = textOption(run, 'type') as EntryType | undefined;
  const connection = await run.connect();
  const latest = { ...connection, compare: { ...connection.write, consistency: 'linearizable' as const } };
  const current = await readNamespace(latest, namespace, 'omit');
  if (current.size === 0) await checkNewNamespaces(run, connection, [namespace], true);
  const destination = { run, connection, namespace };
  for (const [key, value] of values) await checkFileReference(destination, key, value);
  const equal = [...values].flatMap(([key, value]) => {
    const entry = current.get(key);
    return entry?.value === value && (type ?? entry.type) === entry.type ? [entry] : [];
  });
  if (equal.length === values.size && (await mayStayUnchanged(run, connection, namespace, [...values.keys()])))
    return printUnchanged(connection, namespace, equal);
  const operations = [...values].map(([key, value]): BatchOperation => ({ op: 'put', key, value, type }));
  if (isProposing(run)) return (await loadProposals()).propose(run, connection, namespace, operations);
  await requireOneBatch(connection, namespace, operations);
  const { client, write } = connection;
  const body = { operations, message: textOption(run, 'message') };
  if (flagOption(run, 'dryRun'))
    return printDryRun(destination, operations, (await client.config.dryRunBatch(namespace, body, write)).data, 'be stored');
  const response = await client.config.batch(namespace, body, write);
  const stored = response.data.changes.map((change) => {
    const isSame = equal.some(({ key, revision }) => key === change.key && revision === change.previousRevision);
    return { ...change, value: values.get(change.key) ?? '', outcome: isSame ? 'stored again' : 'changed' };
  });
  await printStored(destination, response, stored);
}

/** Splits each word at its first "=". Errors name positions, because any part of a mistyped word may be a value. */
function parsePairs(namespace: string, words: readonly string[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const [at, word] of words.entries()) {
    if (!isPair(word))
      throw new UsageError(
        `pair ${at + 1} is not KEY=VALUE. Quote a value with spaces, or use: ${hint('put', namespace, 'KEY', 'VALUE', ...givenOptions('put'))}`,
      );
    const key = word.slice(0, word.indexOf('='));
    const error = keyError(key);
    if (error !== null) throw new UsageError(`pair ${at + 1}: ${error}`);
    if (values.has(key)) throw new UsageError(`pairs ${[...values.keys()].indexOf(key) + 1} and ${at + 1} have the same key: give it once`);
    values.set(key, word.slice(key.length + 1));
  }
  return values;
}

async function printUnchanged({ print }: Connection, namespace: string, entries: readonly Entry[]): Promise<void> {
  const changes = entries.map(({ key, type, revision }): BatchChange => ({
    op: 'unchanged',
    key,
    type,
    created: false,
    revision,
    previousRevision: revision,
  }));
  await print({ namespace, namespaceCreated: false, changes, unchanged: true, change: null }, () =>
    entries.map(({ key, revision }) => `${namespace} ${key}: unchanged, still revision ${revision}\n`).join(''),
  );
}
