import type { ReactElement } from 'react';
import { planEffect } from '../../lib/changes/rollout-text.ts';
import type { Plan } from '../../lib/contract/rollouts.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { planText } from '../policies/strings.ts';

/** A plan, and what it means for the instances that are connected now. */
export function PlanSummary({ plan, preview }: { readonly plan: Plan; readonly preview: RolloutPreview | undefined }): ReactElement {
  return (
    <p className="text-xs text-ink-soft">
      {preview === undefined ? null : <span className="font-medium text-ink">{planEffect(plan, preview)} </span>}
      {planText(plan)}
    </p>
  );
}
