'use client';

import { type ReactElement, Suspense, useEffect, useMemo, useState } from 'react';
import { pluralize } from '../../ui/format.ts';
import { usePendingEdits } from './pending-edits.ts';
import { openReview } from '../review/proposal.ts';
import { HostedReview } from '../review/review-host.tsx';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import type { CellEditing, CellValue } from './cell.ts';
import { Button } from '../../ui/button.tsx';
import { Kbd } from '../../ui/kbd.tsx';
import { lazyPart, optionalPart } from '../../ui/lazy-part.ts';
import { usePageKeys } from '../../ui/page-keys.ts';
import { toast } from '../../ui/toast.ts';

const ValueDialog = lazyPart(async () => (await import('./value-dialog.tsx')).ValueDialog);
const SchemaHint = optionalPart(async () => (await import('../editor/schema-hint.tsx')).SchemaHint);

/** In-place editing for a table of these namespaces. `controls` is the bar that leads to the review, and the editor for long values. */
export function useCellEditing(namespaces: readonly string[]): {
  readonly editing: CellEditing;
  readonly hasEdits: boolean;
  readonly controls: ReactElement;
} {
  const { edits, add, drop } = usePendingEdits();
  const [openCell, setOpenCell] = useState<CellValue | null>(null);
  const editing = useMemo(
    (): CellEditing => ({
      pending: edits,
      onOpen: setOpenCell,
      onChange: ({ namespace, key, stored, type, start }, value) =>
        value === undefined || value === start
          ? drop([{ namespace, key }])
          : add([{ namespace, key, before: stored, after: { value, type } }]),
    }),
    [edits, add, drop],
  );
  const tableEdits = [...edits.values()].filter(({ namespace }) => namespaces.includes(namespace));
  return {
    editing,
    hasEdits: tableEdits.length > 0,
    controls: (
      <>
        {tableEdits.length === 0 ? null : <PendingBar edits={tableEdits} />}
        <Suspense>
          {openCell === null ? null : <ValueDialog cell={openCell} editing={editing} onClose={() => setOpenCell(null)} />}
        </Suspense>
      </>
    ),
  };
}

function PendingBar({ edits }: { readonly edits: readonly Edit[] }): ReactElement {
  const { add, drop } = usePendingEdits();
  useEffect(() => HostedReview.preload(), []);
  const review = (): void => openReview({ edits, onSettled: drop });
  const discard = (): void => {
    drop(edits);
    toast({ title: 'Changes discarded', action: { label: 'Undo', run: () => add(edits) } });
  };
  usePageKeys((event) => {
    if (event.key !== 's' || !(event.ctrlKey || event.metaKey) || (event.target as Element).closest('[role=dialog]') !== null) return;
    event.preventDefault();
    review();
  });
  return (
    <section
      aria-label="Unsaved changes"
      className="flex shrink-0 flex-wrap items-center gap-2 border-t border-accent/30 bg-accent-wash px-4 py-2"
    >
      <output className="tnum mr-2 text-sm font-medium">{pluralize(edits.length, 'unsaved change', 'unsaved changes')}</output>
      <Button variant="primary" onClick={review} aria-keyshortcuts="Control+S">
        Review
        <Kbd>Ctrl S</Kbd>
      </Button>
      <Button variant="quiet" onClick={discard}>
        Discard
      </Button>
      <Suspense>
        {edits.map((edit) => (
          <SchemaHint key={editId(edit)} namespace={edit.namespace} entryKey={edit.key} content={edit.after} />
        ))}
      </Suspense>
    </section>
  );
}
