import type { ReactElement } from 'react';
import type { Person } from '../../lib/contract/schemas/people.ts';
import type { LocalUser } from '../../lib/contract/schemas/users.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { accessText } from '../catalogue/access.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Table, tableStyle, Td, Th } from '../ui/table.tsx';
import { CARDS_ON_PHONES } from './phone-table-style.ts';

const said = accessText.people;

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
    <Button size="sm" onClick={() => onAction(action, user)} aria-label={said.of(said[action], user.name)}>
      {said[action]}
    </Button>
  );
  return (
    <Table label={accessText.tabs.people} className={CARDS_ON_PHONES}>
      <thead>
        <tr>
          <Th>{said.columns.name}</Th>
          <Th>{said.columns.grants}</Th>
          <Th>{said.columns.signedIn}</Th>
          <Th>
            <span className="sr-only">{said.columns.actions}</span>
          </Th>
        </tr>
      </thead>
      <tbody>
        {users.map((user) => (
          <tr key={user.id} className={tableStyle.row}>
            <Td>
              <p className="font-medium">{user.name}</p>
              <p className="text-xs text-ink-faint">{'username' in user ? said.local(user.username, user.groups) : user.email}</p>
            </Td>
            <Td>{accessText.grants(user.grants).join('; ')}</Td>
            <Td className="text-ink-soft">
              {'state' in user && user.state !== 'active' ? (
                <Badge tone={user.state === 'invited' ? 'accent' : 'warn'}>{said.states[user.state]}</Badge>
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
