'use client';

import { SlidersHorizontal } from 'lucide-react';
import type { ReactElement } from 'react';
import type { ReadingChoice } from './token-cookie.ts';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';

export interface ReadingMenuProps {
  readonly choice: ReadingChoice;
  readonly nodes: readonly string[];
  readonly onChange: (choice: ReadingChoice) => void;
}

const load = () => import('./reading-menu-popup.tsx');

/** Menu that selects the node and the mode for the reads of this browser. */
export function ReadingMenu(props: ReadingMenuProps): ReactElement {
  const { mode, node } = props.choice;
  const said = [node, mode === 'session' ? null : mode].filter((part) => part !== null).join(' · ');
  return (
    <OnDemand
      kind="menu"
      load={load}
      popup={props}
      trigger={
        <Button look="quiet" aria-label={said === '' ? 'Read settings' : `Read settings: ${said}`}>
          <SlidersHorizontal aria-hidden />
          {said === '' ? null : <span className="font-mono text-xs text-accent">{said}</span>}
        </Button>
      }
    />
  );
}
