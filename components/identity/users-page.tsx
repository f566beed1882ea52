'use client';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { KeyRound, LogOut, type LucideIcon, Pencil, Trash2 } from 'lucide-react';
import { type ReactElement, Suspense, useEffect, useEffectEvent, useState } from 'react';
import { grantLines } from '../shell/grant-lines.ts';
import { Button } from '../ui/button.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { toast } from '../ui/toast.ts';
import { revokeLeftover } from '../../lib/client/revoke-leftover.ts';
import type { Invitation, Leftover, Leftovers, LocalUser } from '../../lib/contract/schemas/users.ts';
import { errorText } from '../shell/field-errors.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import type { Person } from '../../lib/contract/schemas/people.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { Table, Td, Th, TableHead, ActionsTh } from '../ui/table.tsx';
import { CARDS_ON_PHONES } from './phone-table-style.ts';
import { ConsolePage } from '../shell/console-page.tsx';
import { paths } from '../shell/paths.ts';
import { useAddress } from '../shell/navigation/use-address.ts';
import { ActionsMenu } from '../shell/actions-menu.tsx';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { warnOfPendingNodes } from './warn-of-pending-nodes.ts';
import { tableStyle } from '../ui/table-style.ts';
import { MatchingRows, useListFilter } from '../ui/list-filter.tsx';
import { bySegment } from '../../lib/contract/name-order.ts';
import { DEPENDS_ON_USERS } from './queries.ts';

const USER_ACTION_LABELS = {
  end: 'End sessions',
  remove: 'Remove access',
  role: 'Change role',
  edit: 'Edit groups',
  reset: 'Reset password',
} as const;

const USER_STATE_LABELS = {
  invited: 'invited',
  'invitation-expired': 'invitation expired',
  'invitation-revoked': 'invitation revoked',
} as const;

const InviteDialog = lazyPart(async () => (await import('./invite-dialog.tsx')).InviteDialog);
const SecretDialog = lazyPart(async () => (await import('./secret-dialog.tsx')).SecretDialog);
const UserDialog = lazyPart(async () => (await import('./user-dialog.tsx')).UserDialog);
const RoleDialog = lazyPart(async () => (await import('./role-dialog.tsx')).RoleDialog);
const LeftoversDialog = lazyPart(async () => (await import('./leftovers-dialog.tsx')).LeftoversDialog);
const ConfirmDialog = lazyPart(async () => (await import('../shell/writes/confirm-dialog.tsx')).ConfirmDialog);

/** The page's dialogs, and the changes that they submit. */
function useUserChanges() {
  const client = fullClient(useConsole().api.client);
  const queries = useQueryClient();
  const idempotent = useIdempotent();
  // Users have access rules of their own, and leave keys and webhooks behind.
  const refetch = (): void => {
    for (const queryKey of [keys.people(), keys.accessRules(), keys.apiKeys(), keys.webhooks()]) void showAcknowledged(queries, queryKey);
  };
  const [open, setOpen] = useState<'invite' | { readonly action: Exclude<UserAction, 'end'>; readonly user: UserRow } | null>(null);
  const [invitation, setInvitation] = useState<Invitation | null>(null);
  const [removed, setRemoved] = useState<{ readonly name: string; readonly leftovers: Leftovers } | null>(null);
  const end = useMutation({
    mutationFn: async ({ id }: UserRow) => client.people.endSessions(id),
    onSuccess: (_, user) => toast({ title: `All sessions of ${userLabel(user)} have ended` }),
    onError: (error) => toast({ title: errorText(error), variant: 'bad' }),
  });
  const change = useMutation({
    mutationFn: async (run: () => Promise<void>) => run(),
    onSuccess: () => {
      setOpen(null);
      refetch();
    },
    onError: () => void queries.invalidateQueries({ queryKey: keys.people() }),
  });
  const invited = (created: Invitation): void => {
    setInvitation(created);
    refetch();
  };
  const updated = ({ name, grants }: LocalUser): void => {
    toast({ title: `${name}: ${grantLines(grants).join('; ')}` });
    refetch();
  };
  const remove = async (user: UserRow): Promise<void> => {
    const { id } = user;
    const name = userLabel(user);
    const { data } = await idempotent(['remove', id], async (options) => client.people.remove(id, options));
    const { leftovers = { items: [], complete: false } } = data;
    warnOfPendingNodes(data);
    if (leftovers.complete && leftovers.items.length === 0)
      toast({ title: `${name} is removed, with their sessions and personal access tokens` });
    else setRemoved({ name, leftovers });
  };
  const revoke = async (item: Leftover): Promise<void> => {
    await revokeLeftover(client, item);
    refetch();
  };
  const confirmed = (action: UserAction, user: UserRow): void =>
    change.mutate(async () => {
      if (action === 'remove') await remove(user);
      else if ('username' in user)
        setInvitation((await idempotent(user.username, async (options) => client.users.reset(user.username, {}, options))).data);
    });
  const show = (dialog: typeof open): void => {
    change.reset();
    setOpen(dialog);
  };
  return { open, setOpen, invitation, setInvitation, removed, setRemoved, end, change, invited, updated, revoke, confirmed, show };
}

/** Opens the dialog once if the URL requests it. `canInvite` is undefined while the page loads. */
function useInviteLink(canInvite: boolean | undefined, open: () => void): void {
  const { query, write } = useAddress();
  const isRequested = query.get('invite') !== null && canInvite !== undefined;
  const follow = useEffectEvent(() => {
    write(paths.people);
    if (canInvite === true) open();
    else toast({ title: 'Local users are turned off. Give SSO users a role under Access rules' });
  });
  useEffect(() => (isRequested ? follow() : undefined), [isRequested]);
}

/** Page with all users, and their permissions under the current rules. */
export function UsersPage(): ReactElement {
  const { api, session } = useConsole();
  const client = fullClient(api.client);
  const list = useQuery({
    queryKey: keys.people(),
    meta: DEPENDS_ON_USERS,
    queryFn: async ({ signal }) => {
      const [people, { data }] = await Promise.all([client.people.list({ signal, limit: 1000 }).all(), client.users.list({ signal })]);
      return { users: userRows(people, data.items), canInvite: data.enabled };
    },
  });
  const { open, setOpen, invitation, setInvitation, removed, setRemoved, end, change, invited, updated, revoke, confirmed, show } =
    useUserChanges();
  const { search, renderField } = useListFilter('Filter users');
  const people = list.data?.users;
  useInviteLink(list.data?.canInvite, () => show('invite'));
  return (
    <ConsolePage
      title="Users"
      lead="Local users, and everybody who has signed in with SSO."
      actions={
        list.data?.canInvite === true ? (
          <Button variant="primary" onClick={() => show('invite')}>
            Invite user
          </Button>
        ) : null
      }
    >
      <ReadNotices state={readState(list, null)} queryKey={keys.people()} />
      {renderField(people?.length ?? 0)}
      {people === undefined ? (
        list.error === null ? (
          <Panel>
            <SkeletonLines lines={4} />
          </Panel>
        ) : null
      ) : people.length === 0 ? (
        <p className="text-ink-soft">No users yet.</p>
      ) : (
        <Panel flush>
          <MatchingRows rows={people} search={search} textsOf={textsOf}>
            {(shown) => (
              <UsersTable users={shown} onAction={(action, user) => (action === 'end' ? end.mutate(user) : show({ action, user }))} />
            )}
          </MatchingRows>
        </Panel>
      )}
      <Suspense>
        {open === null ? null : open === 'invite' ? (
          <InviteDialog onInvited={invited} onClose={() => setOpen(null)} />
        ) : open.action === 'role' && 'username' in open.user ? (
          <RoleDialog username={open.user.username} onClose={() => setOpen(null)} />
        ) : open.action === 'edit' && 'username' in open.user ? (
          <UserDialog user={open.user} onSaved={updated} onClose={() => setOpen(null)} />
        ) : (
          <ConfirmDialog
            title={`${USER_ACTION_LABELS[open.action]} of ${userLabel(open.user)}?`}
            submit={USER_ACTION_LABELS[open.action]}
            submitting="Saving"
            danger
            pending={change.isPending}
            error={writeFailure(change.error)}
            onSubmit={() => confirmed(open.action, open.user)}
            onClose={() => setOpen(null)}
          >
            <p>
              {open.action === 'reset'
                ? open.user.id === session.actor.id
                  ? 'Your password stops working, your personal access tokens are revoked, and you are signed out. You get a link, which you need to set a new password.'
                  : 'The password stops working, sessions end, and personal access tokens are revoked. You get a new invitation link to send.'
                : 'username' in open.user
                  ? 'This deletes the account, ends its sessions, revokes its personal access tokens and voids its approvals. API keys and invitations that the user created stay valid, and are listed next.'
                  : 'This ends their sessions, revokes their personal access tokens and voids their approvals. API keys and invitations that they created stay valid, and are listed next. They can sign in again while an access rule matches, so remove them at the identity provider too.'}
            </p>
          </ConfirmDialog>
        )}
        {invitation === null || open !== null ? null : (
          <SecretDialog isInvitation name={invitation.username} secret={invitation.url} onDone={() => setInvitation(null)} />
        )}
        {removed === null || open !== null ? null : <LeftoversDialog {...removed} onRevoke={revoke} onClose={() => setRemoved(null)} />}
      </Suspense>
    </ConsolePage>
  );
}

type UserRow = (Person | LocalUser) & { readonly signedInAt: string | null };
type UserAction = 'end' | 'role' | 'edit' | 'reset' | 'remove';

/** Lists local users and SSO users together, by name. */
function userRows(people: readonly Person[], local: readonly LocalUser[]): readonly UserRow[] {
  const signIns = new Map(people.map(({ id, signedInAt }) => [id, signedInAt]));
  return [
    ...people.filter(({ issuer }) => issuer !== LOCAL_ISSUER),
    ...local.map((user) => ({ ...user, signedInAt: signIns.get(user.id) ?? null })),
  ].toSorted((a, b) => bySegment(a.name, b.name));
}

/** Names a user with their account, because display names need not be unique. */
function userLabel(user: UserRow): string {
  const account = 'username' in user ? user.username : (user.email ?? user.name);
  return account === user.name ? account : `${user.name} (${account})`;
}

function textsOf(user: UserRow): readonly string[] {
  return [user.name, ...('username' in user ? [user.username, ...user.groups] : [user.email ?? '']), ...grantLines(user.grants)];
}

interface UsersTableProps {
  readonly users: readonly UserRow[];
  readonly onAction: (action: UserAction, user: UserRow) => void;
}

function UsersTable({ users, onAction }: UsersTableProps): ReactElement {
  const ownUserId = useConsole().session.actor.id;
  const item = (action: UserAction, user: UserRow, Icon: LucideIcon) => ({
    label: USER_ACTION_LABELS[action],
    Icon,
    onChoose: () => onAction(action, user),
  });
  return (
    <Table label="Users" className={CARDS_ON_PHONES}>
      <TableHead columns={['Name', 'Permissions']}>
        <Th>Last sign-in</Th>
        <ActionsTh />
      </TableHead>
      <tbody>
        {users.map((user) => (
          <tr key={user.id} className={tableStyle.row}>
            <Td>
              <p className="font-medium">{user.name}</p>
              <p className="text-xs text-ink-faint">{'username' in user ? localUserText(user.username, user.groups) : user.email}</p>
            </Td>
            <Td>{grantLines(user.grants).join('; ')}</Td>
            <Td className="text-ink-soft">
              {'state' in user && user.state !== 'active' ? (
                <Badge tone={user.state === 'invited' ? 'accent' : 'warn'}>{USER_STATE_LABELS[user.state]}</Badge>
              ) : user.signedInAt === null ? null : (
                <Ago time={user.signedInAt} />
              )}
            </Td>
            <Td>
              <div className="flex flex-wrap gap-1.5 md:justify-end">
                {'username' in user ? (
                  <Button size="sm" onClick={() => onAction('role', user)} aria-label={`Change role of ${userLabel(user)}`}>
                    {USER_ACTION_LABELS.role}
                  </Button>
                ) : null}
                <ActionsMenu
                  name={userLabel(user)}
                  actions={[
                    'username' in user && item('edit', user, Pencil),
                    'username' in user && item('reset', user, KeyRound),
                    user.signedInAt !== null && item('end', user, LogOut),
                    user.id !== ownUserId && item('remove', user, Trash2),
                  ]}
                />
              </div>
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function localUserText(username: string, groups: readonly string[]): string {
  return `${username} · local user${groups.length === 0 ? '' : ` · ${groups.join(', ')}`}`;
}
