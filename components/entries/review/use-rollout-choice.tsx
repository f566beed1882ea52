'use client';

import { type ReactElement, type ReactNode, use, useState } from 'react';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { RolloutPlan, RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { useReach } from '../../rollouts/use-reach.ts';
import { PlanChoice, type PlanInput, UNLISTED_INSTANCES, planOf } from '../../rollouts/plan-fields.tsx';
import type { RolloutPreviews } from '../../rollouts/rollout-notice.tsx';
import { UndoContext } from './undo-context.ts';

const AT_ONCE = 'Reaches all instances that use it, with no stages and no automatic rollback.';

interface RolloutChoice {
  /** Whether the instances of a production environment are not known yet. */
  readonly isLoading?: boolean;
  /** undefined for all at once; null while the plan is invalid, or a cluster without a queue is busy. */
  readonly plan?: RolloutPlan | null | undefined;
  /** Whether production's instances get the change at once, because it fits into no rollout. */
  readonly skipsRollout?: boolean;
  /** The namespaces to which `plan` applies. */
  readonly gradualIn?: readonly string[];
  readonly control?: ReactElement | null;
  /** What the chosen way does. */
  readonly effect?: ReactNode;
}

interface ReviewState {
  readonly namespaces: readonly string[];
  /** Whether the change of each namespace fits into a rollout of its own. */
  readonly fits: boolean;
  /** Whether programs get the same values as before, so that a rollout would prove nothing. */
  readonly isSame: boolean;
  readonly proposed: readonly string[];
  /** The namespaces whose policies require a rollout of these edits. */
  readonly requiredIn: readonly string[];
  /** Set once the change may be saved: a retry must not turn a rollout into a direct write, or the reverse. */
  readonly sent: Pick<RolloutChoice, 'plan'> | null;
}

/** The choice between a rollout and a direct write, where instances are connected. */
export function useRolloutChoice(rollouts: RolloutPreviews, state: ReviewState): RolloutChoice {
  const { namespaces, fits, isSame, proposed, requiredIn, sent } = state;
  const [input, setInput] = useState<PlanInput | null>(null);
  const [chosen, setChosen] = useState<boolean | null>(null);
  // Instances drop out while their nodes are unreachable, which must not turn the rollout into a direct write.
  const [offeredIn, setOfferedIn] = useState<readonly string[]>([]);
  const isUrgent = useIsUrgentUndo(rollouts);
  const { reachOf, reachesProduction } = useReach(namespaces);
  const changesProduction = (one: string): boolean => !isSame && reachesProduction(one);
  const isPreselected = (one: string): boolean => requiredIn.includes(one) || changesProduction(one);
  // Rollouts that run side by side must not share instances.
  const reached = namespaces.flatMap(reachOf);
  const canRollOut = fits && new Set(reached).size === reached.length;
  if (!canRollOut && sent?.plan === undefined) return withoutChoice(rollouts, state, changesProduction);

  const gradualIn = namespaces.filter((one) => offeredIn.includes(one));
  const others = namespaces.filter((one) => !offeredIn.includes(one));
  const undecided = sent === null ? others.filter((one) => rollouts.has(one)) : [];
  const found = undecided.filter((one) => (rollouts.get(one) === null ? isPreselected(one) : isOffered(rollouts.get(one))));
  if (found.length > 0) setOfferedIn([...offeredIn, ...found]);
  const isLoading = undecided.some((one) => isPreselected(one) && rollouts.get(one) === undefined);
  if (gradualIn.length === 0) return { isLoading };

  const isRequired = (one: string): boolean => rollouts.get(one)?.required ?? requiredIn.includes(one);
  const required = gradualIn.some(isRequired);
  // Several rollouts each follow the plan of their own policy.
  const isFixed = required || gradualIn.length > 1;
  const edited = isFixed ? null : input;
  const gradualPlan = (): RolloutPlan | null => (edited === null ? {} : planOf(edited));
  const prefersGradual = (): boolean => chosen ?? (!isUrgent && gradualIn.some(isPreselected));
  const { plan } = sent ?? { plan: required || prefersGradual() ? gradualPlan() : undefined };
  const isGradual = plan !== undefined;
  const effects = gradualIn.map((one) => {
    const preview = rollouts.get(one);
    const stages = preview ? (
      <PlanChoice preview={preview} input={edited} readOnly={isFixed || sent !== null} onChange={setInput} />
    ) : (
      UNLISTED_INSTANCES
    );
    return (
      <Effect
        key={one}
        name={namespaces.length > 1 ? one : null}
        isProposed={proposed.includes(one) && preview?.isNew !== true}
        stages={isGradual ? stages : null}
      />
    );
  });
  return {
    plan,
    gradualIn,
    isLoading,
    control: (
      <>
        {required ? null : <Ways isGradual={isGradual} disabled={sent !== null} onChange={setChosen} />}
        {isGradual && others.length > 0 ? (
          <p className="mb-2 text-xs break-words text-ink-soft">All at once: {joinTruncated(others, 6)}.</p>
        ) : null}
      </>
    ),
    effect: effects,
  };
}

function isFailing(preview: RolloutPreview | null | undefined): boolean {
  const { down = [] } = preview?.coverage ?? {};
  return down.some(({ state, failure }) => state === 'failing' || failure !== undefined);
}

/** An undo is urgent once instances have been seen to fail. It stays so, because they drop out of the list while they restart. */
function useIsUrgentUndo(rollouts: RolloutPreviews): boolean {
  const ended = use(UndoContext);
  const [isUrgent, setUrgent] = useState(false);
  if (!isUrgent && ended !== null && [...rollouts.values()].some(isFailing)) setUrgent(true);
  return isUrgent;
}

const isOffered = (preview?: RolloutPreview | null): boolean =>
  Boolean(preview && (preview.instances > 0 || preview.required || isActive(preview.latest?.state)));

/** Only the rollouts that policies require take place. */
function withoutChoice(
  rollouts: RolloutPreviews,
  { proposed, requiredIn, sent }: ReviewState,
  changesProduction: (namespace: string) => boolean,
): RolloutChoice {
  const direct = [...rollouts].filter(([name]) => !proposed.includes(name) && !requiredIn.includes(name));
  const production = direct.filter(([name]) => changesProduction(name)).map(([, preview]) => preview);
  const skipsRollout = production.some((preview) => preview === null || isOffered(preview));
  const isNew = (name: string): boolean => rollouts.get(name)?.isNew === true;
  const [untested, gradual] = [requiredIn.filter(isNew), requiredIn.filter((name) => !isNew(name))];
  const reachesInstances = skipsRollout || direct.some(([, preview]) => isOffered(preview));
  return {
    isLoading: sent === null && production.includes(undefined),
    skipsRollout,
    effect: (
      <>
        {untested.length === 0 ? null : (
          <p className="text-sm break-words text-ink-soft">
            Published without a rollout, because no instance has worked there yet: {joinTruncated(untested, 6)}.
          </p>
        )}
        {gradual.length === 0 ? null : (
          <p className="text-sm break-words text-ink-soft">
            A policy requires a rollout in {joinTruncated(gradual, 6)}. Each batch gets its own.
          </p>
        )}
        {reachesInstances ? (
          <p className="text-sm text-ink-soft">{AT_ONCE} For a rollout, save one environment at a time, in one batch.</p>
        ) : null}
      </>
    ),
  };
}

function Effect({ name, isProposed, stages }: Readonly<{ name: string | null; isProposed: boolean; stages: ReactNode }>): ReactElement {
  return (
    <section
      aria-label={name === null ? 'Rollout' : `Rollout in ${name}`}
      className="flex flex-col gap-1.5 rounded-md border bg-ground px-3 py-2 text-sm"
    >
      {name === null ? null : <p className="font-mono text-xs break-all">{name}</p>}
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
