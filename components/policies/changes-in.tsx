import type { ReactElement } from 'react';
import { EnvironmentBadge } from './environment.tsx';

/** Head of a dialog that changes something. It names the namespace, with its label. */
export function ChangesIn({ namespace }: { readonly namespace: string }): ReactElement {
  return (
    <div className="flex flex-wrap items-center gap-x-2 gap-y-1 border-b bg-sunken px-4 py-1.5 text-xs text-ink-soft">
      <span className="min-w-0 font-mono break-all">{namespace}</span>
      <EnvironmentBadge namespace={namespace} className="ml-auto" />
    </div>
  );
}
