import { Lock } from 'lucide-react';
import type { ReactElement } from 'react';

/** Stands in for a restricted value on one line. */
export function RestrictedTag(): ReactElement {
  return (
    <span className="inline-flex items-center gap-1 font-sans text-xs text-ink-soft">
      <Lock className="size-3" aria-hidden />
      Restricted
    </span>
  );
}
