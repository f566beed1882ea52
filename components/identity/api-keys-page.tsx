'use client';

import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query';
import { KeyRound, Plus } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { grantLines } from '../shell/grant-lines.ts';
import { pluralize } from '../ui/format.ts';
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
import { NoMatches, ShowMore, useListFilter } from '../ui/list-filter.tsx';
import { useLoadMore } from '../shell/queries/use-load-more.ts';

const LEAD = 'API keys for services and scripts. Each key has a role and can be limited to certain namespaces.';

/** Interval at which the ages of keys are updated. */
const AGE_REFRESH_MS = 60_000;

/** Page with the API keys of the cluster. */
export function ApiKeysPage({ failure }: { readonly failure: FirstFailure | null }): ReactElement {
  const { api, session } = useConsole();
  const { search, renderField } = useListFilter('Filter API keys');
  const [showInactive, setShowInactive] = useState(false);
  const options = apiKeysQuery(api, search, !showInactive);
  const list = useInfiniteQuery({ ...options, placeholderData: keepPreviousData });
  const more = useLoadMore(list, options.queryKey);
  const nowMs = useNow(AGE_REFRESH_MS);
  const state = readState(list, failure);
  const { openCreate, openRevoke, dialogs } = useKeyDialogs('keys');
  const pages = list.data?.pages ?? [];
  const keysById = new Map(pages.flatMap(({ data }) => data.items).map((key) => [key.id, key]));
  const { active: activeCount = 0, inactive: inactiveCount = 0 } = pages[0]?.data.counts ?? {};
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
      {renderField(activeCount + inactiveCount)}
      {list.data === undefined ? (
        state.failure === null ? (
          <Panel>
            <SkeletonLines lines={5} />
          </Panel>
        ) : null
      ) : (
        <Panel
          flush
          title={pluralize(activeCount, 'active key', 'active keys')}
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
          {keysById.size === 0 && search !== '' ? (
            <NoMatches />
          ) : (
            <KeysTable keys={[...keysById.values()]} ownKeyId={session.key.id} nowMs={nowMs} onRevoke={openRevoke} />
          )}
        </Panel>
      )}
      <ShowMore key={search} {...more} />
      {dialogs}
    </ConsolePage>
  );
}

/** Text for users who may not manage access: the reason, and what their own key allows. */
export function NoAccess({ title }: { readonly title: string }): ReactElement {
  const { session } = useConsole();
  const { grants, key } = session;
  return (
    <ConsolePage title={title}>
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
