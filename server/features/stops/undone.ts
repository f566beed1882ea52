/** Verifies that operations which claim to be an undo restore an earlier revision, and finds the first revision that they take back. */
import { type Content, compareValues } from '../../../lib/contract/compare-values.ts';
import type { EntryType } from '../../../lib/contract/model.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import type { Call, WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { withMinVersion } from '../../services/lists/read-layer.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Query, QueryResult } from '../../state/types.ts';

const CONCURRENT_READS = 16;
const PAGE_ROWS = 100;

interface Operation extends Content {
  readonly key: string;
  readonly revertsTo?: number | undefined;
}

export interface VerifiedUndo {
  readonly undoes: readonly number[];
  /** Of the restored revision. An operation that names no type gets it. */
  readonly type?: EntryType;
}

/** The revision that has created an entry, or else the oldest one that is kept; none if there is no entry. */
async function creationOf({ reads }: Services, call: Call, namespace: string, key: string): Promise<readonly number[]> {
  // Most entries whose creation is undone have one revision, and values may be large.
  for (let oldest: number | null = null, rowsMax = 2; ; rowsMax = PAGE_ROWS) {
    const query: Query<'history'> = { type: 'history', namespace, key, beforeRevision: oldest, rowsMax };
    const { rows, more }: QueryResult<'history'> = (await reads.scan(namespace, query, withRestricted(call, 'omit'))).data;
    const end = rows.findIndex(({ deleted }) => deleted);
    oldest = (end === -1 ? rows : rows.slice(0, end)).at(-1)?.revision ?? oldest;
    if (end !== -1 || !more) return oldest === null ? [] : [oldest];
  }
}

/** The revision after a restored one; none if that is the current one. */
export async function undoneByRestore(
  { reads }: Services,
  call: Call,
  namespace: string,
  key: string,
  restored: number,
): Promise<readonly number[]> {
  const { data } = await reads.read(namespace, { type: 'entryHeads', namespace, keys: [key] }, call);
  return data[0]?.revision === restored ? [] : [restored + 1];
}

/** @throws ServiceError unless the operation has the content that it claims to restore */
async function undoneBy(services: Services, call: Call, namespace: string, operation: Operation, at: number): Promise<VerifiedUndo> {
  const { op, key, revertsTo: revision = 0 } = operation;
  const pointer = `/operations/${at}/revertsTo`;
  if ((op === 'delete') !== (revision === 0))
    throw invalidField(pointer, 'a deletion reverts to 0, and a put to the revision of its value');
  if (revision === 0) return { undoes: await creationOf(services, call, namespace, key) };
  const { data } = await services.reads.read(namespace, { type: 'revision', namespace, key, revision }, withRestricted(call, 'compare'));
  if (data?.restricted === true) throw services.readAudit.refuse(call, 'reverting', namespace, key);
  if (data?.purged === true) throw new ServiceError('revision-purged', `the value of revision ${revision} of ${key} was purged`);
  if (data === null) throw new ServiceError('revision-not-found', `${key} has no revision ${revision} that is kept`);
  if (compareValues({ ...operation, type: operation.type ?? data.type }, { ...data, op: 'put' }) !== 'equal')
    throw invalidField(pointer, `revision ${revision} of ${key} has another value or type`);
  return { undoes: await undoneByRestore(services, call, namespace, key, revision), type: data.type };
}

/** Verifies the operations with `revertsTo`, and returns them by key. */
export async function verifyUndos(
  services: Services,
  caller: WriteCall,
  namespace: string,
  operations: readonly Operation[],
): Promise<ReadonlyMap<string, VerifiedUndo>> {
  const undos = [...operations.entries()].filter(([, { revertsTo }]) => revertsTo !== undefined);
  if (undos.length === 0) return new Map();
  const call = withMinVersion(caller, await services.reads.read(namespace, { type: 'namespace', namespace }, linearizable(caller)));
  return new Map(
    await mapConcurrently(
      undos,
      CONCURRENT_READS,
      async ([at, one]) => [one.key, await undoneBy(services, call, namespace, one, at)] as const,
    ),
  );
}
