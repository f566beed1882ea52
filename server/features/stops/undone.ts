/** Verifies that operations which claim to be an undo restore an earlier revision, and finds the values that they undo. */
import type { EntryType } from '../../../lib/contract/model.ts';
import { UNDONE_MAX } from '../../../lib/contract/stops.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import type { Call, WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { withMinVersion } from '../../services/lists/read-layer.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Query, QueryResult, RevisionRow } from '../../state/types.ts';

const CONCURRENT_READS = 16;

interface Operation {
  readonly op: string;
  readonly key: string;
  readonly value?: string | null | undefined;
  readonly type?: EntryType | null | undefined;
  readonly revertsTo?: number | undefined;
}

/** Values that the caller may not compare count as different. */
function isSame(a: RevisionRow, b: RevisionRow): boolean {
  return a.deleted || b.deleted ? a.deleted === b.deleted : a.value !== null && a.value === b.value && a.type === b.type;
}

/**
 * The revisions that a return to an earlier one undoes, newest first, and one for each value.
 *
 * @param earlier null for the time before the entry was last created
 */
async function undoneRevisions(
  { reads }: Services,
  call: Call,
  { namespace, key }: Pick<RevisionRow, 'namespace' | 'key'>,
  earlier: RevisionRow | null,
): Promise<readonly number[]> {
  const undone: RevisionRow[] = [];
  // Nearly every undo has one revision to find, and values may be large.
  for (let beforeRevision: number | null = null, rowsMax = 2; ; rowsMax = UNDONE_MAX) {
    const query: Query<'history'> = { type: 'history', namespace, key, beforeRevision, rowsMax };
    const { rows, more }: QueryResult<'history'> = (await reads.scan(namespace, query, withRestricted(call, 'compare'))).data;
    const end = rows.findIndex((row) => (earlier === null ? row.deleted : row.revision <= earlier.revision));
    undone.push(...(end === -1 ? rows : rows.slice(0, end)));
    if (end !== -1 || !more || undone.length >= UNDONE_MAX) break;
    beforeRevision = rows.at(-1)?.revision ?? 0;
  }
  const isNew = (row: RevisionRow, at: number): boolean => ![earlier ?? [], undone.slice(0, at)].flat().some((one) => isSame(one, row));
  return undone.slice(0, UNDONE_MAX).flatMap((row, at) => (isNew(row, at) ? row.revision : []));
}

/** @throws ServiceError unless the operation has the content that it claims to restore */
async function restoredBy(
  services: Services,
  call: Call,
  namespace: string,
  operation: Operation,
  at: number,
): Promise<RevisionRow | null> {
  const { op, key, value, type, revertsTo: revision = 0 } = operation;
  const pointer = `/operations/${at}/revertsTo`;
  if ((op === 'delete') !== (revision === 0))
    throw invalidField(pointer, 'a deletion reverts to 0, and a put to the revision of its value');
  if (revision === 0) return null;
  const { data } = await services.reads.read(namespace, { type: 'revision', namespace, key, revision }, withRestricted(call, 'compare'));
  if (data?.restricted === true) throw services.readAudit.refuse(call, 'reverting', namespace, key);
  if (data?.purged === true) throw new ServiceError('revision-purged', `the value of revision ${revision} of ${key} was purged`);
  if (data === null) throw new ServiceError('revision-not-found', `${key} has no revision ${revision} that is kept`);
  if (data.value !== value || (type ?? data.type) !== data.type)
    throw invalidField(pointer, `revision ${revision} of ${key} has another value or type`);
  return data;
}

/** Returns, by key, the revisions that the operations with `revertsTo` undo. */
export async function verifyUndos(
  services: Services,
  caller: WriteCall,
  namespace: string,
  operations: readonly Operation[],
): Promise<ReadonlyMap<string, readonly number[]>> {
  const undos = [...operations.entries()].filter(([, { revertsTo }]) => revertsTo !== undefined);
  if (undos.length === 0) return new Map();
  const call = withMinVersion(caller, await services.reads.read(namespace, { type: 'namespace', namespace }, linearizable(caller)));
  const undone = await mapConcurrently(undos, CONCURRENT_READS, async ([at, operation]) => {
    const earlier = await restoredBy(services, call, namespace, operation, at);
    return [operation.key, await undoneRevisions(services, call, { namespace, key: operation.key }, earlier)] as const;
  });
  return new Map(undone);
}

/** The revisions that the restore of an earlier one undoes. If that has no value, the restore itself is refused. */
export async function undoneByRestore(
  services: Services,
  caller: Call,
  { namespace, key, revision }: Pick<RevisionRow, 'namespace' | 'key' | 'revision'>,
): Promise<readonly number[]> {
  const call = withRestricted(linearizable(caller), 'compare');
  const read = await services.reads.read(namespace, { type: 'revision', namespace, key, revision }, call);
  return read.data === null ? [] : undoneRevisions(services, withMinVersion(call, read), read.data, read.data);
}
