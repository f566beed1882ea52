'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useState } from 'react';
import { isInForce } from './key-state.ts';
import { KeysTable } from './keys-table.tsx';
import { useNow } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import type { ApiKey } from '../../lib/contract/model.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { ConsolePage } from '../shell/console-page.tsx';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { useCreateKey, useRevokeKey } from './use-keys.ts';

const LEAD =
  'A personal access token lets scripts act as you. It never exceeds your permissions, and is suspended after 30 days without a sign-in.';

const NewKeyDialog = lazyPart(async () => (await import('./new-key-dialog.tsx')).NewKeyDialog);
const SecretDialog = lazyPart(async () => (await import('./secret-dialog.tsx')).SecretDialog);
const RevokeDialog = lazyPart(async () => (await import('./revoke-dialog.tsx')).RevokeDialog);
const AGE_REFRESH_MS = 60_000;

/** Page with the personal access tokens of the signed-in user. */
export function OwnKeysPage(): ReactElement {
  const { api, session } = useConsole();
  const nowMs = useNow(AGE_REFRESH_MS);
  const isPerson = session.issuer !== undefined;
  const [creating, setCreating] = useState(false);
  const list = useQuery({
    queryKey: keys.ownKeys(),
    queryFn: ({ signal }) => fullClient(api.client).ownKeys.list({ signal }),
    enabled: isPerson,
  });
  const [keyToRevoke, setKeyToRevoke] = useState<ApiKey | null>(null);
  const create = useCreateKey('ownKeys', () => setCreating(false));
  const revoke = useRevokeKey('ownKeys', () => setKeyToRevoke(null));
  const activeKeys = list.data?.data.items.filter((key) => isInForce(key, nowMs)) ?? [];
  if (!isPerson) {
    return (
      <ConsolePage title="Personal access tokens" lead={LEAD}>
        <Notice variant="info" title="Sign in with SSO or a password to manage personal access tokens" />
      </ConsolePage>
    );
  }
  return (
    <ConsolePage
      title="Personal access tokens"
      lead={LEAD}
      read={list.data?.meta}
      actions={
        <Button variant="primary" onClick={() => (create.reset(), setCreating(true))}>
          New token
        </Button>
      }
    >
      <div className="flex flex-col gap-4">
        <ReadNotices state={readState(list, null)} queryKey={keys.ownKeys()} />
        {list.data === undefined ? null : activeKeys.length === 0 ? (
          <p className="text-ink-soft">You have no personal access tokens.</p>
        ) : (
          <Panel flush>
            <KeysTable keys={activeKeys} ownKeyId="" nowMs={nowMs} onRevoke={(key) => (revoke.reset(), setKeyToRevoke(key))} />
          </Panel>
        )}
      </div>
      <Suspense>
        {creating ? (
          <NewKeyDialog
            ownerRole={session.role}
            pending={create.isPending}
            error={writeFailure(create.error)}
            onSubmit={create.mutate}
            onClose={() => setCreating(false)}
          />
        ) : null}
        {create.data === undefined ? null : (
          <SecretDialog name={create.data.name} secret={create.data.secret} onDone={() => create.reset()} />
        )}
        {keyToRevoke === null ? null : (
          <RevokeDialog
            apiKey={keyToRevoke}
            own={false}
            lastAdmin={false}
            pending={revoke.isPending}
            error={writeFailure(revoke.error)}
            onRevoke={() => revoke.mutate(keyToRevoke.id)}
            onClose={() => setKeyToRevoke(null)}
          />
        )}
      </Suspense>
    </ConsolePage>
  );
}
