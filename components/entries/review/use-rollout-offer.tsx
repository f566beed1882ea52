'use client';

import { type ReactElement, useState } from 'react';
import type { RolloutPlan } from '../../../lib/contract/schemas/rollouts.ts';
import { PlanChoice, type PlanInput, planOf } from '../../rollouts/plan-fields.tsx';
import type { RolloutPreviews } from '../../rollouts/rollout-notice.tsx';

export interface RolloutOffer {
  readonly audience: ReactElement | null;
  /** Whether a rollout is offered beside the direct way. */
  readonly isOptional: boolean;
  /** True if a policy requires it, and while the plan is edited: Enter in one of its fields must not save directly. */
  readonly isOnlyWay: boolean;
  readonly isEdited: boolean;
  /** null while the edited plan has a fault. */
  readonly plan: RolloutPlan | null;
}

/** Offers a rollout where instances are connected, or a policy requires it. @param isOneBatch whether the change fits into a rollout */
export function useRolloutOffer(rollouts: RolloutPreviews, isOneBatch: boolean, locked: boolean): RolloutOffer {
  const [input, setInput] = useState<PlanInput | null>(null);
  const [preview] = rollouts.values();
  if (preview === undefined || !isOneBatch || (preview.instances === 0 && !preview.required && input === null))
    return { audience: null, isOptional: false, isOnlyWay: false, isEdited: false, plan: {} };
  const { required } = preview;
  const isEdited = input !== null && !required;
  return {
    audience: (
      <section aria-label="Rollout" className="flex flex-col gap-1.5 rounded-md border bg-ground px-3 py-2">
        <PlanChoice preview={preview} input={isEdited ? input : null} readOnly={locked} onChange={setInput} />
      </section>
    ),
    isOptional: !required && !locked && !isEdited,
    isOnlyWay: required || isEdited,
    isEdited,
    plan: isEdited ? planOf(input) : {},
  };
}
