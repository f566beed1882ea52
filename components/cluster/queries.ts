import { type UseQueryOptions, queryOptions } from '@tanstack/react-query';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import type { ReplicaJournal } from '../../lib/contract/schemas/journal.ts';
import { newestEvents } from '../audit/newest-events.ts';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { polled, dependsOn } from '../shell/queries/depends-on.ts';

const POLL_MS = 30_000;
const RETRY_MS = 3000;

/** The journal of one node, and the time at which it was read. */
export interface NodeJournal {
  readonly node: string;
  readonly journal: ReplicaJournal;
  /** Time of the response, in milliseconds since 1970 by the clock of the requesting machine. */
  readonly receivedAtMs: number;
}

/** Query for the journal of one replica. After a failure, the journal that was read before stays. */
export function journalQuery(api: ConsoleApi, group: string, node: string): UseQueryOptions<NodeJournal> {
  return {
    queryKey: [...keys.journals(group), node],
    ...polled(({ error }) => (error === null ? POLL_MS : RETRY_MS)),
    queryFn: async ({ signal }) => {
      const { data } = await fullClient(api.client).cluster.journal(group, { node, retry: false, signal });
      return { node, journal: data, receivedAtMs: Date.now() };
    },
  };
}

const ACTIONS: readonly AuditAction[] = ['cluster.formed', 'member.added', 'member.removed', 'cluster.level-raised'];
const EVENTS_PER_ACTION = 20;

/** Query for the audit events about the cluster itself. */
export function clusterAuditQuery(api: ConsoleApi, pagesMax: number = Infinity) {
  return queryOptions({
    queryKey: keys.clusterAudit(),
    meta: dependsOn(({ action }) => ACTIONS.some((one) => one === action)),
    queryFn: async ({ signal }): Promise<readonly AuditEvent[]> => {
      const options = { ...api.options(), limit: EVENTS_PER_ACTION, signal };
      const events = await Promise.all(ACTIONS.map((action) => newestEvents(api, { ...options, action }, pagesMax)));
      return events.flat();
    },
  });
}
