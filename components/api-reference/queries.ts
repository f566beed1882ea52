import { queryOptions } from '@tanstack/react-query';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { UNCHANGING } from '../shell/queries/depends-on.ts';

/** Query for the node's OpenAPI document. It is read only once, because it does not change while the node runs. */
export function openapiQuery(api: ConsoleApi) {
  return queryOptions({
    queryKey: keys.openapi(),
    meta: UNCHANGING,
    queryFn: ({ signal }) => fullClient(api.client).openapi({ signal }),
    staleTime: Number.POSITIVE_INFINITY,
  });
}
