import { type ReactElement, Suspense } from 'react';
import { formatNumber } from '../../ui/format.ts';
import type { SelectionBarProps } from './selection-bar.tsx';
import { sidePart } from '../../ui/lazy-part.ts';

const SelectionBar = sidePart(async () => (await import('./selection-bar.tsx')).SelectionBar);

/** Number of selected entries, and actions on them. The actions are loaded with the first selection. */
export function SelectedEntries(props: SelectionBarProps): ReactElement {
  return (
    <Suspense fallback={<output className="tnum text-sm font-medium text-accent">{formatNumber(props.count)} selected</output>}>
      <SelectionBar {...props} />
    </Suspense>
  );
}
