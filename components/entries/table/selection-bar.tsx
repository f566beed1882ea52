import { Copy, Download, PencilLine, Trash2, X } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { formatNumber } from '../../ui/format.ts';

export interface SelectionBarProps {
  readonly count: number;
  readonly onCopy: () => void;
  readonly onRename: () => void;
  readonly onExport: () => void;
  readonly onDelete: () => void;
  readonly onClear: () => void;
}

/** Bar with actions on the selected entries. Only a single entry can be copied or renamed. */
export function SelectionBar({ count, onCopy, onRename, onExport, onDelete, onClear }: SelectionBarProps): ReactElement {
  return (
    <div className="flex flex-1 flex-wrap items-center gap-2">
      <output className="tnum text-sm font-medium text-accent">{formatNumber(count)} selected</output>
      <Button size="sm" variant="quiet" onClick={onClear}>
        <X aria-hidden />
        Clear selection
      </Button>
      <div className="ml-auto flex flex-wrap items-center gap-2">
        {count === 1 ? (
          <>
            <Button size="sm" onClick={onCopy}>
              <Copy aria-hidden />
              Duplicate
            </Button>
            <Button size="sm" onClick={onRename}>
              <PencilLine aria-hidden />
              Rename
            </Button>
          </>
        ) : null}
        <Button size="sm" onClick={onExport}>
          <Download aria-hidden />
          Export
        </Button>
        <Button size="sm" variant="danger" onClick={onDelete}>
          <Trash2 aria-hidden />
          Delete
        </Button>
      </div>
    </div>
  );
}
