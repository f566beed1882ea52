'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useRef, useState } from 'react';
import { COMMENT_CHARS_MAX } from '../../lib/contract/change-requests.ts';
import { completePlan, isActive } from '../../lib/contract/rollouts.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { confirmDeletionLabel } from '../entries/review/strings.ts';
import { type Resolution, useGuardsDeletions } from '../inheritance/use-resolution.ts';
import { PlanSummary } from '../rollouts/plan-summary.tsx';
import { useRolloutPreviews } from '../rollouts/use-rollout-previews.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { revertQuery } from '../shell/queries/requests.ts';
import { afterSteps } from '../shell/writes/after-steps.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import type { ButtonProps } from '../ui/button.tsx';
import { Button, buttonStyle } from '../ui/button.tsx';
import { fieldText, TextArea } from '../ui/field.tsx';
import { Link } from '../ui/link.tsx';
import type { NoticeProps } from '../ui/notice.tsx';
import { Notice } from '../ui/notice.tsx';
import { operationFor } from './change-edits.ts';
import { ACTION_LABELS, type RequestAction, actionsOf, isBlocked, lacksApprovers } from './next-actions.ts';
import { isRolledBack } from './request-badge.tsx';
import { StartRolloutDialog } from './start-rollout-dialog.tsx';
import type { StepDialogProps } from './step-dialog.tsx';
import { RequiredField, StepDialog, StepError } from './step-dialog.tsx';
import type { RequestProps, StepCall } from './use-request-step.ts';
import { useCommentDraft } from './use-comment-draft.ts';
import { useRequestStep } from './use-request-step.ts';

const PUBLICATIONS = ['publish', 'publishAnyway', 'whenApproved', 'publishEmergency'] as const;
type Publication = (typeof PUBLICATIONS)[number];

const LOOKS: Partial<Record<RequestAction, ButtonProps['look']>> = { publishAnyway: 'danger', publishEmergency: 'danger', close: 'quiet' };

/** Returns the step of an action; null if a dialog comes first. */
function stepOf(action: RequestAction, { request, iteration }: RequestProps, guarded: boolean, comment: string): StepCall | null {
  switch (action) {
    case 'close':
    case 'reopen':
    case 'revert':
    case 'acknowledge':
    case 'cancelAutoPublish':
      return async (api) => api[action](request, { iteration });
    case 'ready':
      return async (api) => api.edit(request, { iteration, draft: false });
    case 'approve':
      return async (api) => api.review(request, { iteration, verdict: 'approve', text: comment });
    case 'publish':
    case 'whenApproved':
      // An edit since the rollback may have left the failing value as it was.
      return guarded || request.rollout?.state === 'rolled-back'
        ? null
        : async (api) => api.publish(request, { iteration, whenApproved: action === 'whenApproved' });
    default:
      return null;
  }
}

/** One sentence on what a change request still needs, the next action, and the other steps that change its state. */
export function RequestActions({ resolution, ...props }: RequestProps & { readonly resolution: Resolution }): ReactElement {
  const { request, iteration } = props;
  const { namespace, state, whenApproved, plan, publishedVersion } = request;
  const { reader, session } = useConsole();
  const { pending, error, run } = useRequestStep(props);
  const [asking, setAsking] = useState<RequestAction | null>(null);
  const comment = useCommentDraft(request);
  const deletions = request.changes.filter(({ op }) => op === 'delete');
  const guarded = useGuardsDeletions(resolution)(namespace, deletions) && deletions.length > 0;
  const preview = useRolloutPreviews([namespace]).get(namespace);
  const revert = useQuery({ ...revertQuery(reader, request), enabled: state === 'published' }).data ?? null;
  const { actions, next } = actionsOf({ request, preview, userId: session.actor.id, isReverted: revert !== null });
  const choose = (action: RequestAction): void => {
    const step = stepOf(action, props, guarded, comment.text);
    if (step === null) setAsking(action);
    else run(step, action === 'approve' ? comment.clear : undefined);
  };
  const dialog = { ...props, guarded, onClose: () => setAsking(null) };
  const publication = PUBLICATIONS.find((one) => one === asking);
  return (
    <>
      <Notice look={lookOf(request)} title={<output>{request.status}</output>}>
        {state === 'open' && whenApproved !== null ? (
          <p>
            {plan === undefined
              ? `It will be published ${request.approved ? 'automatically' : 'once approved'}`
              : 'Rolls out after approval'}{' '}
            (set by {whenApproved.name}).
          </p>
        ) : null}
        {plan === undefined ? null : <PlanSummary plan={completePlan(plan)} preview={preview} />}
        <ApprovalHint request={request} />
        {actions.includes('approve') && comment.text !== '' ? (
          <p className="truncate">Approving also sends your comment: “{comment.text}”</p>
        ) : null}
        {isRolledBack(request) && request.allowed.includes('edit') ? (
          <p>Correct the value in the menu of its change, or roll it out again.</p>
        ) : null}
        <div className="mt-2 flex flex-wrap gap-2 empty:hidden">
          {actions.map((action) => (
            <Button key={action} look={action === next ? 'primary' : LOOKS[action]} aria-disabled={pending} onClick={() => choose(action)}>
              {ACTION_LABELS[action === 'approve' && plan !== undefined ? 'approveAndRollOut' : action]}
            </Button>
          ))}
          {revert === null ? null : (
            <Link href={paths.request(revert)} className={buttonStyle()}>
              {revert.state === 'published' ? 'Reverted by' : 'Revert proposed in'} #{revert.number}
            </Link>
          )}
          {publishedVersion === null ? null : (
            <Link href={paths.change(namespace, publishedVersion)} className={buttonStyle({ look: 'quiet' })}>
              Version {publishedVersion}
            </Link>
          )}
        </div>
      </Notice>
      <StepError error={error} />
      {preview !== undefined && (asking === 'rollOut' || asking === 'approveAndRollOut') ? (
        <StartRolloutDialog {...dialog} preview={preview} approves={asking === 'approveAndRollOut'} />
      ) : null}
      {publication === undefined ? null : <PublishDialog {...dialog} how={publication} />}
      {asking === 'proposeAgain' ? <ProposeAgainDialog {...props} onClose={dialog.onClose} /> : null}
      {asking === 'requestChanges' ? (
        <StepDialog
          {...props}
          title={ACTION_LABELS.requestChanges}
          lead={isActive(request.rollout?.state) ? 'This rolls back the rollout in progress.' : undefined}
          submit={ACTION_LABELS.requestChanges}
          onClose={dialog.onClose}
          call={async (api, form) => {
            const receipt = await api.review(request, { iteration, verdict: 'request-changes', text: fieldText(form, 'text') });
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
      ) : null}
    </>
  );
}

function ProposeAgainDialog(props: RequestProps & { readonly onClose: () => void }): ReactElement {
  const { request, iteration } = props;
  const { namespace, number, title, changes, rollout, reverts } = request;
  const origin = `Replaces #${number}${rollout === undefined ? '' : ', whose rollout was rolled back'}.${reverts === null ? '' : ` Reverts #${reverts}.`}`;
  const isClosed = useRef(false);
  const idempotent = useIdempotent();
  const call: StepDialogProps['call'] = async (api) => {
    // Closing fails if the request was edited meanwhile. It can be reopened if the second step fails.
    if (!isClosed.current && request.state !== 'closed') await api.close(request, { iteration });
    isClosed.current = true;
    const description = `${origin}\n\n${request.description}`.trim().slice(0, COMMENT_CHARS_MAX);
    const copy = { title, description, operations: changes.map(operationFor) };
    return afterSteps(
      `#${number} is closed. Its copy:`,
      idempotent(copy, async (options) => api.create(namespace, copy, options)),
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

/** Says why the user, or anybody, cannot approve. */
function ApprovalHint({ request }: Pick<RequestProps, 'request'>): ReactElement | null {
  const { actor } = useConsole().session;
  if (request.state !== 'open' || request.approved || request.requirements.length === 0) return null;
  const wrote = request.steps.some((step) => (step.kind === 'create' || step.kind === 'edit') && step.actor.id === actor.id);
  if (lacksApprovers(request))
    return (
      <p className="font-medium text-warn">
        Too few users can approve it: writers of a request cannot, and no more approvers have signed in yet.
      </p>
    );
  if (wrote) return <p>You wrote or edited this request, so another user has to approve it.</p>;
  return actor.kind === 'person' ? null : <p>API keys cannot approve. Sign in as a user to review.</p>;
}

function lookOf(request: ChangeRequest): NoticeProps['look'] {
  const { state, approved, emergency, rollout } = request;
  if (emergency?.acknowledgedBy === null || isBlocked(request)) return 'warn';
  if (state === 'open' && (rollout?.state === 'paused' || isRolledBack(request))) return 'warn';
  return state === 'published' || (approved && rollout?.state !== 'running') ? 'ok' : 'info';
}

/** Confirms a risky publication: an emergency, one after a rollback, or deletions in a protected namespace. */
function PublishDialog({
  how,
  guarded,
  ...props
}: RequestProps & { readonly how: Publication; readonly guarded: boolean; readonly onClose: () => void }): ReactElement {
  const { request, iteration } = props;
  const urgent = how === 'publishEmergency';
  const call: StepDialogProps['call'] = async (api, form) =>
    api.publish(
      request,
      { iteration, whenApproved: how === 'whenApproved', emergency: urgent ? fieldText(form, 'reason') : undefined },
      { confirm: guarded ? fieldText(form, 'name') : undefined },
    );
  return (
    <StepDialog
      {...props}
      title={ACTION_LABELS[how]}
      lead={urgent ? 'Publishes without approvals. The request stays flagged until an approver acknowledges it.' : undefined}
      submit={ACTION_LABELS[how]}
      call={call}
    >
      {request.rollout?.state === 'rolled-back' ? (
        <Notice
          look="warn"
          title="The last rollout was rolled back. Publishing sends this change to every client at once, with no automatic rollback."
        />
      ) : null}
      {urgent ? <RequiredField label="Reason" name="reason" /> : null}
      {guarded ? (
        <RequiredField label={confirmDeletionLabel(request.namespace)} name="name" pattern={request.namespace.replaceAll('.', '\\.')} />
      ) : null}
    </StepDialog>
  );
}
