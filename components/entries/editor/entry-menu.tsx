'use client';

import { Copy, Ellipsis, PencilLine, Trash2 } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { Menu } from '../../ui/menu.tsx';

export interface EntryMenuProps {
  readonly onCopy: () => void;
  readonly onRename: () => void;
  readonly onDelete: () => void;
}

/** Menu with actions on an entry as a whole. */
export function EntryMenu({ onCopy, onRename, onDelete }: EntryMenuProps): ReactElement {
  return (
    <Menu
      parts={[
        { kind: 'action', label: 'Duplicate', Icon: Copy, onChoose: onCopy },
        { kind: 'action', label: 'Rename', Icon: PencilLine, onChoose: onRename },
        { kind: 'line' },
        { kind: 'action', label: 'Delete', Icon: Trash2, onChoose: onDelete },
      ]}
      trigger={
        <Button size="icon" aria-label="More actions" title="More actions">
          <Ellipsis aria-hidden />
        </Button>
      }
    />
  );
}
