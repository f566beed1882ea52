'use client';

import { type ReactElement, useRef, useState } from 'react';
import { SchemaHint } from '../editor/schema-hint.tsx';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { editId, storedContentOf } from '../../../lib/changes/edit.ts';
import { Secret } from '../../policies/secret.tsx';
import { problemAtLine } from '../review/edit-messages.ts';
import type { CellEditing, CellValue } from './cell.ts';
import { CodeEditor } from '../../ui/editor/code-editor.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../../ui/dialog.tsx';
import { currentEntries } from '../queries/change.ts';
import { checkValue } from '../../../lib/values/check-value.ts';
import type { ValueViolation } from '../../../lib/values/violation.ts';
import { ChangesIn } from '../../policies/changes-in.tsx';

export interface ValueDialogProps {
  readonly cell: CellValue;
  readonly editing: CellEditing;
  readonly onClose: () => void;
}

/** Edits a long or structured value of a table. Closing it keeps a valid edit for the review; only Cancel drops it. */
export function ValueDialog({ cell, editing, onClose }: ValueDialogProps): ReactElement {
  const body = useRef<HTMLDivElement>(null);
  const { data: fullCell, notice } = useSnapshot(async (api): Promise<CellValue> => {
    if (!cell.truncated) return cell;
    const [entry] = await currentEntries(api, [cell]);
    return { ...cell, stored: entry ? storedContentOf(entry) : null, type: entry?.type ?? cell.type, truncated: false };
  });
  const [typedValue, setTypedValue] = useState(cell.replaces ? undefined : editing.pending.get(editId(cell))?.after?.value);
  const [error, setError] = useState<ValueViolation | null>(null);
  const keepEdit = async (): Promise<void> => {
    if (fullCell !== undefined && typedValue !== undefined && !(cell.replaces && typedValue === '')) {
      const violation = await checkValue(fullCell.type, typedValue);
      setError(violation);
      if (violation !== null) return;
      editing.onChange(fullCell, typedValue);
    }
    onClose();
  };
  const editor = ({ type }: CellValue, initial: string): ReactElement => (
    <CodeEditor
      value={typedValue ?? initial}
      type={type}
      readOnly={false}
      label="Value"
      takesFocus
      onChange={setTypedValue}
      onValidate={setError}
      onSave={() => void keepEdit()}
    />
  );
  return (
    <Dialog
      open
      onOpenChange={() => void keepEdit()}
      where={<ChangesIn namespace={cell.namespace} />}
      initialFocus={() => body.current?.querySelector<HTMLElement>('textarea, .cm-content') ?? body.current}
      size="medium"
      title={cell.replaces ? `Replace ${cell.key}` : cell.key}
      keepsInput
    >
      <div ref={body} tabIndex={-1} className="flex h-96 min-h-0 flex-col outline-none">
        {fullCell === undefined ? (
          <DialogBody>{notice}</DialogBody>
        ) : cell.replaces ? (
          editor(fullCell, '')
        ) : (
          <Secret namespace={cell.namespace} entryKey={cell.key} values={[fullCell.stored?.value]} takesFocus>
            {editor(fullCell, fullCell.stored?.value ?? fullCell.start ?? '')}
          </Secret>
        )}
      </div>
      <DialogFooter>
        <SchemaHint
          namespace={cell.namespace}
          entryKey={cell.key}
          content={typedValue === undefined ? null : { value: typedValue, type: cell.type }}
        />
        <output className="mr-auto text-xs text-bad">{error === null ? null : problemAtLine(error.line, error.detail)}</output>
        <Button onClick={onClose}>Cancel</Button>
        <Button variant="primary" onClick={() => void keepEdit()}>
          Keep for review
        </Button>
      </DialogFooter>
    </Dialog>
  );
}
