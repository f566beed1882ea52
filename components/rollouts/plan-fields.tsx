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
  stages: 'Stages, in percent',
  bake: 'Bake time per stage, or "manual"',
  timeout: 'Time to accept',
  maxUnavailable: 'Maximum unavailable per service',
} as const;

type Name = keyof typeof LABELS;
/** A plan as it is typed. `maxUnavailable` is absent while the cluster is being upgraded. */
export type PlanInput = Readonly<Record<Exclude<Name, 'maxUnavailable'>, string>> & { readonly maxUnavailable?: string | undefined };

export function planInputOf({ plan, coverage }: RolloutPreview): PlanInput {
  const maxUnavailable = coverage === undefined ? undefined : String(plan.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT);
  return { stages: `${plan.stages.join('%, ')}%`, bake: plan.bake, timeout: plan.timeout, maxUnavailable };
}

/** Faults that can be seen without a request. The API validates the limits. */
function faultsOf({ stages, bake, timeout }: PlanInput): Partial<Record<Name, string>> {
  const faults: Partial<Record<Name, string>> = {};
  try {
    const all = parseStages(stages);
    if (all.at(-1) !== 100 || all.some((one, at) => one <= (all[at - 1] ?? 0))) faults.stages = 'Enter rising percentages that end in 100%';
  } catch (error) {
    faults.stages = (error as Error).message;
  }
  if (bake.trim() !== 'manual' && !(planMs(bake.trim()) < Infinity)) faults.bake = 'Enter a duration such as 2m, or "manual"';
  if (!(planMs(timeout.trim()) < Infinity)) faults.timeout = 'Enter a duration such as 5m';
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
      <div className="grid grid-cols-2 gap-3 md:grid-cols-[repeat(4,auto)]">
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
