import { Copy } from 'lucide-react';
import type { ReactElement } from 'react';
import { editId } from '../../../lib/changes/edit.ts';
import { useInherited } from '../../inheritance/inherited.tsx';
import { MASK } from '../../policies/secret-masking.tsx';
import { useConsole } from '../../shell/console-provider.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { toast } from '../../ui/toast.ts';
import { usePendingEdits } from './pending-edits.ts';
import type { CellValue, ValueCellProps } from './cell.ts';
import { Button } from '../../ui/button.tsx';

/** Returns a function that copies the whole value of a cell: unsaved, own or inherited. */
export function useCopyValue(): (cell: CellValue) => void {
  const { api } = useConsole();
  const { edits } = usePendingEdits();
  const { entries } = useInherited();
  const valueOf = async (cell: CellValue): Promise<string> => {
    const entry = cell.stored === null ? entries.get(editId(cell)) : { ...cell, ...cell.stored };
    const known = edits.get(editId(cell))?.after ?? (cell.truncated || entry?.restricted === true ? null : entry);
    return known?.value ?? (await api.client.config.get((entry ?? cell).namespace, cell.key)).data.value;
  };
  return (cell) => void valueOf(cell).then(copyText, (error: unknown) => toast({ variant: 'bad', title: (error as Error).message }));
}

export function CopyValueButton({ cell, name, tabIndex }: ValueCellProps): ReactElement {
  const copy = useCopyValue();
  return (
    <Button
      size="icon-xs"
      variant="quiet"
      // A narrow cell has it only in its menu.
      className="relative z-1 @max-[10rem]/cell:hidden"
      tabIndex={tabIndex}
      aria-label={`Copy ${name}`}
      onClick={() => copy(cell)}
    >
      <Copy aria-hidden />
    </Button>
  );
}

export function ReplaceButton({ name, tabIndex, onReplace }: ValueCellProps & { readonly onReplace: () => void }): ReactElement {
  return (
    <button
      type="button"
      tabIndex={tabIndex}
      aria-label={`Replace ${name}`}
      onClick={onReplace}
      className="relative z-1 block h-7 w-full -outline-offset-2 text-left"
    >
      <span className="in-[td:focus-within,td:hover]:hidden">{MASK}</span>
      <span className="hidden text-accent in-[td:focus-within,td:hover]:inline">Replace</span>
    </button>
  );
}
