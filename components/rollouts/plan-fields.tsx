'use client';

import type { ReactElement } from 'react';
import { type ChangePreview, NEW_NAMESPACE_TEXT, gapLines, obstacleLines, serviceLines } from '../../lib/changes/rollout-text.ts';
import { windowWarnings } from '../../lib/contract/rollout-metrics.ts';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import { completePlan, planMs } from '../../lib/contract/rollouts.ts';
import type { RolloutPlan, RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { parseLimit, parseStages } from '../policies/plan-input.ts';
import { Button } from '../ui/button.tsx';
import { countOf } from '../../lib/kernel/count-of.ts';
import { TextField } from '../ui/form-fields.tsx';
import { PlanSummary } from './plan-summary.tsx';

export const UNLISTED_INSTANCES = 'The instances could not be listed. Those that are connected get the change in stages.';

const LABELS = {
  stages: 'Stages',
  bake: 'Bake time per stage',
  timeout: 'Time to accept',
  maxUnavailable: 'Maximum unavailable',
} as const;

type FieldName = keyof typeof LABELS;
/** A plan as it is typed. */
export type PlanInput = Readonly<Record<FieldName, string>>;

export function planInputOf({ plan }: RolloutPreview): PlanInput {
  const maxUnavailable = String(plan.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT);
  return { stages: `${plan.stages.join('%, ')}%`, bake: plan.bake, timeout: plan.timeout, maxUnavailable };
}

const isWithinHours = (text: string, hours: number): boolean => planMs(text.trim()) >= 1000 && planMs(text.trim()) <= hours * 3_600_000;

/** The limits of the API, checked before a review creates its change request. */
function validatePlan({ stages, bake, timeout, maxUnavailable }: PlanInput): Partial<Record<FieldName, string>> {
  const errors: Partial<Record<FieldName, string>> = {};
  try {
    const percents = parseStages(stages);
    if (percents.length > 10 || percents.at(-1) !== 100 || percents.some((one, at) => one <= (percents[at - 1] ?? 0)))
      errors.stages = 'Enter up to 10 rising percentages that end in 100%';
  } catch (error) {
    errors.stages = (error as Error).message;
  }
  if (bake.trim() !== 'manual' && !isWithinHours(bake, 6)) errors.bake = 'Enter a duration from 1s to 6h, or "manual"';
  if (!isWithinHours(timeout, 1)) errors.timeout = 'Enter a duration from 1s to 1h';
  if (!/^(?:[1-9]\d{0,3}|10000|(?:[1-9]\d?|100) *%)$/.test(maxUnavailable.trim()))
    errors.maxUnavailable = 'Enter a number of instances, or a percentage';
  return errors;
}

/** Returns null for invalid input. */
export function planOf(input: PlanInput): (RolloutPlan & { readonly stages: number[]; readonly bake: string }) | null {
  if (Object.keys(validatePlan(input)).length > 0) return null;
  const maxUnavailable = parseLimit(input.maxUnavailable.trim());
  return { stages: parseStages(input.stages), bake: input.bake.trim(), timeout: input.timeout.trim(), maxUnavailable };
}

interface PlanChoiceProps {
  readonly preview: ChangePreview;
  /** null for the plan of the policy. */
  readonly input: PlanInput | null;
  readonly readOnly?: boolean;
  readonly onChange: (input: PlanInput | null) => void;
}

const focusFirst = (fields: HTMLElement | null): void => fields?.querySelector('input')?.focus();

/** What a rollout would do to the connected instances. The fields of its plan are one click away. */
export function PlanChoice({ preview, input, readOnly = false, onChange }: PlanChoiceProps): ReactElement {
  if (preview.isNew === true && input === null) return <p className="text-sm">{NEW_NAMESPACE_TEXT}</p>;
  const plan = input === null ? preview.plan : planOf(input);
  const names = Object.keys(LABELS) as FieldName[];
  return (
    <>
      <RolloutCoverage preview={preview} />
      {input === null ? null : (
        <div ref={focusFirst} className="grid grid-cols-2 gap-3 md:grid-cols-4">
          {names.map((name) => (
            <TextField
              key={name}
              label={LABELS[name]}
              error={validatePlan(input)[name] ?? null}
              required
              value={input[name]}
              readOnly={readOnly}
              onChange={({ target }) => onChange({ ...input, [name]: target.value })}
            />
          ))}
        </div>
      )}
      <div className="flex flex-wrap items-center justify-between gap-2">
        {plan === null ? null : <PlanSummary plan={completePlan(plan, preview.plan)} preview={preview} withRules={preview.required} />}
        {preview.required || readOnly ? null : (
          <Button size="sm" className="ml-auto" onClick={() => onChange(input === null ? planInputOf(preview) : null)}>
            {input === null ? 'Change the plan' : 'Discard this plan'}
          </Button>
        )}
      </div>
      {windowWarnings(preview.skipsBake === true ? [] : preview.plan.metrics).map((warning) => (
        <p key={warning} className="text-xs break-words text-ink-soft">
          Warning: {warning}.
        </p>
      ))}
      {preview.required ? <p className="text-xs text-ink-soft">A policy requires a rollout with this plan.</p> : null}
    </>
  );
}

/** Which instances a rollout would use, and which clients it would not protect. */
function RolloutCoverage({ preview }: { readonly preview: RolloutPreview }): ReactElement {
  return (
    <div className="flex flex-col gap-0.5 text-xs break-words text-ink-soft">
      <p>{countOf(preview.instances, 'instance')} can take part in a rollout.</p>
      <ul aria-label="Services" className="list-inside list-disc empty:hidden">
        {serviceLines(preview).map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      {[...gapLines(preview), ...obstacleLines(preview)].map((line) => (
        <p key={line} className="font-medium text-warn first-letter:uppercase">
          {line}.
        </p>
      ))}
    </div>
  );
}
