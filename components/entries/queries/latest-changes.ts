import { queryOptions } from '@tanstack/react-query';
import { fullClient } from '../../../lib/client/create-client.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { dependsOn, UNCHANGING } from '../../shell/queries/depends-on.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { isSharing } from '../../../lib/contract/text-v06.ts';

/** Maximum number of namespaces in the list. */
const NAMESPACES_MAX = 8;
const FIRST_PAGE_SIZE = 50;
const PAGE_SIZE = 200;
/** Maximum number of pages of events that are read, because an import of ten thousand entries causes as many events. */
const PAGES_MAX = 5;
const COUNTED_MAX = 1000;

/** Purges and the events of secrets name a key, but do not change it. */
function isChange({ action }: AuditEvent): boolean {
  return !action.startsWith('secret.') && action !== 'config.purged';
}

/** The latest change in a namespace. */
export interface LatestChange {
  readonly namespace: string;
  readonly event: AuditEvent;
  /** Number of entries that the change has written here, among the events that were read. Without a change id, only its last batch counts. */
  readonly entries: number;
  /** Whether the events that were read end inside the change, so that it may have more entries. */
  readonly isTruncated: boolean;
}

/**
 * Returns the latest change of each namespace, newest first. The time in a namespace's own record would not do, because editing an entry
 * does not change it. Changes of policies are left to the audit log, unless they weaken a rule.
 * @param hasOlder whether the audit log continues before these events
 */
export function latestChanges(events: readonly AuditEvent[], hasOlder = false): readonly LatestChange[] {
  const latest = new Map<string, { readonly event: AuditEvent; readonly written: Set<string>; oldest: AuditEvent | null }>();
  for (const event of events) {
    const isWeakening = event.action === 'policy.weakened' && !isSharing(event);
    if (event.namespace === null || !isChange(event) || (event.action.startsWith('policy.') && !isWeakening)) continue;
    const found = latest.get(event.namespace) ?? { event, written: new Set<string>(), oldest: null };
    latest.set(event.namespace, found);
    const isEarlierBatch = found.written.size > 0 && event.change !== undefined && event.change === found.event.change;
    if (event.key === null || !(event.version === found.event.version || isEarlierBatch)) continue;
    found.written.add(event.key);
    found.oldest = event;
  }
  return Array.from(latest, ([namespace, { event, written, oldest }]) => ({
    namespace,
    event,
    entries: written.size,
    isTruncated: hasOlder && oldest === events.at(-1),
  }));
}

/** Counts the keys of a change in a namespace by its id, because other writes may lie between its batches. */
function keyCountQuery(api: ConsoleApi, namespace: string, { change, version }: AuditEvent) {
  return queryOptions({
    queryKey: [...keys.pastChange(namespace, version), 'count'],
    meta: UNCHANGING,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async (): Promise<Pick<LatestChange, 'entries' | 'isTruncated'>> => {
      const options = { ...api.options(), namespace, subtree: false, change, limit: COUNTED_MAX };
      const { items, nextCursor } = (await fullClient(api.client).audit(options).page()).data;
      return { entries: new Set(items.filter(isChange).flatMap(({ key }) => key ?? [])).size, isTruncated: nextCursor !== null };
    },
  });
}

/** Query for the namespaces that were changed last. */
export function latestChangesQuery(api: ConsoleApi) {
  return queryOptions({
    queryKey: keys.latest(),
    meta: dependsOn(({ action }) => /^(?:config|namespace|request|rollout|restart)\.|^policy\.weakened$/.test(action)),
    queryFn: async ({ signal, client: queries }): Promise<Answer<readonly LatestChange[]>> => {
      const client = fullClient(api.client);
      const options = { ...api.options(), limit: PAGE_SIZE, signal };
      const first = await client.audit({ ...options, limit: FIRST_PAGE_SIZE }).page();
      const events = [...first.data.items];
      let cursor = first.data.nextCursor;
      // One more namespace shows that the events of the last listed batch are complete.
      for (let page = 1; page < PAGES_MAX && cursor !== null && latestChanges(events).length <= NAMESPACES_MAX; page += 1) {
        const { data } = await client.audit({ ...options, cursor }).page();
        events.push(...data.items);
        cursor = data.nextCursor;
      }
      const hasOlder = cursor !== null;
      const completed = async (one: LatestChange): Promise<LatestChange> =>
        hasOlder && one.entries > 0 && one.event.change !== undefined
          ? { ...one, ...(await queries.query(keyCountQuery(api, one.namespace, one.event))) }
          : one;
      return { data: await Promise.all(latestChanges(events, hasOlder).slice(0, NAMESPACES_MAX).map(completed)), meta: first.meta };
    },
  });
}
