'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { CreateKeyRequest } from '../../lib/contract/schemas/access.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import type { FormError } from '../shell/writes/form-dialog.tsx';
import { fullClient } from '../../lib/client/create-client.ts';
import { warnOfPendingNodes } from './warn-of-pending-nodes.ts';

/** A key that was just created. Its secret is stored nowhere else. */
export interface NewKey {
  readonly name: string;
  readonly secret: string | null;
}

export interface CreateKeyMutation {
  readonly pending: boolean;
  readonly error: FormError | null;
  readonly created: NewKey | null;
  readonly submit: (request: CreateKeyRequest) => void;
  /** Deletes the secret permanently. */
  readonly forget: () => void;
  readonly reset: () => void;
}

/** Creates an API key. A repeated request keeps its idempotency key, so it creates at most one key. */
export function useCreateKey(onCreated: () => void): CreateKeyMutation {
  const { api } = useConsole();
  const queries = useQueryClient();
  const [created, setCreated] = useState<NewKey | null>(null);
  const idempotent = useIdempotent();
  const mutation = useMutation({
    mutationFn: async (request: CreateKeyRequest) =>
      idempotent(request, async (options) => fullClient(api.client).keys.create(request, options)),
    onSuccess: ({ data }) => {
      setCreated({ name: data.name, secret: data.secret });
      onCreated();
      void showAcknowledged(queries, keys.apiKeys());
    },
    // The response contains the secret, which must not stay in a cache.
    gcTime: 0,
  });
  return {
    pending: mutation.isPending,
    error: writeFailure(mutation.error),
    created,
    submit: (request) => mutation.mutate(request),
    forget: () => {
      setCreated(null);
      mutation.reset();
    },
    reset: () => mutation.reset(),
  };
}

export interface RevokeKeyMutation {
  readonly pending: boolean;
  readonly error: FormError | null;
  readonly submit: (id: string) => void;
  readonly reset: () => void;
}

export function useRevokeKey(onRevoked: (id: string) => void): RevokeKeyMutation {
  const { api } = useConsole();
  const queries = useQueryClient();
  const mutation = useMutation({
    mutationFn: async (id: string) => fullClient(api.client).keys.revoke(id),
    onSuccess: ({ data }, id) => {
      warnOfPendingNodes(data);
      onRevoked(id);
      void showAcknowledged(queries, keys.apiKeys());
    },
  });
  return {
    pending: mutation.isPending,
    error: writeFailure(mutation.error),
    submit: (id) => mutation.mutate(id),
    reset: () => mutation.reset(),
  };
}
