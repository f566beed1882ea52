'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, Suspense, useState } from 'react';
import type { ApiKey } from '../../lib/contract/model.ts';
import type { CreateKeyAnswer } from '../../lib/contract/schemas/access.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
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

/** Dialogs that create and revoke keys. */
export function useKeyDialogs(list: KeyList): KeyDialogs {
  const { api, session } = useConsole();
  const queries = useQueryClient();
  const [creating, setCreating] = useState(false);
  // The secret is stored nowhere else.
  const [created, setCreated] = useState<CreateKeyAnswer | null>(null);
  const [keyToRevoke, setKeyToRevoke] = useState<ApiKey | null>(null);
  const sessionKeyId = list === 'keys' ? session.key.id : null;
  const onCreated = (key: CreateKeyAnswer): void => {
    setCreated(key);
    void showAcknowledged(queries, QUERY_KEYS[list]);
  };
  const revoke = useMutation({
    mutationFn: async (id: string) => warnOfPendingNodes((await fullClient(api.client)[list].revoke(id)).data),
    onSuccess: (_, id) => {
      setKeyToRevoke(null);
      if (id === sessionKeyId) location.assign(paths.signIn());
      void showAcknowledged(queries, QUERY_KEYS[list]);
    },
  });
  return {
    openCreate: () => setCreating(true),
    openRevoke: (key) => (revoke.reset(), setKeyToRevoke(key)),
    dialogs: (
      <Suspense>
        {creating ? <NewKeyDialog isOwn={list === 'ownKeys'} onCreated={onCreated} onClose={() => setCreating(false)} /> : null}
        {created === null || creating ? null : <SecretDialog name={created.name} secret={created.secret} onDone={() => setCreated(null)} />}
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
