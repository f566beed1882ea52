'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { KeyRound, Plus } from 'lucide-react';
import { type ReactElement, useEffect, useState } from 'react';
import { grantLines } from '../shell/grant-lines.ts';
import { pluralize } from '../ui/format.ts';
import { isInForce, isLastAdmin, sortKeys } from './key-state.ts';
import { KeysTable } from './keys-table.tsx';
import { useNow } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { apiKeysQuery } from './queries.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useKeyDialogs } from './use-key-dialogs.tsx';
import { ConsolePage } from '../shell/console-page.tsx';

const LEAD = 'API keys for services and scripts. Each key has a role and can be limited to certain namespaces.';

/** Interval at which the ages of keys are updated. */
const AGE_REFRESH_MS = 60_000;

/** Page with the API keys of the cluster. */
export function ApiKeysPage({ failure }: { readonly failure: FirstFailure | null }): ReactElement {
  const { api, session } = useConsole();
  const options = apiKeysQuery(api);
  const list = useInfiniteQuery(options);
  const nowMs = useNow(AGE_REFRESH_MS);
  const [showInactive, setShowInactive] = useState(false);
  const state = readState(list, failure);

  const { hasNextPage, isFetching, fetchNextPage } = list;
  useEffect(() => {
    if (hasNextPage && !isFetching) void fetchNextPage();
  }, [hasNextPage, isFetching, fetchNextPage]);

  const allKeys = sortKeys(list.data?.pages.flatMap(({ data }) => data.items) ?? [], nowMs);
  const activeKeys = allKeys.filter((key) => isInForce(key, nowMs));
  const { openCreate, openRevoke, dialogs } = useKeyDialogs('keys', (key) => isLastAdmin(key, allKeys, nowMs));
  const inactiveCount = allKeys.length - activeKeys.length;
  return (
    <ConsolePage
      title="API keys"
      lead={LEAD}
      read={list.data?.pages[0]?.meta}
      actions={
        <Button variant="primary" onClick={openCreate}>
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
          <KeysTable keys={showInactive ? allKeys : activeKeys} ownKeyId={session.key.id} nowMs={nowMs} onRevoke={openRevoke} />
        </Panel>
      )}
      {dialogs}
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
