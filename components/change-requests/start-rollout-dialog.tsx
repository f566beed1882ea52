'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { planEffect } from '../../lib/changes/rollout-text.ts';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import { planMs } from '../../lib/contract/rollouts.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { confirmDeletionLabel } from '../entries/review/strings.ts';
import { ChangesIn } from '../policies/environment.tsx';
import { parseLimit, parseStages } from '../policies/plan-input.ts';
import { RolloutCoverage } from '../rollouts/rollout-coverage.tsx';
import { errorAt } from '../shell/field-errors.ts';
import { fieldText } from '../ui/field.tsx';
import { FormDialog } from '../ui/form-dialog.tsx';
import { useCommentDraft } from './use-comment-draft.ts';
import { messageOf, RequiredField } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';
import { useRequestStep } from './use-request-step.ts';

const LABELS = {
  stages: 'Stages, in percent',
  bake: 'Bake time per stage, or "manual"',
  timeout: 'Time to accept',
  maxUnavailable: 'Maximum unavailable per service',
} as const;

interface StartProps extends RequestProps {
  readonly preview: RolloutPreview;
  /** Whether the name of the namespace has to be typed. */
  readonly guarded: boolean;
  /** Whether the user also approves the request. */
  readonly approves: boolean;
  readonly onClose: () => void;
}

function stagesOf(text: string): number[] | Error {
  try {
    return parseStages(text);
  } catch (error) {
    return error as Error;
  }
}

/** Asks for the plan of a rollout, and starts it. */
export function StartRolloutDialog({ preview, guarded, approves, onClose, ...props }: StartProps): ReactElement {
  const { request, iteration } = props;
  const { plan, required, coverage } = preview;
  const { pending, error, run } = useRequestStep(props);
  const comment = useCommentDraft(request);
  const [typed, setTyped] = useState({
    stages: `${plan.stages.join('%, ')}%`,
    bake: plan.bake,
    timeout: plan.timeout,
    maxUnavailable: String(plan.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT),
  });
  const [stages, bake] = [stagesOf(typed.stages), typed.bake.trim()];
  const names = (['stages', 'bake', 'timeout', 'maxUnavailable'] as const).slice(0, coverage === undefined ? -1 : undefined);
  const faultOf = (name: keyof typeof LABELS): string | null =>
    name === 'stages' && stages instanceof Error ? stages.message : errorAt(error, `/rollout/${name}`);
  const submit = (form: FormData): void => {
    if (stages instanceof Error) return;
    const maxUnavailable = coverage === undefined ? undefined : parseLimit(typed.maxUnavailable.trim());
    const rollout = { stages, bake, timeout: typed.timeout.trim(), maxUnavailable };
    run(async (api) => {
      // The plan comes first. Otherwise the approval would stand although the plan was refused.
      const receipt = await api.publish(
        request,
        { iteration, whenApproved: true, rollout },
        { confirm: guarded ? fieldText(form, 'name') : undefined },
      );
      if (!approves) return receipt;
      const reviewed = await api.review(request, { iteration, verdict: 'approve', text: comment.text });
      comment.clear();
      return reviewed;
    }, onClose);
  };
  const title = approves ? 'Approve and roll out' : 'Roll out gradually';
  const isValid = !(stages instanceof Error) && stages.at(-1) === 100 && (bake === 'manual' || planMs(bake) < Infinity);
  return (
    <FormDialog
      size="medium"
      where={<ChangesIn namespace={request.namespace} />}
      title={title}
      description={request.approved ? undefined : 'The rollout starts once the request has all its approvals.'}
      layout="flex flex-col gap-3"
      submit={title}
      pending={pending}
      error={error === null || names.some((name) => errorAt(error, `/rollout/${name}`) !== null) ? null : messageOf(error)}
      onSubmit={submit}
      onClose={onClose}
    >
      <RolloutCoverage preview={preview} />
      <div className="grid gap-3 sm:grid-cols-2">
        {names.map((name) => (
          <RequiredField
            key={name}
            label={LABELS[name]}
            error={faultOf(name)}
            value={typed[name]}
            readOnly={required}
            onChange={({ target }) => setTyped({ ...typed, [name]: target.value })}
          />
        ))}
      </div>
      <output className="min-h-5 text-sm font-medium">{isValid ? planEffect({ stages, bake }, preview) : null}</output>
      {guarded ? (
        <RequiredField label={confirmDeletionLabel(request.namespace)} name="name" pattern={request.namespace.replaceAll('.', '\\.')} />
      ) : null}
    </FormDialog>
  );
}
