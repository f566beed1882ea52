import type { SavedBatch } from '../../../lib/changes/edit.ts';
import { undoEdits } from '../../../lib/changes/edit-batches.ts';
import { pluralize } from '../../ui/format.ts';
import { toast } from '../../ui/toast.ts';
import { openReview } from './proposal.ts';
import { revertMessage } from './edit-messages.ts';

/** Announces a save, and offers to undo it. */
export function toastSaved(batches: readonly SavedBatch[], title?: string, undoable = true): void {
  const saved = batches.filter(({ request }) => request === undefined);
  if (saved.length < batches.length) {
    toast({ title: `${pluralize(batches.length - saved.length, 'change request', 'change requests')} created` });
    if (saved.length > 0) toastSaved(saved, undefined, undoable);
    return;
  }
  const edits = undoEdits(saved);
  const versions = saved.map(({ version }) => version).join(', ');
  const run = (): void =>
    openReview({ edits, title: `Undo ${pluralize(edits.length, 'change', 'changes')}`, message: revertMessage(versions) });
  toast({
    title: title ?? `${pluralize(saved.flatMap((batch) => batch.edits).length, 'change', 'changes')} saved`,
    detail: [...new Set(saved.map(({ namespace }) => namespace))].join(', '),
    action: undoable && edits.length > 0 ? { label: 'Undo', run } : undefined,
  });
}
