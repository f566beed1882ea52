import { Lock } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';

const load = () => import('./read-only-popup.tsx');

/** Marks a namespace that the user may not change, and explains on a click how to get access. */
export function ReadOnlyLock({ namespace, isCompact = false }: { readonly namespace: string; readonly isCompact?: boolean }): ReactElement {
  return (
    <OnDemand
      kind="dialog"
      load={load}
      popup={{ namespace }}
      trigger={
        <Button variant="quiet" size={isCompact ? 'icon-xs' : 'sm'} title={`Changes need the Editor role in ${namespace}`}>
          <Lock aria-hidden />
          <span className={isCompact ? 'sr-only' : undefined}>Read-only</span>
        </Button>
      }
    />
  );
}
