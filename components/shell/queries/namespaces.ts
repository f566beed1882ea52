import { queryOptions } from '@tanstack/react-query';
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
