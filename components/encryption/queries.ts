import type { UseQueryOptions } from '@tanstack/react-query';
import { keys } from '../shell/queries/keys.ts';
import type { Reader } from '../shell/queries/reader.ts';
import type { EncryptionStatus } from '../../lib/contract/schemas/encryption.ts';
import { fullClient } from '../../lib/client/create-client.ts';

const ENCRYPTION_POLL_MS = 3000;

/** Query for the encryption status. It waits for no version, so that it works on a node that is behind. */
export function encryptionQuery(reader: Reader): UseQueryOptions<EncryptionStatus> {
  return {
    queryKey: keys.encryption(),
    refetchInterval: ENCRYPTION_POLL_MS,
    staleTime: 0,
    queryFn: async ({ signal }) => (await fullClient(reader.client).cluster.encryption({ consistency: 'eventual', signal })).data,
  };
}
