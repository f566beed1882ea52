import type { ReactElement } from 'react';
import type { Person } from '../../lib/contract/schemas/people.ts';
import type { LocalUser } from '../../lib/contract/schemas/users.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { grantLines } from '../shell/grant-lines.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Table, tableStyle, Td, Th } from '../ui/table.tsx';
import { CARDS_ON_PHONES } from './phone-table-style.ts';
import { USER_ACTION_LABELS } from './strings.ts';

const USER_STATE_LABELS = { invited: 'invited', 'invitation-expired': 'invitation expired' } as const;

export type UserRow = (Person | LocalUser) & { readonly signedInAt: string | null };
export type UserAction = 'end' | 'edit' | 'reset' | 'remove';

/** Lists local users and SSO users together, by name. */
export function userRows(people: readonly Person[], local: readonly LocalUser[]): readonly UserRow[] {
  const signIns = new Map(people.map(({ id, signedInAt }) => [id, signedInAt]));
  return [
    ...people.filter(({ issuer }) => issuer !== LOCAL_ISSUER),
    ...local.map((user) => ({ ...user, signedInAt: signIns.get(user.id) ?? null })),
  ].toSorted((a, b) => a.name.localeCompare(b.name));
}

export interface UsersTableProps {
  readonly users: readonly UserRow[];
  /** Id of the signed-in user. */
  readonly own: string;
  readonly onAction: (action: UserAction, user: UserRow) => void;
}

export function UsersTable({ users, own, onAction }: UsersTableProps): ReactElement {
  const button = (action: UserAction, user: UserRow): ReactElement => (
    <Button size="sm" onClick={() => onAction(action, user)} aria-label={`${USER_ACTION_LABELS[action]} of ${user.name}`}>
      {USER_ACTION_LABELS[action]}
    </Button>
  );
  return (
    <Table label="Users" className={CARDS_ON_PHONES}>
      <thead>
        <tr>
          <Th>Name</Th>
          <Th>Permissions</Th>
          <Th>Last sign-in</Th>
          <Th>
            <span className="sr-only">Actions</span>
          </Th>
        </tr>
      </thead>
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
                {user.signedInAt === null ? null : button('end', user)}
                {'username' in user ? button('edit', user) : null}
                {'username' in user ? button('reset', user) : null}
                {user.id === own ? null : button('remove', user)}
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
