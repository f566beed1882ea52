'use client';

import { type ReactElement, useState } from 'react';
import { changesNothing } from '../../../lib/changes/edit.ts';
import { undoFactsOf } from '../../../lib/changes/rollout-text.ts';
import type { RolloutPlan } from '../../../lib/contract/schemas/rollouts.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { rivalsOf } from '../../rollouts/rivals.ts';
import { useKeyPreviews } from '../../rollouts/use-key-previews.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import type { Delivery, ReviewedChange } from './delivery.ts';
import { OtherRollouts } from './other-requests.tsx';
import { useRolloutChoice } from './use-rollout-choice.tsx';
import type { SaveOrder } from './use-save-order.ts';

const NAMED_MAX = 5;

/** Delivers a change as its policies require: as a write, a rollout, or a request for approval. */
export function useUsualDelivery(change: ReviewedChange, order: SaveOrder, batches: number): Delivery {
  const { edits, resolution, locked } = change;
  const { groups, namespaces: proposed, requiredIn, waiting } = order;
  const [draft, setDraft] = useState(false);
  const [sentPlan, setSentPlan] = useState<RolloutPlan>();
  const mayDraft = waiting.size === 0;
  const isDraft = draft && mayDraft && proposed.length > 0;
  const namespaces = [...new Set(edits.map(({ namespace }) => namespace))];
  const fits = batches === namespaces.length && resolution.order.after.size === 0 && change.deletes === undefined && !isDraft;
  const rollouts = useKeyPreviews(
    change.rollouts,
    groups.map((group) => ({ ...group, ...undoFactsOf(group.edits) })),
  );
  const { plan, gradualIn, isLoading, skipsRollout, control, effect } = useRolloutChoice(rollouts, {
    namespaces,
    fits,
    isSame: edits.length > 0 && resolution.edits.every(changesNothing),
    proposed,
    requiredIn,
    sent: locked ? { plan: sentPlan } : null,
  });
  const rolledOut = rolledOutIn(requiredIn, plan, gradualIn);
  const open = useOpenRequests();
  const gradual = isDraft ? [] : groups.filter(({ namespace }) => rolledOut.includes(namespace));
  return {
    named: rivalsOf(open, gradual),
    choices: plan === null ? null : { proposed, draft: isDraft, rollout: plan, gradualIn },
    isLoading: isLoading === true,
    isRoutine: rolledOut.length === 0 && skipsRollout !== true,
    label: (direct) =>
      submitLabel(
        rolledOut.every((one) => rollouts.get(one)?.isNew === true) ? direct : 'Roll out gradually',
        proposed.length,
        groups.length,
      ),
    onSent: () => setSentPlan(plan ?? undefined),
    control,
    effect: (
      <>
        <ProposalNote {...order} draft={mayDraft ? draft : null} onDraft={locked ? () => undefined : setDraft} />
        {effect}
      </>
    ),
    notices: <OtherRollouts previews={rollouts} order={order} rolledOut={rolledOut} startsNone={locked || isDraft} />,
  };
}

interface ProposalNoteProps extends Pick<SaveOrder, 'namespaces' | 'waiting'> {
  /**
   * null if the request cannot be a draft. A draft stores no rollout plan, and opening it starts a new iteration, which is not the one that
   * dependent requests wait for.
   */
  readonly draft: boolean | null;
  readonly onDraft: (draft: boolean) => void;
}

function ProposalNote({ namespaces, waiting, draft, onDraft }: ProposalNoteProps): ReactElement | null {
  if (namespaces.length === 0) return null;
  const [first, later] = [new Set([...waiting.values()].flat()), waiting.keys()].map((some) => joinTruncated([...some], NAMED_MAX));
  return (
    <div className="flex flex-col gap-1 text-sm break-words text-ink-soft">
      {waiting.size > 0
        ? `This becomes ${namespaces.length} change requests, titled with your message. The changes to ${later} wait for those to ${first}.`
        : `Changes to ${namespaces.join(', ')} need approval. Your message is the title of the request.`}
      {draft === null ? null : (
        <CheckField checked={draft} onChange={onDraft}>
          Keep it as a draft that only I can see
        </CheckField>
      )}
    </div>
  );
}

function rolledOutIn(
  requiredIn: readonly string[],
  plan: RolloutPlan | null | undefined,
  gradualIn: readonly string[] = [],
): readonly string[] {
  return plan === undefined ? requiredIn : [...requiredIn, ...gradualIn];
}

function submitLabel(direct: string, proposed: number, namespaces: number): string {
  return proposed === 0 ? direct : proposed === namespaces ? 'Propose' : 'Save and propose';
}
