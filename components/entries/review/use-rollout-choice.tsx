'use client';

import { type ReactElement, useState } from 'react';
import { isProduction } from '../../../lib/changes/stages.ts';
import type { RolloutPlan } from '../../../lib/contract/schemas/rollouts.ts';
import { useEnvironment, useNeedsRollout } from '../../policies/environment.tsx';
import { PlanChoice, type PlanInput, planOf } from '../../rollouts/plan-fields.tsx';
import type { RolloutPreviews } from '../../rollouts/rollout-notice.tsx';

const AT_ONCE = 'Reaches all instances, with no stages and no automatic rollback.';

interface RolloutChoice {
  /** Whether a rollout may yet be preselected. */
  readonly isLoading?: boolean;
  /** undefined for all at once; null while the edited plan is invalid. */
  readonly plan?: RolloutPlan | null | undefined;
  readonly control?: ReactElement | null;
  /** What the chosen way does. */
  readonly effect?: ReactElement;
}

interface ReviewState {
  /** Whether the change fits into a rollout. */
  readonly fits: boolean;
  /** Whether programs get the same values as before, so that a rollout would prove nothing. */
  readonly isSame: boolean;
  readonly isProposed: boolean;
  /** Set once the change may be saved: a retry must not turn a rollout into a direct write, or the reverse. */
  readonly sent: Pick<RolloutChoice, 'plan'> | null;
}

/** The choice between a rollout and a direct write, where instances are connected. */
export function useRolloutChoice(rollouts: RolloutPreviews, { fits, isSame, isProposed, sent }: ReviewState): RolloutChoice {
  const [[namespace, preview] = ['', undefined]] = rollouts;
  const [input, setInput] = useState<PlanInput | null>(null);
  const [chosen, setChosen] = useState<boolean | null>(null);
  // Instances drop out while their nodes are unreachable, which must not turn the rollout into a direct write.
  const [offeredIn, setOfferedIn] = useState<string | null>(null);
  const { label } = useEnvironment(namespace);
  const isPreselected = useNeedsRollout()(namespace) || (!isSame && [namespace, label?.value].some((name = '') => isProduction(name)));
  if (!fits && !isProposed && [...rollouts.values()].some((one) => (one?.instances ?? 0) > 0))
    return { effect: <p className="text-sm text-ink-soft">{AT_ONCE} A rollout takes one batch in one environment.</p> };
  if (!fits || preview === undefined) return { isLoading: fits && isPreselected && rollouts.size > 0, ...sent };
  if (offeredIn !== namespace) {
    if (preview.instances > 0 || preview.required) setOfferedIn(namespace);
    return { ...sent };
  }
  const edited = preview.required ? null : input;
  const { plan } = sent ?? { plan: preview.required || (chosen ?? isPreselected) ? (edited === null ? {} : planOf(edited)) : undefined };
  const isGradual = plan !== undefined;
  return {
    plan,
    control: preview.required ? null : <Ways isGradual={isGradual} disabled={sent !== null} onChange={setChosen} />,
    effect: (
      <section aria-label="Rollout" className="flex flex-col gap-1.5 rounded-md border bg-ground px-3 py-2 text-sm">
        {isProposed ? <p>{isGradual ? 'The rollout starts once the request is approved.' : 'Once it is approved and published:'}</p> : null}
        {isGradual ? <PlanChoice preview={preview} input={edited} readOnly={sent !== null} onChange={setInput} /> : AT_ONCE}
      </section>
    ),
  };
}

function Ways(props: Readonly<{ isGradual: boolean; disabled: boolean; onChange: (isGradual: boolean) => void }>): ReactElement {
  return (
    <fieldset aria-label="How instances get the change" disabled={props.disabled} className="mb-2 flex gap-2 text-sm accent-accent">
      {[true, false].map((way) => (
        <label key={String(way)} className="flex items-center gap-2 rounded-md border px-3 py-1 font-medium has-checked:border-accent">
          <input type="radio" name="gradually" checked={way === props.isGradual} onChange={() => props.onChange(way)} />
          {way ? 'Gradually' : 'All at once'}
        </label>
      ))}
    </fieldset>
  );
}
