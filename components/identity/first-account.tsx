'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useState } from 'react';
import { isClusterAdmin } from '../shell/administers.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { keys } from '../shell/queries/keys.ts';
import { Button } from '../ui/button.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { DEPENDS_ON_USERS } from './queries.ts';

const FirstAccountDialog = lazyPart(async () => (await import('./first-account-dialog.tsx')).FirstAccountDialog);

/** Offers an administrator who has signed in with an API key a user account, until a user has signed in. */
export function FirstAccount(): ReactElement | null {
  const { api, session } = useConsole();
  const [isOpen, setIsOpen] = useState(false);
  const enabled = session.actor.kind === 'key' && isClusterAdmin(session);
  const { data: isFirst } = useQuery({
    queryKey: [...keys.people(), 'first'],
    meta: DEPENDS_ON_USERS,
    enabled,
    staleTime: 0,
    queryFn: async ({ signal }) => {
      const { data: local } = await fullClient(api.client).users.list({ signal });
      if (!local.enabled || local.items.some(({ state }) => state === 'active')) return false;
      return (await fullClient(api.client).people.list({ signal, limit: 1 }).page()).data.items.length === 0;
    },
  });
  if (!isOpen && !(enabled && isFirst === true)) return null;
  return (
    <section
      aria-label="First account"
      className="flex shrink-0 flex-wrap items-center gap-3 border-t border-accent/30 bg-accent-wash px-4 py-2 text-sm"
    >
      <p className="min-w-48 flex-1">You are signed in with an API key, which cannot approve changes.</p>
      <Button onClick={() => setIsOpen(true)}>Create your account</Button>
      <Suspense>{isOpen ? <FirstAccountDialog onClose={() => setIsOpen(false)} /> : null}</Suspense>
    </section>
  );
}
