'use client';

import { type UseMutationResult, useMutation, useQueryClient } from '@tanstack/react-query';
import type { CreateKeyRequest } from '../../lib/contract/schemas/access.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { warnOfPendingNodes } from './warn-of-pending-nodes.ts';

/** The cluster's API keys, or the user's personal access tokens. */
type KeyList = 'keys' | 'ownKeys';

const QUERY_KEYS = { keys: keys.apiKeys(), ownKeys: keys.ownKeys() } as const;

/** A key that was just created. Its secret is stored nowhere else, and `reset` deletes it permanently. */
interface NewKey {
  readonly name: string;
  readonly secret: string | null;
}

/** Creates an API key. A repeated request keeps its idempotency key, so it creates at most one key. */
export function useCreateKey(list: KeyList, onCreated: () => void): UseMutationResult<NewKey, Error, CreateKeyRequest> {
  const { api } = useConsole();
  const queries = useQueryClient();
  const idempotent = useIdempotent();
  return useMutation({
    mutationFn: async (request: CreateKeyRequest) =>
      idempotent(request, async (options) => (await fullClient(api.client)[list].create(request, options)).data),
    onSuccess: () => {
      onCreated();
      void showAcknowledged(queries, QUERY_KEYS[list]);
    },
    // The response contains the secret, which must not stay in a cache.
    gcTime: 0,
  });
}

export function useRevokeKey(list: KeyList, onRevoked: (id: string) => void): UseMutationResult<unknown, Error, string> {
  const { api } = useConsole();
  const queries = useQueryClient();
  return useMutation({
    mutationFn: async (id: string) => warnOfPendingNodes((await fullClient(api.client)[list].revoke(id)).data),
    onSuccess: (_, id) => {
      onRevoked(id);
      void showAcknowledged(queries, QUERY_KEYS[list]);
    },
  });
}
