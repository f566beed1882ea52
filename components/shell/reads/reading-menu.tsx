'use client';

import { SlidersHorizontal } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';
import { useConsole } from '../console-provider.tsx';

const load = () => import('./reading-menu-popup.tsx');

/** Menu that selects the node and the mode for the reads of this browser. */
export function ReadingMenu(): ReactElement {
  const { mode, node } = useConsole().choice;
  const said = [node, mode === 'session' ? null : mode].filter((part) => part !== null).join(' · ');
  return (
    <OnDemand
      kind="menu"
      load={load}
      popup={{}}
      trigger={
        <Button look="quiet" aria-label={said === '' ? 'Read settings' : `Read settings: ${said}`}>
          <SlidersHorizontal aria-hidden />
          {said === '' ? null : <span className="font-mono text-xs text-accent">{said}</span>}
        </Button>
      }
    />
  );
}
