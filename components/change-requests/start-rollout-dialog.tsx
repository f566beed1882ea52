'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { confirmDeletionLabel } from '../entries/review/strings.ts';
import { ChangesIn } from '../policies/environment.tsx';
import { isPlanError, PlanFields, planInputOf, planOf } from '../rollouts/plan-fields.tsx';
import { RolloutCoverage } from '../rollouts/rollout-coverage.tsx';
import { afterSteps } from '../shell/writes/after-steps.ts';
import { OutageNotice } from '../shell/writes/outage-notice.tsx';
import { fieldText } from '../ui/field.tsx';
import { FormDialog } from '../ui/form-dialog.tsx';
import { useCommentDraft } from './use-comment-draft.ts';
import { EditedMeanwhile, messageOf, RequiredField } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';
import { useRequestStep } from './use-request-step.ts';

interface StartProps extends RequestProps {
  readonly preview: RolloutPreview;
  /** Whether the name of the namespace has to be typed. */
  readonly guarded: boolean;
  /** Whether the user also approves the request. */
  readonly approves: boolean;
  readonly onClose: () => void;
}

/** Asks for the plan of a rollout, and starts it. */
export function StartRolloutDialog({ preview, guarded, approves, onClose, ...props }: StartProps): ReactElement {
  const { request, iteration } = props;
  const { pending, error, run } = useRequestStep(props);
  const comment = useCommentDraft(request);
  const [input, setInput] = useState(planInputOf(preview));
  const submit = (form: FormData): void => {
    const rollout = planOf(input);
    if (rollout === null) return;
    run(async (api) => {
      // The plan comes first. Otherwise the approval would stand although the plan was refused.
      const receipt = await api.publish(
        request,
        { iteration, whenApproved: true, rollout },
        { confirm: guarded ? fieldText(form, 'name') : undefined },
      );
      if (!approves) return receipt;
      const reviewed = await afterSteps(
        'The plan is saved. Your approval:',
        api.review(request, { iteration, verdict: 'approve', text: comment.text }),
      );
      comment.clear();
      return reviewed;
    }, onClose);
  };
  const title = approves ? 'Approve and roll out' : 'Roll out gradually';
  return (
    <FormDialog
      size="medium"
      where={<ChangesIn namespace={request.namespace} />}
      title={title}
      description={request.approved ? undefined : 'The rollout starts once the request has all its approvals.'}
      layout="flex flex-col gap-3"
      submit={title}
      pending={pending}
      error={error === null || isPlanError(error) ? null : messageOf(error)}
      notices={<OutageNotice namespaces={[request.namespace]} />}
      onSubmit={submit}
      onClose={onClose}
    >
      <EditedMeanwhile {...props} withChanges />
      {approves && comment.text !== '' ? <p className="text-sm break-words">With your comment: “{comment.text}”</p> : null}
      <RolloutCoverage preview={preview} />
      <PlanFields preview={preview} input={input} error={error} readOnly={preview.required} onChange={setInput} />
      {guarded ? (
        <RequiredField label={confirmDeletionLabel(request.namespace)} name="name" pattern={request.namespace.replaceAll('.', '\\.')} />
      ) : null}
    </FormDialog>
  );
}
