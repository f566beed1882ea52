import { Eraser } from 'lucide-react';
import type { ReactElement } from 'react';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';

/** Stands in for a purged value on one line. */
export function PurgedTag(): ReactElement {
  return (
    <span className="inline-flex items-center gap-1 font-sans text-xs text-ink-soft">
      <Eraser className="size-3" aria-hidden />
      Purged
    </span>
  );
}

/** Stands in for a diff with a purged revision. */
export function PurgedNotice({ revision }: { readonly revision: number }): ReactElement {
  return (
    <Notice variant="info" title={`The value of revision ${formatNumber(revision)} was purged`}>
      It cannot be shown, compared or restored.
    </Notice>
  );
}
