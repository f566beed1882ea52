'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { type Role, ROLES } from '../../lib/contract/model.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { RoleChoice } from './role-choice.tsx';
import { useChangeRule } from './use-change-rule.ts';
import { accessRulesQuery } from './queries.ts';

/** Changes the role in the access rule that a local user's invitation has created. */
export function RoleDialog({ username, onClose }: { readonly username: string; readonly onClose: () => void }): ReactElement {
  const list = useQuery({ ...accessRulesQuery(useConsole().api, LATEST), staleTime: 0 });
  const change = useChangeRule(onClose, () => undefined);
  const [chosen, setChosen] = useState<Role | ''>('');
  const name = `user-${username}`;
  const stored = list.data?.data.items.find((one) => one.name === name);
  const isUserRule =
    stored?.rule.issuer === LOCAL_ISSUER && JSON.stringify(stored.rule.when) === JSON.stringify([{ claim: 'sub', is: username }]);
  // Saving the rule of a removed namesake would pass its permissions on.
  const userRule = isUserRule && stored.removedUser === undefined ? stored : undefined;
  const role = chosen || userRule?.rule.role;
  const submit = (): void => {
    if (userRule !== undefined && role !== undefined)
      change.submit({ name, rule: { ...userRule.rule, role }, revision: userRule.revision, confirm: change.needsConfirmation });
  };
  return (
    <FormDialog
      title={`Change the role of ${username}`}
      submit={change.needsConfirmation ? 'Save anyway' : 'Save role'}
      disabled={userRule === undefined}
      pending={change.pending}
      error={change.error ?? list.error?.message ?? null}
      onChange={change.reset}
      onSubmit={submit}
      onClose={onClose}
    >
      {list.data === undefined ? (
        <SkeletonLines lines={2} />
      ) : userRule === undefined ? (
        <p className="text-sm">
          {username} has no access rule of their own. Change their groups, or the rules that match them under Access rules.
        </p>
      ) : (
        <>
          <RoleChoice roles={ROLES} value={role ?? ''} onChange={setChosen} />
          <p className="text-sm break-words text-ink-soft">
            It applies in {userRule.rule.namespaces?.join(', ') ?? 'all namespaces'}
            {userRule.rule.reveal === true ? ', with the reveal permission' : ''}, by the access rule {name}. Other access rules can grant
            more.
          </p>
        </>
      )}
    </FormDialog>
  );
}
