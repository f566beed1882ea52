'use client';

import { Ellipsis } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../ui/button.tsx';
import { OnDemand } from '../ui/on-demand.tsx';

export interface NamespaceMenuProps {
  readonly writes: boolean;
  /** Whether the reader is an administrator, who may edit and delete the namespace itself, and its description is loaded. */
  readonly administers: boolean;
  readonly onImport: () => void;
  readonly onExport: () => void;
  readonly onEdit: () => void;
  readonly onPolicy: () => void;
  readonly onDuplicate: () => void;
  readonly onRename: () => void;
  readonly onDelete: () => void;
}

const load = () => import('./namespace-menu-popup.tsx');

/** Menu with actions on a namespace as a whole. */
export function NamespaceMenu(props: NamespaceMenuProps): ReactElement {
  return (
    <OnDemand
      kind="menu"
      load={load}
      popup={props}
      trigger={
        <Button size="icon" aria-label="Import, export and more" title="Import, export and more">
          <Ellipsis aria-hidden />
        </Button>
      }
    />
  );
}
