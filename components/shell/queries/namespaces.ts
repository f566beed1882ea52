import { type UseQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import { changesEntries, dependsOn } from './depends-on.ts';
import { keys } from './keys.ts';
import type { ConsoleApi } from './console-api.ts';

/** Query for one namespace with its description, owner and number of entries. */
export function namespaceQuery(api: ConsoleApi, namespace: string) {
  return queryOptions({
    queryKey: keys.namespace(namespace),
    queryFn: ({ signal }) => api.client.namespaces.get(namespace, { ...api.options(), signal }),
    meta: dependsOn((change) => changesEntries(change, [namespace])),
  });
}

/** Queries for the owners of the paths above a namespace, nearest first. An owner is empty if there is none that the user may read. */
export function ancestorOwnerQueries(api: ConsoleApi, namespace: string): readonly UseQueryOptions<Answer<string>>[] {
  const ancestors = Array.from(namespace.matchAll(/\//g), ({ index }) => namespace.slice(0, index));
  return ancestors.toReversed().map((path) => ({
    queryKey: keys.owner(path),
    queryFn: async ({ signal }) => {
      // Unlike `get`, a list does not fail for a path that is only a folder, or outside the user's scope.
      const { data, meta } = await api.client.namespaces.list({ ...api.options(), prefix: path, limit: 1, signal }).page();
      return { data: data.items.find((one) => one.namespace === path)?.owner ?? '', meta };
    },
    meta: dependsOn((change) => change.action.startsWith('namespace.') && change.namespace === path),
  }));
}
