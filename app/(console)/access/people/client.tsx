'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Suspense, useState } from 'react';
import { accessText } from '@/components/catalogue/access.ts';
import { type UserAction, type UserRow, UsersTable, userRows } from '@/components/access/users-table.tsx';
import { Button } from '@/components/ui/button.tsx';
import { Page, Panel } from '@/components/ui/page.tsx';
import { SkeletonLines } from '@/components/ui/skeleton.tsx';
import { lazyPart } from '@/components/ui/lazy-part.ts';
import { toast } from '@/components/ui/toast.ts';
import type { Invitation, InviteUserRequest } from '@/lib/contract/schemas/users.ts';
import { keys } from '@/lib/queries/keys.ts';
import { useConsole } from '@/app/_client/console.tsx';
import { ReadNotices } from '@/app/_client/read-notices.tsx';
import { readState } from '@/app/_client/read-state.ts';
import { AccessTabs } from '../tabs.tsx';

const InviteDialog = lazyPart(async () => (await import('@/components/access/invite-dialog.tsx')).InviteDialog);
const SecretDialog = lazyPart(async () => (await import('@/components/access/secret-dialog.tsx')).SecretDialog);
const ConfirmDialog = lazyPart(async () => (await import('@/components/ui/confirm-dialog.tsx')).ConfirmDialog);
const said = accessText.people;

/** Page with all users, and their permissions under the current rules. */
export function PeoplePage(): ReactElement {
  const { reader, session } = useConsole();
  const { client } = reader;
  const list = useQuery({
    queryKey: keys.people(),
    queryFn: async ({ signal }) => {
      const [people, { data }] = await Promise.all([client.people.list({ signal, limit: 1000 }).all(), client.users.list({ signal })]);
      return { users: userRows(people, data.items), canInvite: data.enabled };
    },
  });
  const [open, setOpen] = useState<'invite' | { readonly action: Exclude<UserAction, 'end'>; readonly user: UserRow } | null>(null);
  const [invitation, setInvitation] = useState<Invitation | null>(null);
  const end = useMutation({
    mutationFn: async ({ id }: UserRow) => client.people.endSessions(id),
    onSuccess: (_, { name }) => toast({ title: said.ended(name) }),
    onError: (error) => toast({ title: error.message, look: 'bad' }),
  });
  const change = useMutation({
    mutationFn: async (run: () => Promise<void>) => run(),
    onSuccess: () => setOpen(null),
    onSettled: () => void list.refetch(),
  });
  const invite = (body: InviteUserRequest): void => change.mutate(async () => setInvitation((await client.users.invite(body)).data));
  const confirmed = (action: UserAction, user: UserRow): void =>
    change.mutate(async () => {
      if (action === 'remove') toast({ title: said.removed(user.name, (await client.people.remove(user.id)).data.remainingRules) });
      else if ('username' in user) setInvitation((await client.users.reset(user.username)).data);
    });
  const show = (dialog: typeof open): void => {
    change.reset();
    setOpen(dialog);
  };
  const people = list.data?.users;
  return (
    <Page
      title={accessText.title}
      lead={said.lead}
      below={<AccessTabs current="people" />}
      actions={
        list.data?.canInvite === true ? (
          <Button look="primary" onClick={() => show('invite')}>
            {accessText.inviting.title}
          </Button>
        ) : null
      }
    >
      <ReadNotices state={readState(list, null)} queryKey={keys.people()} data={list.data} />
      {people === undefined ? (
        list.error === null ? (
          <Panel>
            <SkeletonLines lines={4} />
          </Panel>
        ) : null
      ) : people.length === 0 ? (
        <p className="text-ink-soft">{said.none}</p>
      ) : (
        <Panel flush>
          <UsersTable
            users={people}
            own={session.actor.id}
            onAction={(action, user) => (action === 'end' ? end.mutate(user) : show({ action, user }))}
          />
        </Panel>
      )}
      <Suspense>
        {open === null ? null : open === 'invite' ? (
          <InviteDialog pending={change.isPending} error={change.error?.message ?? null} onSubmit={invite} onClose={() => setOpen(null)} />
        ) : (
          <ConfirmDialog
            title={`${said.of(said[open.action], open.user.name)}?`}
            submit={said[open.action]}
            submitting={said.working}
            danger
            pending={change.isPending}
            error={change.error === null ? null : { title: said.failed, body: change.error.message }}
            onSubmit={() => confirmed(open.action, open.user)}
            onClose={() => setOpen(null)}
          >
            <p>{open.action === 'reset' ? said.resetBody : 'username' in open.user ? said.removeLocal : said.removeSso}</p>
          </ConfirmDialog>
        )}
        {invitation === null || open !== null ? null : (
          <SecretDialog isInvitation name={invitation.username} secret={invitation.url} onDone={() => setInvitation(null)} />
        )}
      </Suspense>
    </Page>
  );
}
