import { keyError } from '../../../../lib/contract/names.ts';
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { flagOption, namespaceArgument, textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { inheritedOrigins } from '../../inherited.ts';
import { checkNewNamespaces, reportCreated } from '../../new-namespace.ts';
import { requireOneBatch } from '../../plan/batches.ts';
import { dryRunPreview } from '../../plan/dry-run.ts';
import { readNamespace } from '../../plan/plan.ts';
import { isProposing, propose } from '../change-requests/propose.ts';
import { isPair } from './pair-as-key.ts';
import { put } from './put.ts';
import { warnOfAmbiguity } from './warn-of-ambiguity.ts';
import type { Entry, EntryType } from '../../../../lib/contract/model.ts';
import type { BatchChange, BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';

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
  const equal = [...values].flatMap(([key, value]) => {
    const entry = current.get(key);
    return entry?.value === value && (type ?? entry.type) === entry.type ? [entry] : [];
  });
  if (equal.length === values.size) return printUnchanged(connection, namespace, equal);
  const operations = [...values].map(([key, value]): BatchOperation => ({ op: 'put', key, value, type }));
  if (isProposing(run)) return propose(run, connection, namespace, operations);
  await requireOneBatch(connection, namespace, operations);
  return (flagOption(run, 'dryRun') ? validate : store)(run, connection, { namespace, operations, equal, values });
}

/** Splits each word at its first "=". Errors name positions, because any part of a mistyped word may be a value. */
function parsePairs(namespace: string, words: readonly string[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const [at, word] of words.entries()) {
    if (!isPair(word))
      throw new UsageError(`pair ${at + 1} is not KEY=VALUE. Quote a value with spaces, or use: ${COMMAND} put ${namespace} KEY VALUE`);
    const key = word.slice(0, word.indexOf('='));
    const error = keyError(key);
    if (error !== null) throw new UsageError(`pair ${at + 1}: ${error}`);
    if (values.has(key)) throw new UsageError(`pairs ${[...values.keys()].indexOf(key) + 1} and ${at + 1} have the same key: give it once`);
    values.set(key, word.slice(key.length + 1));
  }
  return values;
}

interface Batch {
  readonly namespace: string;
  readonly operations: BatchOperation[];
  /** Entries that had their value already when they were read. */
  readonly equal: readonly Entry[];
  readonly values: ReadonlyMap<string, string>;
}

async function validate(run: Run, connection: Connection, { namespace, operations }: Batch): Promise<void> {
  const { data } = await connection.client.config.dryRunBatch(
    namespace,
    { operations, message: textOption(run, 'message') },
    connection.write,
  );
  const preview = await dryRunPreview(connection, namespace, operations);
  const lines = operations.map(({ key }) => `${namespace} ${key}: would be stored\n`);
  await connection.print({ ...data, ...preview.data, change: null }, () => lines.join('') + preview.text);
}

async function store(run: Run, connection: Connection, { namespace, operations, equal, values }: Batch): Promise<void> {
  const { data, meta } = await connection.client.config.batch(
    namespace,
    { operations, message: textOption(run, 'message') },
    connection.write,
  );
  if (data.namespaceCreated) await reportCreated(run, [namespace]);
  for (const { key, type } of data.changes)
    if (type === 'yaml') await warnOfAmbiguity(run, connection, namespace, key, values.get(key) ?? '');
  const added = data.namespaceCreated ? [] : data.changes.flatMap(({ key, created }) => (created ? key : []));
  const origins = added.length === 0 ? null : await inheritedOrigins(connection, namespace, added);
  const lines = data.changes.map(({ key, created, revision, previousRevision }) => {
    const isSame = equal.some((entry) => entry.key === key && entry.revision === previousRevision);
    const origin = created ? origins?.get(key) : undefined;
    const note = origin === undefined ? '' : `; it overrides the value of ${origin}`;
    return `${namespace} ${key}: ${created ? 'created' : isSame ? 'stored again' : 'changed'}, revision ${revision}, version ${data.version}${note}\n`;
  });
  await connection.print({ ...data, change: meta.change ?? null }, () => lines.join(''));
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
