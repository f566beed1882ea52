'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { isInForce } from '../../lib/contract/api-key-search.ts';
import { KeysTable } from './keys-table.tsx';
import { useNow } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { ConsolePage } from '../shell/console-page.tsx';
import { fullClient } from '../../lib/client/create-client.ts';
import { useKeyDialogs } from './use-key-dialogs.tsx';
import { polled } from '../shell/queries/depends-on.ts';

const POLL_MS = 5000;
const LEAD =
  'A personal access token lets scripts act as you. It never exceeds your permissions, and is suspended after 30 days without a sign-in.';

const AGE_REFRESH_MS = 60_000;

/** Page with the personal access tokens of the signed-in user. */
export function OwnKeysPage(): ReactElement {
  const { api, session } = useConsole();
  const nowMs = useNow(AGE_REFRESH_MS);
  const isPerson = session.issuer !== undefined;
  const list = useQuery({
    queryKey: keys.ownKeys(),
    // Only administrators get the events of keys.
    ...polled(POLL_MS),
    queryFn: ({ signal }) => fullClient(api.client).ownKeys.list({ signal }),
    enabled: isPerson,
  });
  const { openCreate, openRevoke, dialogs } = useKeyDialogs('ownKeys');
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
        <Button variant="primary" onClick={openCreate}>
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
            <KeysTable keys={activeKeys} ownKeyId="" nowMs={nowMs} onRevoke={openRevoke} />
          </Panel>
        )}
      </div>
      {dialogs}
    </ConsolePage>
  );
}
