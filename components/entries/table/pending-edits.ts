'use client';

import { useMemo } from 'react';
import { type Edit, changesNothing, editId } from '../../../lib/changes/edit.ts';
import { useStoredDraft } from '../../shell/use-stored-draft.ts';

const byId = (edits: readonly Edit[] | null): Map<string, Edit> => new Map(edits?.map((edit) => [editId(edit), edit]));

function updateEdits(
  stored: readonly Edit[] | null,
  added: readonly Edit[],
  dropped: readonly Pick<Edit, 'namespace' | 'key'>[],
): Edit[] | null {
  const edits = byId(stored);
  for (const edit of dropped) edits.delete(editId(edit));
  for (const edit of added) {
    // Editing a cell again keeps its first base, so that a change in between is still detected.
    const next = { ...(edits.get(editId(edit)) ?? edit), after: edit.after };
    if (changesNothing(next)) edits.delete(editId(edit));
    else edits.set(editId(edit), next);
  }
  return edits.size === 0 ? null : [...edits.values()];
}

export interface PendingEdits {
  readonly edits: ReadonlyMap<string, Edit>;
  readonly add: (edits: readonly Edit[]) => void;
  readonly drop: (edits: readonly Pick<Edit, 'namespace' | 'key'>[]) => void;
}

/** Unsaved edits of table cells. They belong to one user and tab, and survive navigation and reloads. */
export function usePendingEdits(): PendingEdits {
  const [stored, change] = useStoredDraft<readonly Edit[]>('edits');
  return useMemo(
    () => ({
      edits: byId(stored),
      add: (added) => change((all) => updateEdits(all, added, [])),
      drop: (dropped) => change((all) => updateEdits(all, [], dropped)),
    }),
    [stored, change],
  );
}
