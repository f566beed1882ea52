'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useState } from 'react';
import type { Role } from '../../lib/contract/model.ts';
import type { AccessRule } from '../../lib/contract/schemas/people.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { keys } from '../shell/queries/keys.ts';
import { FormDialog } from '../ui/form-dialog.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { RoleChoice } from './role-choice.tsx';
import { useChangeRule } from './use-change-rule.ts';

/** Changes the role in the access rule that a local user's invitation has created, or creates that rule. */
export function RoleDialog({ username, onClose }: { readonly username: string; readonly onClose: () => void }): ReactElement {
  const { client } = useConsole().reader;
  const list = useQuery({ queryKey: keys.accessRules(), queryFn: async ({ signal }) => client.accessRules.list({ signal }), staleTime: 0 });
  const change = useChangeRule(onClose, () => undefined);
  const [chosen, setChosen] = useState<Role | ''>('');
  const name = `user-${username}`;
  const own: Omit<AccessRule, 'role'> = { issuer: LOCAL_ISSUER, when: [{ claim: 'sub', is: username }] };
  const stored = list.data?.data.items.find((one) => one.name === name);
  const rule = stored?.rule ?? own;
  // Saving the rule of a removed namesake would pass its permissions on.
  const isOwn = stored?.removedUser === undefined && rule.issuer === LOCAL_ISSUER && JSON.stringify(rule.when) === JSON.stringify(own.when);
  const role = chosen || (stored?.rule.role ?? '');
  return (
    <FormDialog
      title={`Change the role of ${username}`}
      submit={change.toConfirm ? 'Save anyway' : 'Save role'}
      disabled={list.data === undefined || !isOwn || role === ''}
      pending={change.pending}
      error={change.error ?? list.error?.message ?? null}
      onChange={change.reset}
      onSubmit={() =>
        role !== '' && change.submit({ name, rule: { ...rule, role }, revision: stored?.revision ?? null, confirm: change.toConfirm })
      }
      onClose={onClose}
    >
      {list.data === undefined ? (
        <SkeletonLines lines={2} />
      ) : isOwn ? (
        <>
          <RoleChoice value={role} onChange={setChosen} />
          <p className="text-sm break-words text-ink-soft">
            It applies in {rule.namespaces?.join(', ') ?? 'all namespaces'}, by the access rule {name}. Other access rules can grant more.
          </p>
        </>
      ) : (
        <p className="text-sm">The access rule {name} was not saved for this user alone. Edit it under Access rules.</p>
      )}
    </FormDialog>
  );
}
