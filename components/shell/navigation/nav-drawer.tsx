'use client';

import { Menu } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';
import type { NavDrawerProps } from './nav-drawer-popup.tsx';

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
