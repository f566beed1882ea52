import { ConfmanError, isConfmanError } from '../../../../lib/client/errors.ts';
import { keyError } from '../../../../lib/contract/names.ts';
import { flagOption, namespaceArgument, refuseOptions, readValueFile, textOption, versionOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { checkNewNamespaces } from '../../new-namespace.ts';
import { checkNewKey, isPair, pairsAdvice } from './pair-as-key.ts';
import { mayStayUnchanged } from './pending.ts';
import { checkFileReference, type Destination, printDryRun, printStored } from './write-steps.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { PutEntryRequest } from '../../../../lib/contract/schemas/entries.ts';
import type { FullEntry } from '../../../../lib/client/resources/config.ts';
import type { WriteOptions } from '../../../../lib/client/types.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { isProposing, loadProposals } from '../change-requests/proposing.ts';
import { hint } from '../../hints.ts';

export async function put(run: Run, [namespaceText, keyText, valueText]: readonly string[]): Promise<void> {
  if (isPair(namespaceText)) throw new UsageError(`the namespace comes first. ${pairsAdvice()}`);
  const advice = isPair(keyText) ? `. ${pairsAdvice()}` : '';
  const [namespace, key, error] = [namespaceArgument(namespaceText), keyText ?? '', keyError(keyText ?? '')];
  if (error !== null) throw new UsageError(error + advice);
  const file = textOption(run, 'file') ?? (valueText === '-' ? '-' : undefined);
  const description = textOption(run, 'description');
  if (description !== undefined && file === undefined && valueText === undefined) return setDescription(run, namespace, key, description);
  if ((textOption(run, 'file') === undefined) === (valueText === undefined))
    throw new UsageError(`give a value, "-" for standard input, or --file${advice}`);
  const value = file === undefined ? (valueText ?? '') : await readValueFile(run.io, file);
  const ifMatch = versionOption(run, 'ifMatch');
  const create = flagOption(run, 'create');
  if (create && ifMatch !== undefined) throw new UsageError('--create and --if-match cannot be used together');
  // The parser has checked that the option is a type.
  const body = { value, type: textOption(run, 'type') as EntryType | undefined, description, message: textOption(run, 'message') };
  const connection = await run.connect();
  const options = { ...connection.write, ifMatch, ifNoneMatch: create ? ('*' as const) : undefined };
  const current = create || (flagOption(run, 'dryRun') && !isProposing(run)) ? null : await readEntry(connection, namespace, key);
  if (current === null) {
    await checkNewKey(run, key, file !== '-');
    await checkNewNamespaces(run, connection, [namespace], file !== '-');
  }
  const target = { run, connection, namespace, key, options, current };
  if (file !== undefined) return storeFileValue(target, body);
  await checkFileReference(target, key, value);
  await store(target, body);
}

/** Changes only the description of an entry. */
async function setDescription(run: Run, namespace: string, key: string, description: string): Promise<void> {
  refuseOptions(run, ['type', 'create'], 'needs a value');
  const operations = [{ op: 'describe' as const, key, description, ifMatch: versionOption(run, 'ifMatch') }];
  const connection = await run.connect();
  if (isProposing(run)) return (await loadProposals()).propose(run, connection, namespace, operations);
  const { client, write, print } = connection;
  const dryRun = flagOption(run, 'dryRun');
  const { data, meta } = await client.config[dryRun ? 'dryRunBatch' : 'batch'](
    namespace,
    { operations, message: textOption(run, 'message') },
    write,
  );
  return print({ ...data, change: meta.change ?? null }, () => `${namespace} ${key}: description ${dryRun ? 'would be ' : ''}changed\n`);
}

interface Target extends Destination {
  readonly key: string;
  /** Null if there is no such entry, or it was not read. */
  readonly current: FullEntry | null;
  readonly options: WriteOptions & { readonly ifMatch?: string | undefined; readonly ifNoneMatch?: '*' | undefined };
}

/**
 * Stores a value from a file or a pipe unchanged, if it is valid for the entry's type. Otherwise stores it without the byte order mark, and
 * then also without the line end, which editors and `echo` add. A number, for example, must have neither.
 */
async function storeFileValue(target: Target, body: PutEntryRequest): Promise<void> {
  const unmarked = body.value.replace(/^\ufeff/, '');
  const values = [...new Set([body.value, unmarked, unmarked.replace(/\r?\n$/, '')])];
  for (const value of values) {
    try {
      await store(target, { ...body, value });
    } catch (error) {
      if (isConfmanError(error, 'invalid-value') && value !== values.at(-1)) continue;
      throw error;
    }
    if (value !== body.value && unmarked !== body.value)
      await target.run.io.stderr.write('confman: stored without the byte order mark in front, which this type does not allow\n');
    return;
  }
}

async function store(target: Target, body: PutEntryRequest): Promise<void> {
  const { run, connection, namespace, key, current, options } = target;
  const { client, print } = connection;
  if (flagOption(run, 'dryRun') && !isProposing(run)) {
    const { data } = await client.config.dryRun(namespace, key, body, options);
    const outcome = data.created ? 'be created' : `become revision ${(data.previousRevision ?? 0) + 1}`;
    return printDryRun(target, [{ op: 'put', key, type: data.type, value: body.value }], data, outcome);
  }
  // An equal value is not written, so programs that follow the entry are not woken.
  const isCurrent = current !== null && isEqual(current, body) && (options.ifMatch === undefined || options.ifMatch === current.version);
  if (isCurrent && (await mayStayUnchanged(run, connection, namespace, [key]))) {
    const { value: _, ...entry } = current;
    const { revision, version } = entry;
    const data = { ...entry, created: false, previousRevision: revision, namespaceCreated: false, unchanged: true, change: null };
    await print(data, () => `${namespace} ${key}: unchanged, still revision ${revision}, version ${version}\n`);
    return;
  }
  if (isProposing(run)) {
    const { message: _, ...fields } = body;
    return (await loadProposals()).propose(run, connection, namespace, [
      { op: 'put', key, ...fields, ifMatch: options.ifMatch, ifNoneMatch: options.ifNoneMatch },
    ]);
  }
  const response = await client.config.put(namespace, key, body, options);
  const { type, created, revision, previousRevision } = response.data;
  const outcome = revision === previousRevision ? 'description changed' : 'changed';
  await printStored(target, response, [{ key, value: body.value, type, created, revision, outcome }]);
}

function isEqual(entry: FullEntry, { value, type, description }: PutEntryRequest): boolean {
  if (description !== undefined && description !== (entry.description ?? '')) return false;
  return entry.value === value && (type === undefined || type === entry.type);
}

async function readEntry({ client, write }: Connection, namespace: string, key: string): Promise<FullEntry | null> {
  try {
    return (await client.config.get(namespace, key, { ...write, restricted: 'omit', consistency: 'linearizable' })).data;
  } catch (error) {
    // A retryable error means that the cluster is in trouble, so the write would fail too. All other errors are left to the write.
    // The node that `--node` names may merely be behind.
    if (isConfmanError(error) && error.retryable) throw write.node === undefined ? asWriteError(error) : error;
    return null;
  }
}

/** The read before a write needs a quorum too. The user asked for a write, so advice about consistency modes would not help. */
function asWriteError(cause: ConfmanError): ConfmanError {
  if (cause.code !== 'read-index-timeout') return cause;
  const message = `no node that was asked has reached a leader with a quorum, so nothing was written; "${hint('status')}" shows why`;
  return new ConfmanError('no-leader', message, { status: cause.status, retryable: true, cause });
}
