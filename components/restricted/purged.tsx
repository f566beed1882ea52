import { Eraser } from 'lucide-react';
import type { ReactElement } from 'react';
import { purgeText } from '../catalogue/purge.ts';
import { Notice } from '../ui/notice.tsx';

/** Stands in for a purged value on one line. */
export function PurgedTag(): ReactElement {
  return (
    <span className="inline-flex items-center gap-1 font-sans text-xs text-ink-soft">
      <Eraser className="size-3" aria-hidden />
      {purgeText.tag}
    </span>
  );
}

/** Stands in for a diff with a purged revision. */
export function PurgedNotice({ revision }: { readonly revision: number }): ReactElement {
  return (
    <Notice look="info" title={purgeText.purged(revision)}>
      {purgeText.purgedHint}
    </Notice>
  );
}
