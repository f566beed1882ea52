/** Reads the stops of keys, and describes them to a caller. */
import { actorKind } from '../../../lib/contract/names.ts';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { Accounts, type Author } from '../../services/accounts.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { timeOf } from '../../services/rows.ts';
import type { QueryResult, StopRow, StopSortKey } from '../../state/types.ts';

const PAGE_ROWS = 1000;

export function sortKeyOf({ namespace, key, number, iteration, revision }: StopRow): StopSortKey {
  return [namespace, key, number, iteration, revision];
}

export async function stopsOfKeys(
  { reads }: Services,
  call: Call,
  namespace: string,
  keys: readonly string[],
): Promise<ReadResult<readonly StopRow[]>> {
  const query = { type: 'stops', namespace, prefix: '', scope: null, keys, rowsMax: PAGE_ROWS } as const;
  const rows: StopRow[] = [];
  for (let after: StopSortKey | null = null; ;) {
    const read: ReadResult<QueryResult<'stops'>> = await reads.scan(namespace, { ...query, after }, call);
    rows.push(...read.data.rows);
    const last = read.data.rows.at(-1);
    if (!read.data.more || last === undefined) return { ...read, data: rows };
    after = sortKeyOf(last);
  }
}

/** @param authorOf whose `apply --emergency` counts as their own */
export function describeStops(services: Services, rows: readonly StopRow[], authorOf: (accounts: Accounts) => Author): readonly Stop[] {
  const accounts = rows.some(({ appliedBy }) => appliedBy !== undefined) ? new Accounts(services) : undefined;
  const author = accounts && authorOf(accounts);
  return rows.map(({ id, namespace, key, cause, actorId, actor, timeMs, number, revision, change, appliedBy, fromApply }) => ({
    id,
    namespace,
    key,
    cause,
    by: { id: actorId, name: actor, kind: actorKind(actorId) },
    time: timeOf(timeMs),
    // A row has one of the two, and 0 for the other.
    request: number || undefined,
    revision: revision || undefined,
    change: change ?? undefined,
    fromApply,
    own: (author && appliedBy && accounts.hasAuthor(appliedBy, author)) || undefined,
  }));
}
