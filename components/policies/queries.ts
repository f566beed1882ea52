import { queryOptions } from '@tanstack/react-query';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';

/** Query for the policies of all paths: labels, colours, protection, and masked values. */
export function policiesQuery(api: ConsoleApi) {
  return queryOptions({
    queryKey: keys.policies(),
    queryFn: ({ signal }) => api.client.policies.list({ ...api.options(null), signal }),
  });
}
