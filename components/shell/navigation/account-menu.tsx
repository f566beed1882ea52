'use client';

import { CircleUserRound } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';
import { grantLines } from '../grant-lines.ts';
import { useConsole } from '../console-provider.tsx';

const load = () => import('./account-menu-popup.tsx');

/** Menu that shows who is signed in. It changes the theme and signs out. */
export function AccountMenu(): ReactElement {
  const { key, grants } = useConsole().session;
  return (
    <OnDemand
      kind="menu"
      load={load}
      popup={{}}
      trigger={
        <Button variant="quiet" aria-label={`Account: ${key.name}`} title={grantLines(grants).join('; ')}>
          <CircleUserRound aria-hidden />
          <span className="max-w-40 truncate max-sm:hidden">{key.name}</span>
        </Button>
      }
    />
  );
}
