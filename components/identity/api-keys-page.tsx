'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { KeyRound, Plus } from 'lucide-react';
import { type ReactElement, Suspense, useEffect, useState } from 'react';
import { grantLines } from '../shell/grant-lines.ts';
import { pluralize } from '../ui/format.ts';
import { isInForce, isLastAdmin, sortKeys } from './key-state.ts';
import { KeysTable } from './keys-table.tsx';
import { paths } from '../shell/paths.ts';
import { useNow } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { ApiKey } from '../../lib/contract/model.ts';
import { apiKeysQuery } from './queries.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useCreateKey, useRevokeKey } from './use-keys.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { ConsolePage } from '../shell/console-page.tsx';
import { writeFailure } from '../shell/writes/write-failure.ts';

const LEAD = 'API keys for services and scripts. Each key has a role and can be limited to certain namespaces.';

const NewKeyDialog = lazyPart(async () => (await import('./new-key-dialog.tsx')).NewKeyDialog);
const SecretDialog = lazyPart(async () => (await import('./secret-dialog.tsx')).SecretDialog);
const RevokeDialog = lazyPart(async () => (await import('./revoke-dialog.tsx')).RevokeDialog);

/** Interval at which the ages of keys are updated. */
const AGE_REFRESH_MS = 60_000;

/** Page with the API keys of the cluster. */
export function ApiKeysPage({ failure }: { readonly failure: FirstFailure | null }): ReactElement {
  const { api, session } = useConsole();
  const options = apiKeysQuery(api);
  const list = useInfiniteQuery(options);
  const nowMs = useNow(AGE_REFRESH_MS);
  const [showInactive, setShowInactive] = useState(false);
  const [creating, setCreating] = useState(false);
  const [keyToRevoke, setKeyToRevoke] = useState<ApiKey | null>(null);
  const create = useCreateKey('keys', () => setCreating(false));
  const revoke = useRevokeKey('keys', (id) => {
    setKeyToRevoke(null);
    if (id === session.key.id) location.assign(paths.signIn());
  });
  const state = readState(list, failure);

  const { hasNextPage, isFetching, fetchNextPage } = list;
  useEffect(() => {
    if (hasNextPage && !isFetching) void fetchNextPage();
  }, [hasNextPage, isFetching, fetchNextPage]);

  const allKeys = sortKeys(list.data?.pages.flatMap(({ data }) => data.items) ?? [], nowMs);
  const activeKeys = allKeys.filter((key) => isInForce(key, nowMs));
  const inactiveCount = allKeys.length - activeKeys.length;
  return (
    <ConsolePage
      title="API keys"
      lead={LEAD}
      read={list.data?.pages[0]?.meta}
      actions={
        <Button variant="primary" onClick={() => (create.reset(), setCreating(true))}>
          <Plus aria-hidden />
          New API key
        </Button>
      }
    >
      <ReadNotices state={state} queryKey={options.queryKey} className="mb-3" />
      {list.data === undefined ? (
        state.failure === null ? (
          <Panel>
            <SkeletonLines lines={5} />
          </Panel>
        ) : null
      ) : (
        <Panel
          flush
          title={pluralize(activeKeys.length, 'active key', 'active keys')}
          actions={
            inactiveCount === 0 ? null : (
              <Button size="sm" variant="quiet" aria-pressed={showInactive} onClick={() => setShowInactive(!showInactive)}>
                {showInactive
                  ? 'Hide revoked and expired keys'
                  : `Show ${pluralize(inactiveCount, 'revoked or expired key', 'revoked or expired keys')}`}
              </Button>
            )
          }
        >
          <KeysTable
            keys={showInactive ? allKeys : activeKeys}
            ownKeyId={session.key.id}
            nowMs={nowMs}
            onRevoke={(key) => {
              revoke.reset();
              setKeyToRevoke(key);
            }}
          />
        </Panel>
      )}
      <Suspense>
        {creating ? (
          <NewKeyDialog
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
            own={keyToRevoke.id === session.key.id}
            lastAdmin={isLastAdmin(keyToRevoke, allKeys, nowMs)}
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

/** Text for users who may not manage keys: the reason, and what their own key allows. */
export function NoAccess(): ReactElement {
  const { session } = useConsole();
  const { grants, key } = session;
  return (
    <ConsolePage title="API keys" lead={LEAD}>
      <div className="flex max-w-3xl flex-col gap-4">
        <Notice variant="info" title="Only administrators can manage access">
          This needs the admin role for the whole cluster. Ask an administrator if you need more permissions.
        </Notice>
        <Panel title="Your permissions">
          <div className="flex items-start gap-3 text-sm">
            <KeyRound className="mt-0.5 size-4 shrink-0 text-ink-faint" aria-hidden />
            <div>
              <p className="font-medium">{key.name}</p>
              {grantLines(grants).map((line) => (
                <p key={line} className="text-ink-soft">
                  {line}
                </p>
              ))}
            </div>
          </div>
        </Panel>
      </div>
    </ConsolePage>
  );
}
