'use client';

import { Ellipsis, Plus, Upload } from 'lucide-react';
import type { ReactElement } from 'react';
import { leafOf } from '../../../lib/changes/stages.ts';
import { useMayIn } from '../../shell/permissions.ts';
import { Button } from '../../ui/button.tsx';
import { Menu, type MenuPart } from '../../ui/menu.tsx';
import type { ServiceMatrixProps } from './service-matrix.tsx';

const IMPORTS_MAX = 12;

/** Actions on a service as a whole; nothing if the user may do none. */
export function ServiceMenu({ service, environments, onAction }: Omit<ServiceMatrixProps, 'RequestsBar'>): ReactElement | null {
  const may = useMayIn();
  const parts = environments
    .filter((namespace) => may('editor', namespace))
    .slice(-IMPORTS_MAX)
    .map((into): MenuPart => ({
      kind: 'action',
      label: `Import into ${leafOf(into)}`,
      Icon: Upload,
      onChoose: () => onAction({ kind: 'import', into }),
    }));
  if (may('admin', service))
    parts.unshift({ kind: 'action', label: 'Add environment', Icon: Plus, onChoose: () => onAction({ kind: 'new-environment' }) });
  if (parts.length === 0) return null;
  return (
    <Menu
      parts={parts}
      trigger={
        <Button size="icon" aria-label="More actions" title="More actions">
          <Ellipsis aria-hidden />
        </Button>
      }
    />
  );
}
