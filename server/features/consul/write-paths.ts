/** Writes by path. The present entry is read linearizably, and the write is conditional on it if the caller asks for that. */
import { type EntryName, candidatesOf, newEntryNameOf } from '../../../lib/contract/paths.ts';
import { keyError } from '../../../lib/contract/names.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import type { Precondition } from '../../state/types.ts';
import type { Call, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { deleteEntry } from '../entries/delete-entry.ts';
import { putEntry } from '../entries/put-entry.ts';
import { writeBody, writeEntries } from '../entries/write-entries.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { withMode } from './blocking-read.ts';
import { type PathEntry, readPaths } from './read-paths.ts';
import { withRestricted } from '../../services/reveal-permission.ts';

/** Outcome of a write by path. */
export interface PathWriteResult {
  /** Whether the write was done. False if the entry was not at the number that the caller named. */
  readonly done: boolean;
  /** The write in the log; null if nothing had to be written. */
  readonly wrote: WriteResult<unknown> | null;
}

const NOTHING_TO_DO: PathWriteResult = { done: true, wrote: null };
const REFUSED: PathWriteResult = { done: false, wrote: null };

/** Finds the present entry of a path; null if there is none. */
export async function entryAt(services: Services, call: Call, path: string): Promise<PathEntry | null> {
  const { data } = await readPaths(services, withRestricted(withMode(call, 'linearizable'), 'compare'), [{ kind: 'entry', path }]);
  return data[0]?.entries[0] ?? null;
}

/** Namespace and key for a path that has no entry yet. */
export async function nameForPath(services: Services, call: Call, path: string): Promise<EntryName> {
  const names = [...new Set(candidatesOf(path).map(({ namespace }) => namespace))];
  const found = await Promise.all(
    names.map(async (namespace) => services.reads.read(namespace, { type: 'namespace', namespace }, withMode(call, 'linearizable'))),
  );
  const existing = names.filter((_, at) => found[at]?.data !== null);
  const name = newEntryNameOf(path, (namespace) => existing.includes(namespace));
  if (name === null) throw new ServiceError('invalid-name', keyError(path) ?? 'this path cannot be a key');
  return name;
}

/**
 * Like `nameForPath`, for a value that is about to be stored. The pattern `PIN` of `shop` restricts `PIN` in `shop/qa`, but not `qa/PIN` in
 * `shop`, so the value must not land there only because its namespace is missing.
 */
export async function nameForValue(services: Services, call: Call, path: string): Promise<EntryName> {
  const name = await nameForPath(services, call, path);
  requireNamespace(call.principal, 'write', name.namespace);
  const { restrictions } = services.rules;
  if (isRestricted(restrictions, name.namespace, name.key)) return name;
  const restrictedName = candidatesOf(path).find(
    ({ namespace, key }) => key.length < name.key.length && isRestricted(restrictions, namespace, key),
  );
  if (restrictedName === undefined) return name;
  throw new ServiceError(
    'invalid-name',
    `a policy restricts ${restrictedName.key} in ${restrictedName.namespace}, but the value would be stored unrestricted, as ${name.key} in ${name.namespace}: create the namespace ${restrictedName.namespace} first, or restrict **/${restrictedName.key} too`,
  );
}

/** Precondition that the entry is still at this version, so that only one of many writers wins. */
export function ifUnchanged({ position, group, owner }: PathEntry): Precondition {
  return { ifMatch: { ...position, group: group ?? owner } };
}

/**
 * Stores a value. An equal value writes nothing, so that a nightly import does not wake all waiting clients.
 *
 * @param cas number of the last change that the caller has seen; 0 to create only; null to write in any case
 */
export async function putPath(
  services: Services,
  call: WriteCall,
  path: string,
  value: string,
  cas: number | null,
): Promise<PathWriteResult> {
  const entry = await entryAt(services, call, path);
  if (cas !== null && cas !== (entry?.changes.last ?? 0)) return REFUSED;
  if (entry !== null) {
    requireNamespace(call.principal, 'write', entry.namespace);
    if (entry.value === value) return NOTHING_TO_DO;
  }
  const name = entry ?? (await nameForValue(services, call, path));
  const precondition = cas === null ? {} : entry === null ? { ifAbsent: true } : ifUnchanged(entry);
  return tryWrite(async () => putEntry(services, call, { namespace: name.namespace, key: name.key, body: { value }, precondition }));
}

export async function deletePath(services: Services, call: WriteCall, path: string, cas: number | null): Promise<PathWriteResult> {
  requireRight(call.principal, 'write');
  const entry = await entryAt(services, call, path);
  if (entry === null) return NOTHING_TO_DO;
  if (cas !== null && cas !== entry.changes.last) return REFUSED;
  const { namespace, key } = entry;
  return tryWrite(async () => deleteEntry(services, call, { namespace, key, precondition: cas === null ? {} : ifUnchanged(entry) }));
}

async function tryWrite(write: () => Promise<WriteResult<unknown>>): Promise<PathWriteResult> {
  try {
    return { done: true, wrote: await write() };
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    // Another client was faster. If it deleted the entry, there is nothing left to delete.
    if (error.code === 'version-conflict') return REFUSED;
    if (error.code === 'entry-not-found') return NOTHING_TO_DO;
    throw error;
  }
}

/**
 * Deletes all entries whose path begins with the prefix, in batches. Each batch is atomic, and the whole can be repeated after a failure.
 */
export async function deleteTree(services: Services, call: WriteCall, prefix: string): Promise<PathWriteResult> {
  requireRight(call.principal, 'write');
  let wrote: WriteResult<unknown> | null = null;
  for (;;) {
    const { data } = await readPaths(services, withMode(call, 'linearizable'), [{ kind: 'entries', prefix, values: false }]);
    const entries = data[0]?.entries ?? [];
    if (entries.length === 0) return { done: true, wrote };
    // A source goes first, or its consumers would briefly resolve the values that they override.
    const isSource = ({ namespace }: PathEntry): number => Number(services.rules.consumers(namespace).length > 0);
    const batches = batchesOf(entries.toSorted((a, b) => isSource(b) - isSource(a))).map((batch) => ({
      namespace: batch[0].namespace,
      operations: batch.map(({ key }) => ({ op: 'delete', key }) as const),
    }));
    for (const { namespace } of batches) requireNamespace(call.principal, 'write', namespace);
    // Whatever would refuse a later batch has to do so before the first.
    for (const { namespace, operations } of batches.slice(1))
      await services.checkWrite(services, call, { namespace, body: writeBody(services, namespace, operations, ''), attempt: 1 });
    for (const { namespace, operations } of batches) {
      const written = await tryWrite(async () => writeEntries(services, call, namespace, operations, { message: '', pointerTo: () => '' }));
      wrote = written.wrote ?? wrote;
    }
  }
}

/** Maximum number of keys that one command of a recursive deletion removes. */
const DELETIONS_MAX = 128;

function batchesOf(entries: readonly PathEntry[]): readonly (readonly [PathEntry, ...PathEntry[]])[] {
  const batches: [PathEntry, ...PathEntry[]][] = [];
  const openBatches = new Map<string, [PathEntry, ...PathEntry[]]>();
  for (const entry of entries) {
    const batch = openBatches.get(entry.namespace);
    if (batch !== undefined && batch.length < DELETIONS_MAX) {
      batch.push(entry);
      continue;
    }
    const newBatch: [PathEntry, ...PathEntry[]] = [entry];
    openBatches.set(entry.namespace, newBatch);
    batches.push(newBatch);
  }
  return batches;
}
