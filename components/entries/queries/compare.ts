import { queryOptions } from '@tanstack/react-query';
import type { ListEntriesOptions } from '../../../lib/client/resources/config.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { changesEntries, dependsOnValues } from '../../shell/queries/depends-on.ts';
import { type ChangedEntry, readChanged } from './changed-entries.ts';

const PAGE_SIZE = 1000;

/**
 * Query for all entries of a namespace with their whole values, from one state.
 *
 * @param at a version or a time, to read the entries as they were then; null for the present ones. The past does not change, so it is read
 * again only after a change of a policy
 */
export function allEntriesQuery(api: ConsoleApi, namespace: string, at: string | null = null) {
  const meta = dependsOnValues<Answer<readonly Entry[]>>(
    () => [namespace],
    (change) => changesEntries(change, [namespace]),
    async (changes, before) => {
      const found = await readChanged(api, namespace, changes);
      return found && { ...before, data: withChanges(before.data, found) };
    },
  );
  return queryOptions({
    queryKey: at === null ? keys.whole(namespace) : keys.past(namespace, at),
    queryFn: async ({ signal }) => allEntries(api, namespace, { ...api.options(), at: at ?? undefined, signal }),
    ...(at === null ? { meta } : { meta: dependsOnValues(() => [namespace]), staleTime: Number.POSITIVE_INFINITY }),
  });
}

export async function allEntries(api: ConsoleApi, namespace: string, options: ListEntriesOptions): Promise<Answer<readonly Entry[]>> {
  let first: Answer<unknown> | null = null;
  const entries: Entry[] = [];
  for await (const page of api.client.config.list(namespace, { ...options, values: true, limit: PAGE_SIZE }).pages()) {
    first ??= page;
    entries.push(...page.data.items);
  }
  return { data: entries, meta: (first ?? { meta: {} as Answer<unknown>['meta'] }).meta };
}

/** Replaces the changed entries. An entry that the cache holds at a later revision is kept. */
export function withChanges(entries: readonly Entry[], changes: readonly ChangedEntry[]): readonly Entry[] {
  const updates = new Map(changes.map(({ key, entry }) => [key, entry]));
  const remaining = entries.flatMap((entry) => {
    const newer = updates.get(entry.key);
    if (newer === undefined) return [entry];
    updates.delete(entry.key);
    return newer === null ? [] : [newer.revision > entry.revision ? newer : entry];
  });
  return [...remaining, ...[...updates.values()].filter((entry) => entry !== null)];
}
