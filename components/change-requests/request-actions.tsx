'use client';

import { useQuery } from '@tanstack/react-query';
import { Ellipsis } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { NEW_NAMESPACE_TEXT } from '../../lib/changes/rollout-text.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { awaitsRollout, placeOf } from '../../lib/contract/queue.ts';
import { completePlan, isActive } from '../../lib/contract/rollouts.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { revertOf } from '../entries/review/edit-messages.ts';
import { openReview } from '../entries/review/proposal.ts';
import { type Resolution, guardsDeletions } from '../inheritance/use-resolution.ts';
import { mayMissInstances } from '../rollouts/queries.ts';
import { RivalNotice } from '../rollouts/queue-notice.tsx';
import { useReach } from '../rollouts/use-reach.ts';
import { useRolloutPreviews } from '../rollouts/use-rollout-previews.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { Button, buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Menu } from '../ui/menu.tsx';
import { Notice, type NoticeProps } from '../ui/notice.tsx';
import { ActionDialog } from './action-dialog.tsx';
import { useKeepsRolledBackValue } from './earlier-iterations.tsx';
import { type RequestAction, type Situation, actionsOf, isBlocked, labelOf, lacksApprovers, skipsRequiredBake } from './next-actions.ts';
import { PacedRollback, RolloutOutlook } from './request-rollout.tsx';
import { useLatestRollout } from './rollout-picture.tsx';
import { StepError } from './step-dialog.tsx';
import { StopNote } from './stop-note.tsx';
import { useCommentDraft } from './use-comment-draft.ts';
import { type RequestProps, type StepCall, rollbackAndClose, useRequestStep } from './use-request-step.ts';
import { PlanSummary } from '../rollouts/plan-summary.tsx';
import { STATE_LOOKS, TONE_NOTICES, stateOf } from '../rollouts/state-tone.ts';
import { WaitNote } from './wait-note.tsx';
import { useKeyPreviews } from '../rollouts/use-key-previews.ts';
import { useSettled } from '../ui/use-settled.ts';
import { revertQuery } from './revert-query.ts';
import { publishModeText } from '../../lib/contract/change-requests.ts';
import { usePoliciesWithConsumers } from '../policies/environment.tsx';

/** Actions that stop a change do not wait for the diff. */
const STOPS: ReadonlySet<RequestAction> = new Set(['pause', 'rollback', 'rollbackAndClose', 'cancelAutoPublish', 'close']);

/** Returns the step of an action; null if it always needs a dialog. */
function stepOf(action: RequestAction, { request, iteration }: RequestProps, comment: string): StepCall | null {
  switch (action) {
    case 'advance':
    case 'resume':
    case 'pause':
    case 'rollback':
      return async (requests) => requests.controlRollout(request, { id: request.rollout?.id ?? '', action });
    case 'rollbackAndClose':
      return rollbackAndClose({ request, iteration });
    case 'close':
    case 'reopen':
    case 'acknowledge':
    case 'cancelAutoPublish':
      return async (requests) => requests[action](request, { iteration });
    case 'revert':
      return async (requests) =>
        requests.revert(request, { iteration }).catch((error: unknown) => {
          if (!isConfmanError(error, 'link-conflict') && !isConfmanError(error, 'not-restricted')) throw error;
          // The review can restore the entries of consumers, and asks for consent to a secret that is no longer restricted.
          openReview(revertOf([{ namespace: request.namespace, version: request.publishedVersion ?? '' }]));
          return null;
        });
    case 'ready':
      return async (requests) => requests.edit(request, { iteration, draft: false });
    case 'approve':
      return async (requests) => requests.review(request, { iteration, verdict: 'approve', text: comment });
    case 'publish':
    case 'whenApproved':
      return async (requests) => requests.publish(request, { iteration, whenApproved: action === 'whenApproved' });
    default:
      return null;
  }
}

interface ActionButtonsProps extends ReturnType<typeof actionsOf>, Readonly<Record<'awaitsPreview' | 'awaitsDiff' | 'pending', boolean>> {
  readonly situation: Situation;
  readonly onChoose: (action: RequestAction) => void;
}

function ActionButtons({ situation, next, awaitsPreview, awaitsDiff, pending, onChoose, ...offered }: ActionButtonsProps): ReactElement {
  const { request } = situation;
  // The preview decides the buttons of an open request.
  const isUndecided = awaitsPreview && request.state === 'open' && !isActive(request.rollout?.state);
  const isLoading = isUndecided || awaitsDiff;
  const buttons = isUndecided ? [] : offered.buttons;
  const menu = isLoading ? [...offered.buttons, ...offered.menu].filter((action) => STOPS.has(action)) : offered.menu;
  const isSettled = useSettled(buttons.map((action) => labelOf(action, situation)).join());
  const isEnabled = (action: RequestAction): boolean => !pending && isSettled && (!awaitsDiff || STOPS.has(action));
  return (
    <>
      {buttons.map((action) => (
        <Button
          key={action}
          variant={action === next ? 'primary' : 'plain'}
          className="aria-disabled:pointer-events-none"
          aria-disabled={!isEnabled(action)}
          onClick={() => (isEnabled(action) ? onChoose(action) : undefined)}
        >
          {labelOf(action, situation)}
        </Button>
      ))}
      {menu.length === 0 ? null : (
        <Menu
          // While loading it is another menu, away from where the buttons will appear.
          key={String(isLoading)}
          parts={menu.map((action) => ({ kind: 'action', label: labelOf(action, situation), onChoose: () => onChoose(action) }))}
          trigger={
            <Button
              size="icon"
              className={isLoading ? 'ml-auto' : ''}
              aria-label={isLoading ? 'Ways to stop' : 'More actions'}
              aria-disabled={pending}
            >
              <Ellipsis aria-hidden />
            </Button>
          }
        />
      )}
    </>
  );
}

/** Instances drop out while their nodes are unreachable, which must not move another button under the pointer. */
function useHadInstances(namespace: string, preview: Situation['preview']): boolean {
  const [hadInstances, setHadInstances] = useState(false);
  const mayHaveInstances = useReach([namespace]).reachesProduction(namespace) && mayMissInstances(preview);
  if (!hadInstances && (mayHaveInstances || (preview?.instances ?? 0) > 0)) setHadInstances(true);
  return hadInstances;
}

/** One sentence on what a change request still needs, the next action, and the other steps that change its state. */
export function RequestActions({ resolution, ...props }: RequestProps & { readonly resolution: Resolution }): ReactElement {
  const { request } = props;
  const { namespace, state, publishedVersion } = request;
  const { api, session } = useConsole();
  const { pending, error, run } = useRequestStep(props);
  const [dialogAction, setDialogAction] = useState<RequestAction | null>(null);
  const comment = useCommentDraft(request);
  const deletions = request.changes.filter(({ op }) => op === 'delete');
  const policies = usePoliciesWithConsumers([namespace]);
  const guarded = guardsDeletions({ ...resolution, policies }, namespace, deletions) && deletions.length > 0;
  const previews = useKeyPreviews(useRolloutPreviews([namespace]), [{ ...request, edits: request.changes }]);
  const preview = previews.get(namespace) ?? undefined;
  const revert = useQuery({ ...revertQuery(api, request), enabled: state === 'published' }).data ?? null;
  const { data: rollout, error: rolloutError } = useLatestRollout(request);
  const hadInstances = useHadInstances(namespace, preview);
  const situation = { request, preview, hadInstances, rollout, userId: session.actor.id, isReverted: revert !== null };
  const actions = actionsOf(situation);
  const showsRollout = isActive(request.rollout?.state) || phaseOf(request) === 'rolled-back';
  const isRisky = useKeepsRolledBackValue(request) || guarded;
  const needsDialog: Partial<Record<RequestAction, boolean>> = {
    publish: isRisky,
    whenApproved: isRisky,
    advance: skipsRequiredBake(situation),
    rollbackAndClose: request.origin === 'apply',
  };
  const choose = (action: RequestAction): void => {
    const step = needsDialog[action] === true ? null : stepOf(action, props, comment.text);
    if (step === null) setDialogAction(action);
    else run(step, action === 'approve' ? comment.clear : undefined);
  };
  return (
    <>
      <Notice
        variant={variantOf(request)}
        title={
          <output>
            <Status request={request} />
          </output>
        }
      >
        {rollout !== undefined && showsRollout ? <RolloutOutlook rollout={rollout} /> : null}
        {request.schemaErrors.map(({ key, valuePointer, detail }, at) => (
          <p key={at} className="break-words text-bad">
            {key} {valuePointer} {detail}
          </p>
        ))}
        <Cancellation request={request} />
        <StopNote request={request} />
        {request.unchanged === true ? <p>Its entries already had these values, so nothing was written.</p> : null}
        <PlannedPublication request={request} preview={preview} />
        <ApprovalHint request={request} />
        {[...actions.buttons, ...actions.menu].includes('approve') && comment.text !== '' ? (
          <p className="truncate">Approving also sends your comment: “{comment.text}”</p>
        ) : null}
        <fieldset aria-label="Actions" className="mt-2 flex flex-wrap gap-2 empty:hidden">
          <ActionButtons
            {...actions}
            situation={situation}
            awaitsPreview={preview === undefined && previews.has(namespace)}
            awaitsDiff={resolution.isLoading}
            pending={pending}
            onChoose={choose}
          />
          {revert === null ? null : (
            <Link href={paths.request(revert)} className={buttonStyle()}>
              {revert.state === 'published' ? 'Reverted by' : 'Revert proposed in'} #{revert.number}
            </Link>
          )}
          {publishedVersion === null ? null : (
            <Link href={paths.change(namespace, publishedVersion)} className={buttonStyle({ variant: 'quiet' })}>
              Version {publishedVersion}
            </Link>
          )}
        </fieldset>
      </Notice>
      <StepError error={error ?? rolloutError} />
      <Rivals request={request} />
      {rollout?.state === 'rolled-back' ? <PacedRollback {...props} rollout={rollout} /> : null}
      {dialogAction === null ? null : (
        <ActionDialog {...props} action={dialogAction} preview={preview} guarded={guarded} onClose={() => setDialogAction(null)} />
      )}
    </>
  );
}

/** The rollouts that keep a request out of the queue. */
function Rivals({ request }: Pick<RequestProps, 'request'>): ReactElement | null {
  const { namespace, state, changes, rollout } = request;
  if (state !== 'open' || isActive(rollout?.state) || awaitsRollout(request)) return null;
  return <RivalNotice changes={[{ namespace, edits: changes }]} place={placeOf(request)} />;
}

function Status({ request }: Pick<RequestProps, 'request'>): ReactNode {
  if (request.approved && request.schemaErrors.length > 0) return 'Correct the values that do not match their schemas.';
  return phaseOf(request) === 'waiting' ? <WaitNote request={request} /> : request.status;
}

/** The reason of a cancellation, unless the status has it. That names missing approvals and outdated keys first. */
function Cancellation({ request: { stopped, status } }: Pick<RequestProps, 'request'>): ReactElement | null {
  if (stopped?.kind !== 'cancelled' || status.includes(stopped.text)) return null;
  return <p className="break-words">Automatic publication was cancelled: {stopped.text}.</p>;
}

function PlannedPublication({ request, preview }: Pick<Situation, 'request' | 'preview'>): ReactElement | null {
  const { state, whenApproved, approved, plan = preview?.plan, publishMode, rollout, author } = request;
  if (state !== 'open' || isActive(rollout?.state)) return null;
  const skipsRollout = preview?.isNew === true && (request.requiresRollout === true || awaitsRollout(request));
  if (whenApproved === null) {
    if (skipsRollout) return <p>{NEW_NAMESPACE_TEXT}</p>;
    return publishMode === undefined ? null : <p>{publishModeText(author.name, publishMode)}</p>;
  }
  if (skipsRollout || !awaitsRollout(request))
    return (
      <p>
        {`It will be published ${approved ? 'automatically' : 'once approved'} (set by ${whenApproved.name}).`}
        {skipsRollout ? ` ${NEW_NAMESPACE_TEXT}` : null}
      </p>
    );
  return (
    <>
      <p>
        Rolls out {approved ? 'automatically' : 'after approval'} (set by {whenApproved.name}).
      </p>
      {plan === undefined ? null : <PlanSummary plan={completePlan(plan)} preview={preview} withRules />}
    </>
  );
}

/** Says why the user, or anybody, cannot approve. */
function ApprovalHint({ request }: Pick<RequestProps, 'request'>): ReactElement | null {
  const { actor } = useConsole().session;
  if (request.state !== 'open' || request.approved || request.requirements.length === 0) return null;
  const isWriter = request.steps.some((step) => (step.kind === 'create' || step.kind === 'edit') && step.actor.id === actor.id);
  if (lacksApprovers(request))
    return (
      <p className="font-medium text-warn">
        Too few users can approve it: writers of a request cannot, and no more approvers have signed in yet.
      </p>
    );
  if (isWriter) return <p>You wrote or edited this request, so another user has to approve it.</p>;
  return actor.kind === 'person' ? null : <p>API keys cannot approve. Sign in as a user to review.</p>;
}

function variantOf(request: ChangeRequest): NoticeProps['variant'] {
  return isBlocked(request) ? 'warn' : TONE_NOTICES[STATE_LOOKS[stateOf(request)].tone];
}
