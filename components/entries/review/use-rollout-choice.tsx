'use client';

import { type ReactElement, type ReactNode, useState } from 'react';
import { isProduction } from '../../../lib/changes/stages.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { RolloutPlan, RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { useNeedsRollout, usePolicyOf } from '../../policies/environment.tsx';
import { PlanChoice, type PlanInput, planOf } from '../../rollouts/plan-fields.tsx';
import type { RolloutPreviews } from '../../rollouts/rollout-notice.tsx';

const AT_ONCE = 'Reaches all instances, with no stages and no automatic rollback.';
const UNKNOWN = 'The instances could not be listed. Those that are connected get the change in stages.';

interface RolloutChoice {
  /** Whether the instances of a production environment are not known yet. */
  readonly isLoading?: boolean;
  /** undefined for all at once; null while the rollout cannot start. */
  readonly plan?: RolloutPlan | null | undefined;
  /** Whether production's instances get the change at once, because it fits into no rollout. */
  readonly skipsRollout?: boolean;
  readonly control?: ReactElement | null;
  /** What the chosen way does. */
  readonly effect?: ReactNode;
}

interface ReviewState {
  readonly namespace: string | undefined;
  /** Whether the change fits into a rollout. */
  readonly fits: boolean;
  /** Whether programs get the same values as before, so that a rollout would prove nothing. */
  readonly isSame: boolean;
  readonly proposed: readonly string[];
  /** Set once the change may be saved: a retry must not turn a rollout into a direct write, or the reverse. */
  readonly sent: Pick<RolloutChoice, 'plan'> | null;
}

/** The choice between a rollout and a direct write, where instances are connected. */
export function useRolloutChoice(rollouts: RolloutPreviews, { namespace = '', fits, isSame, proposed, sent }: ReviewState): RolloutChoice {
  const preview = rollouts.get(namespace);
  const [input, setInput] = useState<PlanInput | null>(null);
  const [chosen, setChosen] = useState<boolean | null>(null);
  // Instances drop out while their nodes are unreachable, which must not turn the rollout into a direct write.
  const [offeredIn, setOfferedIn] = useState<string | null>(null);
  const policyOf = usePolicyOf();
  const changesProduction = (one: string): boolean => !isSame && [one, policyOf(one).label?.value].some((name = '') => isProduction(name));
  const needsRollout = useNeedsRollout()(namespace);
  const isPreselected = needsRollout || changesProduction(namespace);
  if (!fits) return withoutRollout(rollouts, { proposed, sent }, changesProduction);
  if (offeredIn !== namespace) {
    if (preview === null ? isPreselected : isOffered(preview)) setOfferedIn(namespace);
    return { isLoading: isPreselected && preview === undefined && rollouts.has(namespace), ...sent };
  }
  const { required, latest } = preview ?? { required: needsRollout, latest: null };
  const edited = required ? null : input;
  const isProposed = proposed.length > 0;
  const gradualPlan = (): RolloutPlan | null =>
    !required && !isProposed && isActive(latest?.state) ? null : edited === null ? {} : planOf(edited);
  const { plan } = sent ?? { plan: required || (chosen ?? isPreselected) ? gradualPlan() : undefined };
  const isGradual = plan !== undefined;
  const stages = preview ? <PlanChoice preview={preview} input={edited} readOnly={sent !== null} onChange={setInput} /> : UNKNOWN;
  return {
    plan,
    control: required ? null : <Ways isGradual={isGradual} disabled={sent !== null} onChange={setChosen} />,
    effect: <Effect isProposed={isProposed} stages={isGradual ? stages : null} />,
  };
}

const isOffered = (preview?: RolloutPreview | null): boolean => Boolean(preview && (preview.instances > 0 || preview.required));

function withoutRollout(
  rollouts: RolloutPreviews,
  { proposed, sent }: Pick<ReviewState, 'proposed' | 'sent'>,
  changesProduction: (namespace: string) => boolean,
): RolloutChoice {
  const direct = [...rollouts].filter(([name]) => !proposed.includes(name));
  const production = direct.filter(([name]) => changesProduction(name)).map(([, preview]) => preview);
  const skipsRollout = production.some((preview) => preview === null || isOffered(preview));
  const reachesInstances = skipsRollout || direct.some(([, preview]) => isOffered(preview));
  return {
    ...sent,
    isLoading: sent === null && production.includes(undefined),
    skipsRollout,
    effect: reachesInstances && <p className="text-sm text-ink-soft">{AT_ONCE} A rollout takes one batch in one environment.</p>,
  };
}

function Effect({ isProposed, stages }: Readonly<{ isProposed: boolean; stages: ReactNode }>): ReactElement {
  return (
    <section aria-label="Rollout" className="flex flex-col gap-1.5 rounded-md border bg-ground px-3 py-2 text-sm">
      {isProposed ? (
        <p>{stages === null ? 'Once it is approved and published:' : 'The rollout starts once the request is approved.'}</p>
      ) : null}
      {stages ?? AT_ONCE}
    </section>
  );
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
