import type { ReactElement } from 'react';
import type { SearchPage } from '../../lib/contract/schemas/entries.ts';
import { Button } from '../ui/button.tsx';
import { formatNumber, pluralize } from '../ui/format.ts';

export interface SearchProgressProps {
  readonly progress: SearchPage['progress'];
  readonly isCancelled: boolean;
  /** Cancels the search, or continues a cancelled one. */
  readonly onToggle: () => void;
}

/** Progress of a search that takes several requests. */
export function SearchProgress({ progress, isCancelled, onToggle }: SearchProgressProps): ReactElement {
  return (
    <div className="flex flex-wrap items-center gap-3 border-b px-4 py-2 text-sm">
      <Button size="sm" className="w-20" onClick={onToggle}>
        {isCancelled ? 'Continue' : 'Cancel'}
      </Button>
      <output className="font-medium">{isCancelled ? 'Search cancelled' : 'Searching…'}</output>
      {progress === undefined ? null : (
        <>
          <progress
            aria-label="Search progress"
            value={progress.scanned}
            max={progress.total}
            className="h-1.5 w-48 overflow-hidden rounded-full bg-line [&::-moz-progress-bar]:bg-accent [&::-webkit-progress-bar]:bg-line [&::-webkit-progress-value]:bg-accent"
          />
          <span className="tnum text-ink-soft">
            {formatNumber(progress.scanned)} of {pluralize(progress.total, 'key', 'keys')} searched
          </span>
        </>
      )}
    </div>
  );
}
