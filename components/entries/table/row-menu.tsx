'use client';

import { Ellipsis } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';
import type { RowMenuProps } from './row-menu-popup.tsx';

const load = () => import('./row-menu-popup.tsx');

/** Actions on the key of a table row, or on one of its values. */
export function RowMenu(props: RowMenuProps): ReactElement {
  return (
    <OnDemand
      kind="menu"
      load={load}
      popup={props}
      trigger={
        <Button
          size="icon-xs"
          variant="quiet"
          className="relative z-1 align-middle"
          tabIndex={props.tabIndex}
          aria-label={props.cellName ? `Menu of ${props.cellName}` : `Actions for ${props.entryKey}`}
        >
          <Ellipsis aria-hidden />
        </Button>
      }
    />
  );
}
