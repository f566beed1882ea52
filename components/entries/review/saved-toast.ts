import { type SavedBatch, changesNothing, isProposed } from '../../../lib/changes/edit.ts';
import { pluralize } from '../../ui/format.ts';
import { toast } from '../../ui/toast.ts';
import { openReview } from './proposal.ts';
import { revertOf } from './edit-messages.ts';

const namespacesOf = (batches: readonly SavedBatch[]): string => [...new Set(batches.map(({ namespace }) => namespace))].join(', ');

/** Announces a save, and offers to undo it. */
export function toastSaved(batches: readonly SavedBatch[], title?: string, undoable = true): void {
  const saved = batches.filter(({ request }) => request === undefined);
  if (saved.length < batches.length) {
    const published = batches.filter(({ isEmergency }) => isEmergency === true);
    const untested = batches.filter(({ skippedRollout }) => skippedRollout === true);
    const opened = batches.filter(isProposed).length;
    if (untested.length > 0) toast({ title: 'Published without a rollout', detail: namespacesOf(untested) });
    if (published.length > 0) toast({ title: 'Published in an emergency', detail: namespacesOf(published) });
    if (opened > 0) toast({ title: `${pluralize(opened, 'change request', 'change requests')} created` });
    // Undoing only the direct writes would leave half of a published change.
    if (saved.length > 0) toastSaved(saved, undefined, undoable && published.length + untested.length === 0);
    return;
  }
  const writes = saved.filter(({ edits }) => edits.some((edit) => !changesNothing(edit) || edit.description !== undefined));
  const run = (): void => openReview(revertOf(writes));
  toast({
    title: title ?? `${pluralize(saved.flatMap((batch) => batch.edits).length, 'change', 'changes')} saved`,
    detail: namespacesOf(saved),
    action: undoable && writes.length > 0 ? { label: 'Undo', run } : undefined,
  });
}
