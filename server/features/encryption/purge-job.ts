/** Drives a recorded purge through groups. The request does that itself, and the leader of `default` finishes what it leaves. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { UnfinishedPurge } from '../../state/purge/types.ts';
import type { PurgeRow, StateReadResult } from '../../state/types.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/** Number of rows from which a command is proposed before the search goes on. */
const COMMAND_ROWS = 500;

/** @returns the position from which the group has none of the values; null if it could not be reached */
async function purgeGroup(groupClient: GroupClient, group: string, { id, oldestId, target }: UnfinishedPurge): Promise<LogPosition | null> {
  let rows: readonly PurgeRow[] = [];
  for (let after: PurgeRow | null = null; ;) {
    const page: StateReadResult<'purgeRows'> | null = await groupClient.readLatest(group, { type: 'purgeRows', target, after });
    if (page === null) return null;
    [rows, after] = [[...rows, ...page.data.rows], page.data.next];
    if (after !== null && rows.length < COMMAND_ROWS) continue;
    const outcome = await groupClient.propose(group, { type: 'purge-values', id, oldestId, isLast: after === null, target, rows });
    if (outcome.kind !== 'applied') return null;
    if (after === null) return outcome.applied.position;
    rows = [];
  }
}

/**
 * @param groups those of its groups that have yet to erase the values. If all of them do, the purge is recorded as finished
 * @param onPurged called for each group that has erased them
 */
export async function drivePurge(
  groupClient: GroupClient,
  purge: UnfinishedPurge,
  groups: readonly string[],
  onPurged: (group: string, position: LogPosition) => void,
): Promise<void> {
  const reached = await Promise.all(
    groups.map(async (group) => {
      const position = await purgeGroup(groupClient, group, purge);
      if (position !== null) onPurged(group, position);
      return position !== null;
    }),
  );
  if (reached.every(Boolean)) await groupClient.propose(DEFAULT_GROUP, { type: 'finish-purge', id: purge.id });
}
