/** Lists the deleted keys of a namespace in their order, also if the namespace itself is deleted. */
import type { DeletedList } from '../../../lib/contract/schemas/entries.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { decodeCursor, encodeCursor, isText, withCursorVersion, requireSameLog } from '../../services/lists/cursor.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { toRevision } from '../../services/rows.ts';
import type { PrefixQuery } from '../../../lib/contract/schemas/queries.ts';

export type ListDeletedInput = PrefixQuery & { readonly namespace: string };

export async function listDeleted(services: Services, call: Call, input: ListDeletedInput): Promise<ReadResult<DeletedList>> {
  const { namespace, prefix, limit } = input;
  requireNamespace(call.principal, 'read', namespace);
  const { engine, reads } = services;
  const listKey = ['deleted', namespace, prefix];
  const cursor = input.cursor === null ? null : decodeCursor(engine, listKey, input.cursor, isText);
  const query = {
    type: 'deleted',
    namespace,
    prefix,
    after: cursor?.position ?? null,
    asOf: cursor?.asOfIndex ?? null,
    rowsMax: limit,
  } as const;
  const read = await reads.scan(namespace, query, withCursorVersion(call, cursor));
  const { group } = read;
  requireSameLog(services.map, read, namespace, cursor);
  const { rows, next, asOfGone, namespaceExists } = read.data;
  if (asOfGone)
    throw new ServiceError('cursor-expired', 'the state of this cursor is no longer kept: start again without it', {}, { read });
  if (!namespaceExists && cursor === null && rows.length === 0 && next === null)
    throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}, and nothing was deleted there`, {}, { read });
  const asOf = cursor === null ? read.applied : { term: Number(cursor.asOf[0]?.term ?? 0), index: cursor.asOfIndex };
  const nextCursor = next === null ? null : encodeCursor(services, group, listKey, asOf, next);
  return { ...read, data: { items: rows.map((row) => toRevision(group, row)), nextCursor } };
}
