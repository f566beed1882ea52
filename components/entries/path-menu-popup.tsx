'use client';

import { Copy, Download, GitCompareArrows, type LucideIcon, Pencil, PencilLine, Plug, Plus, Trash2, Upload } from 'lucide-react';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { leafOf } from '../../lib/contract/stages.ts';
import type { Namespace } from '../../lib/contract/model.ts';
import { useRoleCheck } from '../shell/permissions.ts';
import { Popup as MenuPopup } from '../ui/menu-popup.tsx';
import type { MenuPart } from '../ui/menu-parts.ts';
import type { PopupProps } from '../ui/on-demand.tsx';
import { useMinWidth } from '../ui/use-min-width.ts';
import type { EntryAction } from './actions/action-dialog.tsx';

const IMPORTS_MAX = 12;

interface PathMenuProps extends PopupProps {
  readonly path: string;
  /** undefined for a namespace. */
  readonly environments: readonly string[] | undefined;
  readonly about: Namespace | undefined;
  readonly open: (action: EntryAction) => void;
  /** The parts of the header that a phone has no room for; null for a folder. */
  readonly collapsed: { readonly summary: string; readonly connect: () => void; readonly compareHref: string } | null;
}

/** Actions on a service or namespace as a whole. */
export function Popup({ trigger, path, environments, about, open, collapsed }: PathMenuProps): ReactElement {
  const may = useRoleCheck();
  const router = useRouter();
  const isPhone = !useMinWidth('40rem');
  const parts: MenuPart[] = [];
  if (isPhone && collapsed !== null) {
    const { summary, connect, compareHref } = collapsed;
    if (summary !== '') parts.push({ kind: 'note', title: path, lines: [summary] }, { kind: 'line' });
    parts.push(
      { kind: 'action', label: 'Connect', Icon: Plug, onChoose: connect },
      { kind: 'action', label: 'Compare', Icon: GitCompareArrows, onChoose: () => router.push(compareHref) },
    );
  }
  const add = (label: string, Icon: LucideIcon, action: EntryAction): void =>
    void parts.push({ kind: 'action', label, Icon, onChoose: () => open(action) });
  if (environments !== undefined) {
    if (may('admin', path)) add('Add environment', Plus, { kind: 'new-environment' });
    for (const into of environments.filter((one) => may('editor', one)).slice(-IMPORTS_MAX))
      add(`Import into ${leafOf(into)}`, Upload, { kind: 'import', into });
    return <MenuPopup trigger={trigger} parts={parts} />;
  }
  if (may('editor', path)) add('Import', Upload, { kind: 'import' });
  add('Export', Download, { kind: 'export', only: null, count: about?.entries ?? 0 });
  if (may('editor', path)) add('Duplicate namespace', Copy, { kind: 'duplicate-namespace' });
  if (may('admin', path) && about !== undefined) {
    parts.push({ kind: 'line' });
    add('Edit description and owner', Pencil, { kind: 'edit-namespace', about });
    add('Rename namespace', PencilLine, { kind: 'rename-namespace' });
    add('Delete namespace', Trash2, { kind: 'delete-namespace', about });
  }
  return <MenuPopup trigger={trigger} parts={parts} />;
}
