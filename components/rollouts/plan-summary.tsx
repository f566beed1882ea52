import type { ReactElement } from 'react';
import { type ChangePreview, planEffect, planReach, planTime } from '../../lib/changes/rollout-text.ts';
import type { Plan } from '../../lib/contract/rollouts.ts';
import { planRulesText, planText } from '../policies/plan-input.ts';
import { PlanSteps } from './stepper.tsx';

interface PlanSummaryProps {
  readonly plan: Plan;
  readonly preview: ChangePreview | undefined;
  /** Whether to name the bake time and the limits too. */
  readonly withRules: boolean;
}

/** A plan in instances and minutes. It shows percentages only if there are no instances to count. */
export function PlanSummary({ plan, preview, withRules }: PlanSummaryProps): ReactElement {
  const isCounted = preview !== undefined && preview.instances > 0;
  return (
    <div className="relative my-1 flex min-w-0 grow basis-64 flex-col gap-1.5 text-xs text-ink-soft">
      {isCounted ? <PlanSteps plan={plan} preview={preview} /> : null}
      <p>
        {preview === undefined ? null : (
          <output className={isCounted ? undefined : 'font-medium'}>
            {isCounted ? <span className="sr-only">{planReach(plan, preview)} </span> : null}
            {(isCounted ? planTime : planEffect)(plan, preview)}
          </output>
        )}{' '}
        {withRules ? (isCounted ? planRulesText : planText)(plan, preview?.skipsBake) : null}
      </p>
    </div>
  );
}
