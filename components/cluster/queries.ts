import { queryOptions } from '@tanstack/react-query';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import type { ReplicaJournal } from '../../lib/contract/schemas/journal.ts';
import { failuresOf } from '../shell/queries/retry.ts';
import { keys } from '../shell/queries/keys.ts';
import type { Reader } from '../shell/queries/reader.ts';

/** Time limit for one node, so that a dead one does not delay the others' answers. */
export const NODE_MS = 1500;
const AGAIN_MS = 30_000;

/** The journal of one node, and the time at which it was read. */
export interface NodeJournal {
  readonly node: string;
  /** The journal; null if the node could not be asked. */
  readonly journal: ReplicaJournal | null;
  /** Time of the answer, in milliseconds since 1970 by the clock of the asking machine. */
  readonly heardAtMs: number;
}

/** Query for the journals of a group's replicas. Each node is asked for its own. */
export function journalsQuery(reader: Reader, group: string, nodes: readonly string[]) {
  return queryOptions({
    queryKey: keys.journals(group),
    refetchInterval: AGAIN_MS,
    queryFn: ({ signal }): Promise<readonly NodeJournal[]> =>
      Promise.all(
        nodes.map(async (node) => {
          try {
            const { data } = await reader.client.cluster.journal(group, { node, retry: false, timeoutMs: NODE_MS, signal });
            return { node, journal: data, heardAtMs: Date.now() };
          } catch (error) {
            if (signal.aborted) throw error;
            return { node, journal: null, heardAtMs: Date.now() };
          }
        }),
      ),
  });
}

const ACTIONS: readonly AuditAction[] = ['cluster.formed', 'member.added', 'member.removed', 'cluster.level-raised'];
const EVENTS_PER_ACTION = 20;

/** Query for the audit events about the cluster itself. */
export function clusterAuditQuery(reader: Reader) {
  return queryOptions({
    queryKey: keys.clusterAudit(),
    queryFn: async ({ client, queryKey, signal }): Promise<readonly AuditEvent[]> => {
      const options = { ...reader.options(failuresOf(client, queryKey)), limit: EVENTS_PER_ACTION, signal };
      const pages = await Promise.all(ACTIONS.map((action) => reader.client.audit({ ...options, action }).page()));
      return pages.flatMap(({ data }) => data.items);
    },
  });
}
