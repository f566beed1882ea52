import { queryOptions } from '@tanstack/react-query';
import { type AuditOptions, fullClient } from '../../../lib/client/create-client.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { AuditEvent, AuditList } from '../../../lib/contract/schemas/audit.ts';
import type { TimelinePreview } from '../../../lib/contract/schemas/timeline.ts';
import { PREVIEWED_NAMESPACES_MAX as NAMESPACES_MAX } from '../../../lib/contract/timeline.ts';
import { type Dependency, dependsOnValues, UNCHANGING } from '../../shell/queries/depends-on.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';

const FIRST_PAGE_SIZE = 50;
const PAGE_SIZE = 200;
/** Maximum number of pages of events that are read, because an import of ten thousand entries causes as many events. */
const PAGES_MAX = 5;
const COUNTED_MAX = 1000;

/** Whether an event changes values. The deletion of a namespace removes all of them. */
function isChange({ action }: { readonly action: string }): boolean {
  return /^config\.(?:created|updated|deleted|restored)$|^namespace\.deleted$/.test(action);
}

/** The latest change in a namespace. */
export interface LatestChange {
  readonly namespace: string;
  readonly event: AuditEvent;
  /** The short values among the first keys of its last batch. */
  readonly previews: readonly TimelinePreview[];
  /** Number of entries that the change has written here, among the events that were read. Without a change id, only its last batch counts. */
  readonly entries: number;
  /** Whether the events that were read end inside the change, so that it may have more entries. */
  readonly isTruncated: boolean;
}

/**
 * Returns the latest change of values in each namespace, newest first. The time in a namespace's own record would not do, because editing an entry
 * does not change it.
 * @param hasOlder whether the audit log continues before these events
 */
export function latestChanges(events: readonly AuditEvent[], hasOlder = false): readonly LatestChange[] {
  const latest = new Map<string, { readonly event: AuditEvent; readonly written: Set<string>; oldest: AuditEvent | null }>();
  for (const event of events) {
    if (event.namespace === null || !isChange(event)) continue;
    const found = latest.get(event.namespace) ?? { event, written: new Set<string>(), oldest: null };
    latest.set(event.namespace, found);
    const isEarlierBatch = found.written.size > 0 && event.change !== undefined && event.change === found.event.change;
    if (event.key === null || !(event.version === found.event.version || isEarlierBatch)) continue;
    found.written.add(event.key);
    found.oldest = event;
  }
  return Array.from(latest, ([namespace, { event, written, oldest }]) => ({
    namespace,
    event: { ...event, preview: undefined },
    previews: events
      .flatMap((one) => (one.namespace === namespace && one.version === event.version ? (one.preview ?? []) : []))
      .toReversed(),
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

type Latest = Answer<readonly LatestChange[]>;

const UPKEEP: Dependency<Latest> = {
  ...dependsOnValues<Latest>((latest) => latest?.data.map(({ namespace }) => namespace) ?? [], isChange),
  withoutValues: (latest) => ({ ...latest, data: latest.data.map((one) => ({ ...one, previews: [] })) }),
};

/** Query for the namespaces that were changed last. */
export function latestChangesQuery(api: ConsoleApi) {
  return queryOptions({
    queryKey: keys.latest(),
    meta: UPKEEP,
    queryFn: async ({ signal, client: queries }): Promise<Latest> => {
      const client = fullClient(api.client);
      const options = { ...api.options(), limit: PAGE_SIZE, signal };
      const pageOf = async (page: AuditOptions): Promise<Answer<AuditList>> => client.audit({ ...options, ...page, previews: true }).page();
      const first = await pageOf({ limit: FIRST_PAGE_SIZE });
      const events = [...first.data.items];
      let cursor = first.data.nextCursor;
      // One more namespace shows that the events of the last listed batch are complete.
      for (let page = 1; page < PAGES_MAX && cursor !== null && latestChanges(events).length <= NAMESPACES_MAX; page += 1) {
        const { data } = await pageOf({ cursor });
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
