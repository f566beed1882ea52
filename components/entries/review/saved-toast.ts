import { changeText } from '../../catalogue/change.ts';
import type { SavedBatch } from '../../../lib/changes/edit.ts';
import { undoEdits } from '../../../lib/changes/edit.ts';
import { toast } from '../../ui/toast.ts';
import { openReview } from './proposal.ts';

/** Announces a save, and offers to undo it. */
export function toastSaved(all: readonly SavedBatch[], title?: string, undoable = true): void {
  const saved = all.filter(({ request }) => request === undefined);
  if (saved.length < all.length) {
    toast({ title: changeText.proposed(all.length - saved.length) });
    if (saved.length > 0) toastSaved(saved, undefined, undoable);
    return;
  }
  const edits = undoEdits(saved);
  const versions = saved.map(({ version }) => version).join(', ');
  const run = (): void => openReview({ edits, title: changeText.undoTitle(edits.length), message: changeText.revertMessage(versions) });
  toast({
    title: title ?? changeText.saved(saved.flatMap((batch) => batch.edits).length),
    detail: [...new Set(saved.map(({ namespace }) => namespace))].join(', '),
    action: undoable && edits.length > 0 ? { label: changeText.undo, run } : undefined,
  });
}
