'use client';

import { Copy, Download, Pencil, PencilLine, Settings, Trash2, Upload } from 'lucide-react';
import type { ReactElement } from 'react';
import { Popup as MenuPopup } from '../ui/menu-popup.tsx';
import type { MenuPart } from '../ui/menu.tsx';
import type { PopupProps } from '../ui/on-demand.tsx';
import type { NamespaceMenuProps } from './namespace-menu.tsx';

/** Popup with the actions of `NamespaceMenu`. */
export function Popup({
  trigger,
  writes,
  administers,
  onImport,
  onExport,
  onEdit,
  onPolicy,
  onDuplicate,
  onRename,
  onDelete,
}: NamespaceMenuProps & PopupProps): ReactElement {
  const parts: readonly MenuPart[] = [
    ...(writes ? [{ kind: 'action', label: 'Import', Icon: Upload, onChoose: onImport } as const] : []),
    { kind: 'action', label: 'Export', Icon: Download, onChoose: onExport },
    ...(writes ? [{ kind: 'action', label: 'Duplicate namespace', Icon: Copy, onChoose: onDuplicate } as const] : []),
    ...(administers
      ? ([
          { kind: 'line' },
          { kind: 'action', label: 'Edit description and owner', Icon: Pencil, onChoose: onEdit },
          { kind: 'action', label: 'Settings', Icon: Settings, onChoose: onPolicy },
          { kind: 'action', label: 'Rename namespace', Icon: PencilLine, onChoose: onRename },
          { kind: 'action', label: 'Delete namespace', Icon: Trash2, onChoose: onDelete },
        ] as const)
      : []),
  ];
  return <MenuPopup trigger={trigger} parts={parts} />;
}
