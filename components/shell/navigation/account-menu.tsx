'use client';

import { CircleUserRound } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';
import { ROLE_LABELS } from '../labels.ts';
import { useConsole } from '../console-provider.tsx';

export interface AccountMenuProps {
  readonly onSignOut: () => void;
  /** Signs out here and at the provider whose account was used to sign in. */
  readonly onSignOutAtProvider: () => void;
}

const load = () => import('./account-menu-popup.tsx');

/** Menu that shows who is signed in. It changes the theme and signs out. */
export function AccountMenu(props: AccountMenuProps): ReactElement {
  const { key, role } = useConsole().session;
  return (
    <OnDemand
      kind="menu"
      load={load}
      popup={props}
      trigger={
        <Button variant="quiet" aria-label={`Account: ${key.name}`} title={ROLE_LABELS[role]}>
          <CircleUserRound aria-hidden />
          <span className="max-w-40 truncate max-sm:hidden">{key.name}</span>
        </Button>
      }
    />
  );
}
