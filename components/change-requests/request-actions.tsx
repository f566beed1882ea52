'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { confirmDeletionLabel } from '../entries/review/strings.ts';
import { useIsProtected } from '../policies/environment.tsx';
import { paths } from '../shell/paths.ts';
import type { ButtonProps } from '../ui/button.tsx';
import { Button, buttonStyle } from '../ui/button.tsx';
import { fieldText } from '../ui/field.tsx';
import { Link } from '../ui/link.tsx';
import type { NoticeProps } from '../ui/notice.tsx';
import { Notice } from '../ui/notice.tsx';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import type { StepDialogProps } from './step-dialog.tsx';
import { RequiredField, StepDialog, StepError } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';
import { useRequestStep } from './use-request-step.ts';
import { useRolloutPreviews } from '../rollouts/use-rollout-previews.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { StartRolloutDialog } from './start-rollout-dialog.tsx';

const PUBLISH_LABELS = {
  publish: 'Publish',
  publishAnyway: 'Publish anyway',
  whenApproved: 'Publish when approved',
  publishEmergency: 'Emergency publish',
} as const;

type Publication = 'publish' | 'publishAnyway' | 'whenApproved' | 'publishEmergency';

/** One sentence on what a change request still needs, and the steps that change its state. */
export function RequestActions(props: RequestProps): ReactElement {
  const { request, iteration } = props;
  const { namespace, state, allowed, whenApproved, publishedVersion } = request;
  const { pending, error, run } = useRequestStep(props);
  const [asking, setAsking] = useState<Publication | null>(null);
  const deletions = request.changes.filter(({ op }) => op === 'delete');
  const guarded = useIsProtected()(namespace, deletions) && deletions.length > 0;
  const blocked = state === 'open' && request.outOfDate.length + request.schemaErrors.length > 0;
  const preview = useRolloutPreviews([namespace]).get(namespace);
  const [starting, setStarting] = useState<RolloutPreview | undefined>();
  const rolledBack = request.rollout?.state === 'rolled-back';
  const ways = waysToPublish(request, blocked, preview);
  const publish = (how: Publication) => (): void =>
    guarded || rolledBack || how === 'publishEmergency'
      ? setAsking(how)
      : run(async (api) => api.publish(request, { iteration, whenApproved: how === 'whenApproved' }));
  const step = (method: 'close' | 'reopen' | 'revert' | 'acknowledge' | 'cancelAutoPublish') => (): void =>
    run(async (api) => api[method](request, { iteration }));
  const buttons: readonly (readonly [shown: boolean, label: string, onClick: () => void, look?: ButtonProps['look']])[] = [
    [ways.now && !rolledBack, 'Publish', publish('publish'), 'primary'],
    [ways.gradually, 'Roll out gradually', () => setStarting(preview)],
    [ways.now && rolledBack, 'Publish anyway', publish('publishAnyway'), 'danger'],
    [state === 'draft', 'Ready for review', () => run(async (api) => api.edit(request, { iteration, draft: false })), 'primary'],
    [allowed.includes('acknowledge'), 'Acknowledge', step('acknowledge'), 'primary'],
    [ways.later, 'Publish when approved', publish('whenApproved')],
    [allowed.includes('publish') && whenApproved !== null, 'Cancel auto-publish', step('cancelAutoPublish')],
    [ways.emergency, 'Emergency publish', publish('publishEmergency'), 'danger'],
    [
      allowed.includes('revert') && !request.changes.some(({ op, basePurged }) => op !== 'describe' && basePurged === true),
      'Revert',
      step('revert'),
    ],
    [allowed.includes('reopen') && !request.changes.some(({ purged }) => purged === true), 'Reopen', step('reopen')],
    [allowed.includes('close'), 'Close request', step('close'), 'quiet'],
  ];
  return (
    <>
      <Notice look={blocked ? 'warn' : lookOf(request)} title={<output>{request.status}</output>}>
        {state === 'open' && whenApproved !== null ? `It will be published once approved (set by ${whenApproved.name}).` : null}
        <div className="mt-2 flex flex-wrap gap-2 empty:hidden">
          {buttons
            .filter(([shown]) => shown)
            .map(([, label, onClick, look]) => (
              <Button key={label} look={look} aria-disabled={pending} onClick={onClick}>
                {label}
              </Button>
            ))}
          {publishedVersion === null ? null : (
            <Link href={paths.change(namespace, publishedVersion)} className={buttonStyle({ look: 'quiet' })}>
              Version {publishedVersion}
            </Link>
          )}
        </div>
      </Notice>
      <StepError error={error} />
      {starting === undefined ? null : (
        <StartRolloutDialog {...props} preview={starting} guarded={guarded} onClose={() => setStarting(undefined)} />
      )}
      {asking === null ? null : <PublishDialog {...props} how={asking} guarded={guarded} onClose={() => setAsking(null)} />}
    </>
  );
}

function waysToPublish(
  { allowed, approved, whenApproved, part }: ChangeRequest,
  blocked: boolean,
  preview: RolloutPreview | undefined,
): Readonly<Record<'now' | 'later' | 'gradually' | 'emergency', boolean>> {
  const { required = false, instances = 0 } = preview ?? {};
  const publishes = allowed.includes('publish') && !blocked;
  const isNext = (part?.waitsFor ?? null) === null;
  return {
    now: publishes && !required && approved && isNext,
    later: publishes && !required && !(approved && isNext) && whenApproved === null,
    gradually: publishes && whenApproved === null && (required || instances > 0),
    emergency: publishes && isNext && (required || !approved) && allowed.includes('emergency'),
  };
}

function lookOf({ state, approved, emergency, rollout }: ChangeRequest): NoticeProps['look'] {
  if (emergency?.acknowledgedBy === null) return 'warn';
  if (state === 'open' && rollout !== undefined) return rollout.state === 'running' ? 'info' : 'warn';
  return approved || state === 'published' ? 'ok' : 'info';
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
      title={PUBLISH_LABELS[how]}
      lead={urgent ? 'Publishes without approvals. The request stays flagged until an approver acknowledges it.' : undefined}
      submit={PUBLISH_LABELS[how]}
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
