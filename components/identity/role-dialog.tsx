'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { ROLES } from '../../lib/contract/model.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { RoleChoice } from './role-choice.tsx';
import { useRuleForm } from './use-rule-form.ts';
import { accessRulesQuery } from './queries.ts';

/** Changes the role in the access rule that a local user's invitation has created. */
export function RoleDialog({ username, onClose }: { readonly username: string; readonly onClose: () => void }): ReactElement {
  const list = useQuery({ ...accessRulesQuery(useConsole().api, LATEST), staleTime: 0 });
  const name = `user-${username}`;
  const stored = list.data?.data.items.find((one) => one.name === name);
  const isUserRule =
    stored?.rule.issuer === LOCAL_ISSUER && JSON.stringify(stored.rule.when) === JSON.stringify([{ claim: 'sub', is: username }]);
  // Saving the rule of a removed namesake would pass its permissions on.
  const userRule = isUserRule && stored.removedUser === undefined ? stored : undefined;
  const form = useRuleForm(userRule ?? null, onClose);
  const { role, namespaces, reveal } = form.values;
  return (
    <FormDialog
      title={`Change the role of ${username}`}
      submit={form.needsConfirmation ? 'Save anyway' : 'Save role'}
      disabled={userRule === undefined}
      {...form.state}
      error={form.state.error ?? list.error?.message ?? null}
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
          <RoleChoice roles={ROLES} value={role} onChange={(next) => form.set('role', next)} />
          <p className="text-sm break-words text-ink-soft">
            It applies in {parseList(namespaces).join(', ') || 'all namespaces'}
            {reveal ? ', with the reveal permission' : ''}, by the access rule {name}. Other access rules can grant more.
          </p>
        </>
      )}
    </FormDialog>
  );
}
