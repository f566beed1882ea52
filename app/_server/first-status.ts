import { cache } from 'react';
import type { ClusterStatus } from '@/lib/contract/cluster.ts';
import { serverApi } from './server-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';

/** Time limit for the status. If it takes longer because nodes do not respond, the event stream brings it later. */
const STATUS_TIMEOUT_MS = 150;

/** Returns the cluster's status for the first render; null if it is not available at once. It is requested once per request. */
export const firstStatus = cache(async (): Promise<ClusterStatus | null> => {
  const { client } = await serverApi();
  const timeout = AbortSignal.timeout(STATUS_TIMEOUT_MS);
  try {
    return (await fullClient(client).cluster.status({ session: false, signal: timeout })).data;
  } catch {
    // The event stream brings the status later, or reports that it is unavailable.
    return null;
  }
});
