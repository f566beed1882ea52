'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, Suspense, useState } from 'react';
import type { ApiKey } from '../../lib/contract/model.ts';
import type { CreateKeyRequest } from '../../lib/contract/schemas/access.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { paths } from '../shell/paths.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { warnOfPendingNodes } from './warn-of-pending-nodes.ts';

const NewKeyDialog = lazyPart(async () => (await import('./new-key-dialog.tsx')).NewKeyDialog);
const SecretDialog = lazyPart(async () => (await import('./secret-dialog.tsx')).SecretDialog);
const RevokeDialog = lazyPart(async () => (await import('./revoke-dialog.tsx')).RevokeDialog);

/** The cluster's API keys, or the user's personal access tokens. */
type KeyList = 'keys' | 'ownKeys';

const QUERY_KEYS = { keys: keys.apiKeys(), ownKeys: keys.ownKeys() } as const;

interface KeyDialogs {
  readonly openCreate: () => void;
  readonly openRevoke: (key: ApiKey) => void;
  readonly dialogs: ReactElement;
}

/** Dialogs that create and revoke keys. A repeated request keeps its idempotency key, so it creates at most one key. */
export function useKeyDialogs(list: KeyList): KeyDialogs {
  const { api, session } = useConsole();
  const queries = useQueryClient();
  const idempotent = useIdempotent();
  const [creating, setCreating] = useState(false);
  const [keyToRevoke, setKeyToRevoke] = useState<ApiKey | null>(null);
  const sessionKeyId = list === 'keys' ? session.key.id : null;
  const create = useMutation({
    mutationFn: async (request: CreateKeyRequest) =>
      idempotent(request, async (options) => (await fullClient(api.client)[list].create(request, options)).data),
    onSuccess: () => {
      setCreating(false);
      void showAcknowledged(queries, QUERY_KEYS[list]);
    },
    // The response contains the secret, which must not stay in a cache. It is stored nowhere else, so `reset` deletes it permanently.
    gcTime: 0,
  });
  const revoke = useMutation({
    mutationFn: async (id: string) => warnOfPendingNodes((await fullClient(api.client)[list].revoke(id)).data),
    onSuccess: (_, id) => {
      setKeyToRevoke(null);
      if (id === sessionKeyId) location.assign(paths.signIn());
      void showAcknowledged(queries, QUERY_KEYS[list]);
    },
  });
  return {
    openCreate: () => (create.reset(), setCreating(true)),
    openRevoke: (key) => (revoke.reset(), setKeyToRevoke(key)),
    dialogs: (
      <Suspense>
        {creating ? (
          <NewKeyDialog
            ownerRole={list === 'ownKeys' ? session.role : undefined}
            pending={create.isPending}
            error={writeFailure(create.error)}
            onSubmit={create.mutate}
            onClose={() => setCreating(false)}
          />
        ) : null}
        {create.data === undefined ? null : <SecretDialog name={create.data.name} secret={create.data.secret} onDone={create.reset} />}
        {keyToRevoke === null ? null : (
          <RevokeDialog
            apiKey={keyToRevoke}
            own={keyToRevoke.id === sessionKeyId}
            pending={revoke.isPending}
            error={writeFailure(revoke.error)}
            onRevoke={() => revoke.mutate(keyToRevoke.id)}
            onClose={() => setKeyToRevoke(null)}
          />
        )}
      </Suspense>
    ),
  };
}
