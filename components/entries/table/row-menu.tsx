'use client';

import { Ellipsis } from 'lucide-react';
import type { ReactElement } from 'react';
import type { CellValue } from './value-cell.tsx';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';
import type { EntryAction } from '../actions/action-dialog.tsx';

const load = () => import('./row-menu-popup.tsx');

export interface RowMenuProps {
  /** Namespace or service that the table shows. */
  readonly path: string;
  readonly entryKey: string;
  readonly cells: readonly CellValue[];
  /** All environments of a service, also those without a column. */
  readonly environments?: readonly string[];
  /** Set for the menu of one cell, which has only the actions on its value. */
  readonly cellName?: string;
  readonly tabIndex: number;
  /** Opens the dialog that renames the key or, in a single namespace, duplicates it. */
  readonly onAction?: ((action: EntryAction) => void) | undefined;
}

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
