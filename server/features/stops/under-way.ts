/** Finds the requests that will publish some keys without a further command. */
import { isUnderWay } from '../../../lib/contract/life-cycle.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import type { QueryResult } from '../../state/types.ts';

const OPEN_ROWS = 2000;
const CONCURRENT_READS = 8;

/** The running and scheduled requests that change one of the keys, with their changes. */
export async function requestsUnderWay(
  { reads }: Services,
  call: Call,
  namespace: string,
  keys: ReadonlySet<string>,
  except?: number,
): Promise<readonly NonNullable<QueryResult<'changeRequest'>>[]> {
  const query = { type: 'changeRequests', namespace, scope: null, among: 'active', before: null, rowsMax: OPEN_ROWS } as const;
  const rows = (await reads.scan(namespace, query, call)).data.rows.filter(
    (row) => row.number !== except && isUnderWay(row) && row.keys.some((key) => keys.has(key)),
  );
  const found = await mapConcurrently(rows, CONCURRENT_READS, async ({ number }) =>
    reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'changes' }, call),
  );
  return found.flatMap(({ data }) => data ?? []);
}
