'use client';

import { useMutation } from '@tanstack/react-query';
import { type ComparedRow, promotionEdits, secrecyOfRow } from '../../lib/changes/promotion.ts';
import { type Proposal, openReview } from '../entries/review/proposal.ts';
import { toast } from '../ui/toast.ts';
import { MARKED_OWN, type Sides, promoteLabel, recheck } from './sides.ts';
import type { ComparisonState } from './use-comparison.tsx';

/** Loads the parser only for a promotion with secrets. */
async function secretCheckOf(rows: readonly ComparedRow[]): Promise<Proposal['changesSecrets']> {
  const secrecies = new Map(rows.map((row) => [row.key, secrecyOfRow(row)]));
  if ([...secrecies.values()].every((secrecy) => secrecy === 'none')) return undefined;
  const { changesSecrets } = await import('../../lib/changes/promoted-secrets.ts');
  return (edit) => changesSecrets(edit, secrecies.get(edit.key) ?? 'none');
}

/** Opens the review for some keys with their latest values. null restores all keys. */
export function usePromotion(
  { from, to, names, moment }: Sides,
  at: string | null,
  latestRows: ComparisonState['latestRows'],
  onDone: () => void,
): { readonly promote: (picked: readonly ComparedRow[] | null) => void; readonly isPending: boolean } {
  const { mutate, isPending } = useMutation({
    mutationFn: async (picked: readonly ComparedRow[]) => {
      const { rows, note } = recheck(picked, await latestRows());
      return { rows, note, changesSecrets: await secretCheckOf(rows) };
    },
  });
  const promote = (picked: readonly ComparedRow[] | null): void => {
    if (at !== null) {
      const undo = { namespace: to, to: at, keys: picked?.map(({ key }) => key) };
      return openReview({ undo, edits: [], title: `Restore ${to}`, lead: `As of ${moment}.`, onDone });
    }
    // These callbacks run only for the last click, and not after the user has left the page.
    mutate(picked ?? [], {
      onSuccess: ({ rows, note, changesSecrets }) => {
        if (rows.length === 0)
          return void toast(note === '' ? { title: 'These keys no longer differ' } : { title: 'Nothing was promoted', detail: note });
        const marked = new Set(rows.filter(({ isMarkedOwn }) => isMarkedOwn).map(({ key }) => key));
        const edits = promotionEdits(to, rows).map((edit) => (marked.has(edit.key) ? { ...edit, warning: MARKED_OWN } : edit));
        const [title, lead] = [promoteLabel(rows.length, names.to), `From ${from}. ${note}`.trim()];
        openReview({ edits, title, lead, message: `Promoted from ${from}`, changesSecrets, onDone });
      },
      onError: (error) => toast({ variant: 'bad', title: 'The latest values could not be compared', detail: error.message }),
    });
  };
  return { promote, isPending };
}
