/** Lists the entries of a namespace in the order of their keys. */
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { decodeCursor, encodeCursor, isText, withCursorVersion, requireSameLog } from '../../services/lists/cursor.ts';
import { PAGE_BYTES_MAX } from '../../services/lists/read-layer.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import type { QueryResult, EntryRow } from '../../state/types.ts';
import { historyExpired, resolvePointInTime } from '../../services/lists/point-in-time.ts';
import type { PrefixQuery } from '../../../lib/contract/schemas/queries.ts';

export interface ListEntriesInput extends PrefixQuery {
  readonly namespace: string;
  readonly values: boolean;
  /** Version or time at which the entries are to be listed; null for now. */
  readonly at?: string | null | undefined;
}

export interface EntryPage {
  readonly rows: readonly EntryRow[];
  readonly nextCursor: string | null;
}

export async function listEntries(services: Services, call: Call, input: ListEntriesInput): Promise<ReadResult<EntryPage>> {
  const { namespace, prefix, values, limit, at = null } = input;
  requireNamespace(call.principal, 'read', namespace);
  const { engine, reads } = services;
  const listKey = at === null ? ['entries', namespace, prefix, values] : ['entries', namespace, prefix, values, at];
  const cursor = input.cursor === null ? null : decodeCursor(engine, listKey, input.cursor, isText);
  const pointInTime = at === null ? null : await resolvePointInTime(services, call, namespace, at);
  const query = {
    type: 'entries',
    namespace,
    prefix,
    values,
    after: cursor?.position ?? null,
    asOf: pointInTime?.index ?? cursor?.asOfIndex ?? null,
    rowsMax: limit,
    bytesMax: PAGE_BYTES_MAX,
  } as const;
  const read = await reads.scan(namespace, query, withCursorVersion(pointInTime?.call ?? call, cursor));
  const { group } = read;
  requireSameLog(services.map, read, namespace, cursor);
  if (pointInTime !== null && (read.data.asOfGone || pointInTime.group !== group)) throw historyExpired(namespace, String(at), read);
  checkListed(namespace, read, cursor === null, pointInTime !== null);
  const { data } = read;
  const asOf = cursor === null ? read.applied : { term: Number(cursor.asOf[0]?.term ?? 0), index: cursor.asOfIndex };
  const last = data.more ? data.rows.at(-1) : undefined;
  const nextCursor = last === undefined ? null : encodeCursor(services, group, listKey, asOf, last.key);
  // The rows of a cached list are parsed on first use, and its JSON response needs none of them.
  const page: EntryPage = {
    get rows() {
      return data.rows;
    },
    nextCursor,
  };
  return { ...read, data: page };
}

/** @throws ServiceError if the state of the cursor has expired or the namespace does not exist */
function checkListed(namespace: string, read: ReadResult<QueryResult<'entries'>>, isFirstPage: boolean, isPast: boolean): void {
  const { asOfGone, namespaceExists } = read.data;
  if (asOfGone)
    throw new ServiceError('cursor-expired', 'the state of this cursor is no longer kept: start again without it', {}, { read });
  // A deleted namespace still has entries at times before its deletion.
  if (!namespaceExists && isFirstPage && !(isPast && read.data.rows.length > 0))
    throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
}
