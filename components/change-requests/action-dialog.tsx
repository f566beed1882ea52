'use client';

import { type ReactElement, useRef, useState } from 'react';
import { COMMENT_CHARS_MAX } from '../../lib/contract/change-requests.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import { PlanChoice, type PlanInput, UNLISTED_INSTANCES, planOf } from '../rollouts/plan-fields.tsx';
import { placeOf } from '../../lib/contract/queue.ts';
import { mapConcurrently } from '../../lib/kernel/concurrently.ts';
import { toastEnded } from '../rollouts/ended-toast.ts';
import { FailedValuesNotice, writesOf } from '../rollouts/failed-values.tsx';
import { QueueNotice } from '../rollouts/queue-notice.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { afterSteps } from '../shell/writes/after-steps.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { Notice } from '../ui/notice.tsx';
import { STOP_EFFECT, applyAdvice } from './apply-advice.ts';
import { copyOf } from './change-edits.ts';
import { useKeepsRolledBackValue } from './earlier-iterations.tsx';
import { keepUndo } from './keep-undo.ts';
import { ACTION_LABELS, type RequestAction, type Situation, labelOf } from './next-actions.ts';
import { ConfirmName, StepDialog, type StepDialogProps } from './step-dialog.tsx';
import { useCommentDraft } from './use-comment-draft.ts';
import { type RequestProps, rollbackAndClose } from './use-request-step.ts';
import { TextArea, fieldText, TextField } from '../ui/form-fields.tsx';

const CONCURRENT_READS = 4;
const EMERGENCY_LEAD =
  'Publishes without approvals. The request stays flagged until an approver acknowledges it. Running and waiting requests for the same keys are ended.';
const ROLLBACK_WARNING = `This rolls back the rollout in progress: its instances return to the published values. ${STOP_EFFECT}`;

interface ActionDialogProps extends RequestProps, Pick<Situation, 'preview'> {
  readonly action: RequestAction;
  /** Whether the name of the namespace has to be typed. */
  readonly guarded: boolean;
  readonly onClose: () => void;
}

/** Asks for the input or the confirmation that an action on a change request needs. */
export function ActionDialog(props: ActionDialogProps): ReactElement | undefined {
  const { action, request, iteration } = props;
  const comment = useCommentDraft(request);
  const step = { ...props, title: ACTION_LABELS[action] };
  const lead = isActive(request.rollout?.state) ? ROLLBACK_WARNING : undefined;
  switch (action) {
    case 'rollOut':
    case 'approveAndRollOut':
      return <StartRolloutDialog {...props} />;
    case 'proposeAgain':
      return <ProposeAgainDialog {...props} lead={lead} />;
    case 'rollbackAndClose':
      return (
        <StepDialog {...step} lead={lead} call={rollbackAndClose(props)}>
          <p className="text-sm">{applyAdvice(request, true)}</p>
        </StepDialog>
      );
    case 'publishNow':
      return (
        <StepDialog
          {...step}
          publishes
          lead="Skips the remaining stages. Every client gets the new values, with no automatic rollback."
          call={async (requests) => requests.controlRollout(request, { id: request.rollout?.id ?? '', action: 'publish' })}
        >
          {null}
        </StepDialog>
      );
    case 'advance':
      return (
        <StepDialog
          {...step}
          lead="A policy requires the full bake time, and data of any metrics. Ending the stage without them is recorded in the audit log."
          call={async (requests, form) =>
            requests.controlRollout(request, { id: request.rollout?.id ?? '', action, emergency: fieldText(form, 'reason') })
          }
        >
          <TextField required label="Reason" name="reason" />
        </StepDialog>
      );
    case 'requestChanges':
      return (
        <StepDialog
          {...step}
          lead={lead}
          call={async (requests, form) => {
            const receipt = await requests.review(request, { iteration, verdict: 'request-changes', text: fieldText(form, 'text') });
            comment.clear();
            return receipt;
          }}
        >
          <TextArea
            defaultValue={comment.text}
            name="text"
            aria-label="What should change?"
            placeholder="What should change?"
            rows={4}
            maxLength={COMMENT_CHARS_MAX}
          />
        </StepDialog>
      );
    default:
      return <PublishDialog {...props} />;
  }
}

function StartRolloutDialog({ action, preview, guarded, ...props }: ActionDialogProps): ReactElement {
  const { request, iteration } = props;
  const shouldApprove = action === 'approveAndRollOut';
  const comment = useCommentDraft(request);
  const [input, setInput] = useState<PlanInput | null>(null);
  const call: StepDialogProps['call'] = async (requests, form) => {
    const rollout = input === null || request.requiresRollout === true ? {} : planOf(input);
    if (rollout === null) throw new Error('Nothing has started. Correct the plan first.');
    const confirm = guarded ? fieldText(form, 'name') : undefined;
    // The plan comes first. Otherwise the approval would stand although the plan was refused.
    const receipt = await requests.publish(request, { iteration, whenApproved: true, rollout }, { confirm });
    if (!shouldApprove) return receipt;
    toastEnded(receipt.data);
    const approval = requests.review(request, { iteration, verdict: 'approve', text: comment.text });
    const reviewed = await afterSteps('The plan is saved. Your approval:', approval);
    comment.clear();
    return reviewed;
  };
  const lead = request.approved || preview?.isNew === true ? undefined : 'The rollout starts once the request has all its approvals.';
  return (
    <StepDialog {...props} publishes title={labelOf(action, { request, preview })} lead={lead} call={call}>
      {shouldApprove && comment.text !== '' ? <p className="text-sm break-words">With your comment: “{comment.text}”</p> : null}
      <QueueNotice changes={[{ namespace: request.namespace, edits: request.changes }]} place={placeOf(request)} />
      {preview === undefined ? (
        <p className="text-sm">{UNLISTED_INSTANCES}</p>
      ) : (
        <PlanChoice preview={preview} input={input} onChange={setInput} />
      )}
      {guarded ? <ConfirmName request={request} /> : null}
    </StepDialog>
  );
}

function ProposeAgainDialog(props: ActionDialogProps & Pick<StepDialogProps, 'lead'>): ReactElement {
  const { request, iteration } = props;
  const { namespace, number, title, changes, rollout, reverts, dependsOn, publishMode } = request;
  const origin = `Replaces #${number}${rollout === undefined ? '' : ', whose rollout was rolled back'}.${reverts === null ? '' : ` Reverts #${reverts}.`}`;
  const isClosed = useRef(false);
  const idempotent = useIdempotent();
  const { client } = useConsole().api;
  const call: StepDialogProps['call'] = async (requests) => {
    const operations = await mapConcurrently(changes, CONCURRENT_READS, async (change) => keepUndo(client, request, copyOf(change)));
    // Closing fails if the request was edited meanwhile. It can be reopened if the second step fails.
    if (!isClosed.current && request.state !== 'closed') await requests.close(request, { iteration });
    isClosed.current = true;
    const description = `${origin}\n\n${request.description}`.trim().slice(0, COMMENT_CHARS_MAX);
    const copy = { title, description, dependsOn, publishMode, operations: [...operations] };
    return afterSteps(
      `#${number} is closed. Its copy:`,
      idempotent(copy, async (options) => requests.create(namespace, copy, options)),
    );
  };
  return (
    <StepDialog {...props} title={ACTION_LABELS.proposeAgain} submit="Close and propose a copy" call={call}>
      <p className="text-sm">
        You are the only writer of the copy, so the other writers can approve it. Its description begins with: {origin}
      </p>
    </StepDialog>
  );
}

/** Confirms a risky publication: an emergency, one with an approval, one after a rollback, or deletions in a protected namespace. */
function PublishDialog({ action: how, guarded, ...props }: ActionDialogProps): ReactElement {
  const { request, iteration } = props;
  const wasRolledBack = useKeepsRolledBackValue(request);
  const isEmergency = how === 'publishEmergency';
  const shouldApprove = how === 'approveAndPublish';
  const comment = useCommentDraft(request);
  const call: StepDialogProps['call'] = async (requests, form) => {
    const receipt = await requests.publish(
      request,
      { iteration, whenApproved: how === 'whenApproved' || shouldApprove, emergency: isEmergency ? fieldText(form, 'reason') : undefined },
      { confirm: guarded ? fieldText(form, 'name') : undefined },
    );
    if (!shouldApprove || receipt.data.state !== 'open') return receipt;
    toastEnded(receipt.data);
    const approval = requests.review(request, { iteration, verdict: 'approve', text: comment.text });
    const reviewed = await afterSteps('It is set to publish when approved. Your approval:', approval);
    comment.clear();
    return reviewed;
  };
  return (
    <StepDialog {...props} publishes title={ACTION_LABELS[how]} lead={isEmergency ? EMERGENCY_LEAD : undefined} call={call}>
      {shouldApprove ? <p className="text-sm">It is published all at once, as soon as it has all its approvals.</p> : null}
      {wasRolledBack ? (
        <Notice
          variant="warn"
          title="A value in this request was rolled back. Publishing sends it to every client at once, with no automatic rollback."
        />
      ) : (
        <FailedValuesNotice writes={writesOf(request)} />
      )}
      {isEmergency ? <TextField required label="Reason" name="reason" /> : null}
      {guarded ? <ConfirmName request={request} /> : null}
    </StepDialog>
  );
}
