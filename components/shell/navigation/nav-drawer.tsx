'use client';

import { Menu } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';

export interface NavDrawerProps {
  /** Number of change requests that wait for the user. */
  readonly inbox: ReactNode;
}

const load = () => import('./nav-drawer-popup.tsx');

/** Navigation for narrow screens, where the bar has no room for it. */
export function NavDrawer(props: NavDrawerProps): ReactElement {
  return (
    <OnDemand
      kind="dialog"
      load={load}
      popup={props}
      trigger={
        <Button variant="quiet" size="icon" className="-ml-2 lg:hidden" aria-label="Open navigation">
          <Menu aria-hidden />
        </Button>
      }
    />
  );
}
