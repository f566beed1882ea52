'use client';

import { Copy, Download, Pencil, PencilLine, Settings, Trash2, Upload } from 'lucide-react';
import type { ReactElement } from 'react';
import { text } from '../catalogue.ts';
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
    ...(writes ? [{ kind: 'action', label: text.select.import, Icon: Upload, onChoose: onImport } as const] : []),
    { kind: 'action', label: text.select.export, Icon: Download, onChoose: onExport },
    ...(writes ? [{ kind: 'action', label: text.select.duplicateNamespace, Icon: Copy, onChoose: onDuplicate } as const] : []),
    ...(administers
      ? ([
          { kind: 'line' },
          { kind: 'action', label: text.select.edit, Icon: Pencil, onChoose: onEdit },
          { kind: 'action', label: text.select.policy, Icon: Settings, onChoose: onPolicy },
          { kind: 'action', label: text.select.renameNamespace, Icon: PencilLine, onChoose: onRename },
          { kind: 'action', label: text.select.deleteNamespace, Icon: Trash2, onChoose: onDelete },
        ] as const)
      : []),
  ];
  return <MenuPopup trigger={trigger} parts={parts} />;
}
