'use client';

import type { ReactElement } from 'react';
import { planEffect } from '../../lib/changes/rollout-text.ts';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import { planMs } from '../../lib/contract/rollouts.ts';
import type { RolloutPlan, RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { parseLimit, parseStages } from '../policies/plan-input.ts';
import { errorAt } from '../shell/field-errors.ts';
import { Field, TextInput } from '../ui/field.tsx';

const LABELS = {
  stages: 'Stages',
  bake: 'Bake time per stage',
  timeout: 'Time to accept',
  maxUnavailable: 'Maximum unavailable',
} as const;

type Name = keyof typeof LABELS;
/** A plan as it is typed. `maxUnavailable` is absent while the cluster is being upgraded. */
export type PlanInput = Readonly<Record<Exclude<Name, 'maxUnavailable'>, string>> & { readonly maxUnavailable?: string | undefined };

export function planInputOf({ plan, coverage }: RolloutPreview): PlanInput {
  const maxUnavailable = coverage === undefined ? undefined : String(plan.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT);
  return { stages: `${plan.stages.join('%, ')}%`, bake: plan.bake, timeout: plan.timeout, maxUnavailable };
}

const isWithinHours = (text: string, hours: number): boolean => planMs(text.trim()) >= 1000 && planMs(text.trim()) <= hours * 3_600_000;

/** The limits of the API, checked before a review creates its change request. */
function faultsOf({ stages, bake, timeout, maxUnavailable = '1' }: PlanInput): Partial<Record<Name, string>> {
  const faults: Partial<Record<Name, string>> = {};
  try {
    const all = parseStages(stages);
    if (all.length > 10 || all.at(-1) !== 100 || all.some((one, at) => one <= (all[at - 1] ?? 0)))
      faults.stages = 'Enter up to 10 rising percentages that end in 100%';
  } catch (error) {
    faults.stages = (error as Error).message;
  }
  if (bake.trim() !== 'manual' && !isWithinHours(bake, 6)) faults.bake = 'Enter a duration from 1s to 6h, or "manual"';
  if (!isWithinHours(timeout, 1)) faults.timeout = 'Enter a duration from 1s to 1h';
  if (!/^(?:[1-9]\d{0,3}|10000|(?:[1-9]\d?|100) *%)$/.test(maxUnavailable.trim()))
    faults.maxUnavailable = 'Enter a number of instances, or a percentage';
  return faults;
}

/** Returns null for input with a fault. */
export function planOf(input: PlanInput): (RolloutPlan & { readonly stages: number[]; readonly bake: string }) | null {
  if (Object.keys(faultsOf(input)).length > 0) return null;
  const maxUnavailable = input.maxUnavailable === undefined ? undefined : parseLimit(input.maxUnavailable.trim());
  return { stages: parseStages(input.stages), bake: input.bake.trim(), timeout: input.timeout.trim(), maxUnavailable };
}

/** Whether an error of the API is about one of the fields. */
export function isPlanError(error: Error): boolean {
  return Object.keys(LABELS).some((name) => errorAt(error, `/rollout/${name}`) !== null);
}

export interface PlanFieldsProps {
  readonly preview: RolloutPreview;
  readonly input: PlanInput;
  readonly error?: Error | null;
  readonly readOnly: boolean;
  readonly onChange: (input: PlanInput) => void;
}

/** The fields of a rollout plan, and its effect on the connected instances. */
export function PlanFields({ preview, input, error = null, readOnly, onChange }: PlanFieldsProps): ReactElement {
  const [faults, plan] = [faultsOf(input), planOf(input)];
  const names = (Object.keys(LABELS) as Name[]).filter((name) => input[name] !== undefined);
  return (
    <>
      <div className="grid grid-cols-2 gap-3 md:grid-cols-4">
        {names.map((name) => (
          <Field key={name} label={LABELS[name]} error={faults[name] ?? errorAt(error, `/rollout/${name}`)}>
            {(control) => (
              <TextInput
                {...control}
                required
                value={input[name]}
                readOnly={readOnly}
                onChange={({ target }) => onChange({ ...input, [name]: target.value })}
              />
            )}
          </Field>
        ))}
      </div>
      <output className="min-h-5 text-sm font-medium">{plan === null ? null : planEffect(plan, preview)}</output>
    </>
  );
}
