import type { UseQueryOptions } from '@tanstack/react-query';
import { fullClient } from '../../../lib/client/create-client.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { ShardPlacement } from '../../../lib/contract/schemas/shards.ts';
import { keys } from './keys.ts';
import type { ConsoleApi } from './console-api.ts';
import { changesShards, dependsOn } from './depends-on.ts';

/** Query for the group of a namespace, and the reason. */
export function placementQuery(api: ConsoleApi, namespace: string): UseQueryOptions<Answer<ShardPlacement>> {
  return {
    queryKey: keys.placement(namespace),
    meta: dependsOn(changesShards),
    queryFn: async ({ signal }) => fullClient(api.client).shards.placement(namespace, { ...api.options(), signal }),
  };
}
