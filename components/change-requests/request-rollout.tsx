'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { useRolloutPreviews } from '../rollouts/use-rollout-previews.ts';
import { RolloutInstances, RolloutServices, RolloutStages } from '../rollouts/rollout-progress.tsx';
import { RestartsBar } from '../rollouts/restarts-bar.tsx';
import { BUSY_MS, restartsQuery } from '../rollouts/restarts-query.ts';
import { useMay } from '../shell/permissions.ts';
import { Button } from '../ui/button.tsx';
import { fieldText } from '../ui/field.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { countOf } from '../../lib/kernel/count-of.ts';
import type { RolloutAction } from '../../lib/contract/rollouts.ts';
import type { Rollout } from '../../lib/contract/schemas/rollouts.ts';
import { RequiredField, StepDialog, StepError } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';
import { useRequestStep } from './use-request-step.ts';
import { rolloutQuery } from '../rollouts/queries.ts';

const ACTION_LABELS = { pause: 'Pause', resume: 'Resume', advance: 'Advance', rollback: 'Roll back' } as const;

/** The latest rollout of a change request: what it waits for, its stages, services and instances. */
export function RequestRollout(props: RequestProps): ReactElement {
  const { data, error } = useQuery(rolloutQuery(useConsole().reader, props.request));
  const rollout = data?.data;
  const remainingMs = rollout?.bakeRemainingMs ?? 0;
  return (
    <Panel title="Rollout">
      <div className="flex flex-col gap-4">
        <StepError error={error} />
        {rollout === undefined ? (
          <SkeletonLines lines={3} />
        ) : (
          <>
            <div className="flex flex-wrap items-center gap-2">
              <p className="mr-auto min-w-0 text-sm break-words first-letter:uppercase">
                <output>{rollout.status}</output>
                {remainingMs > 0 ? <span className="text-ink-soft"> · {remainingText(remainingMs)}</span> : null}
              </p>
              {props.request.allowed.includes('close') ? <RolloutControls {...props} rollout={rollout} /> : null}
            </div>
            {rollout.state === 'rolled-back' && rollout.immediate !== true && props.request.rollout?.outdated !== true ? (
              <PacedRollback {...props} rollout={rollout} />
            ) : null}
            <RestartsBar namespaces={[rollout.namespace]} />
            <RolloutStages rollout={rollout} />
            <RolloutServices rollout={rollout} />
            <RolloutInstances rollout={rollout} />
          </>
        )}
      </div>
    </Panel>
  );
}

/** The instances that still run the candidate of an earlier iteration, whose rollout is collapsed. */
export function EarlierRollback(props: RequestProps): ReactElement | null {
  const rollout = useQuery(rolloutQuery(useConsole().reader, props.request)).data?.data;
  return rollout?.state === 'rolled-back' && rollout.immediate !== true ? <PacedRollback {...props} rollout={rollout} /> : null;
}

/** Shown while instances wait for their turn to leave the candidate. */
function PacedRollback({ rollout: { id, namespace }, ...props }: RequestProps & { readonly rollout: Rollout }): ReactElement | null {
  // Instances ask for their permits a moment after the rollback, and the button is urgent.
  const { data } = useQuery({ ...restartsQuery(useConsole().reader, namespace), refetchInterval: BUSY_MS });
  const returning = data?.data.returning ?? 0;
  const isLatest = useRolloutPreviews([namespace]).get(namespace)?.latest?.id === id;
  const mayForce = useMay('editor', namespace);
  const { pending, error, run } = useRequestStep(props);
  if (returning === 0 || !isLatest) return null;
  const force = (): void => run(async (api) => api.controlRollout(props.request, { id, action: 'rollback', immediate: true }));
  const button = (
    <Button size="sm" look="danger" aria-disabled={pending} onClick={force}>
      Roll back at once
    </Button>
  );
  return (
    <>
      <Notice look="wait" title={`Still on the candidate: ${countOf(returning, 'instance')}`} actions={mayForce ? button : undefined}>
        Healthy instances return in batches. Restarting all at once can interrupt the service.
      </Notice>
      <StepError error={error} />
    </>
  );
}

function actionsOf({ state, cause }: Rollout): readonly RolloutAction[] {
  if (state === 'running') return ['advance', 'pause', 'rollback'];
  if (state !== 'paused') return [];
  return cause === 'unaffected' ? ['advance', 'resume', 'rollback'] : ['resume', 'rollback'];
}

function RolloutControls({ rollout, ...props }: RequestProps & { readonly rollout: Rollout }): ReactElement {
  const { request } = props;
  const { id, plan, state } = rollout;
  const { pending, error, run } = useRequestStep(props);
  const [asking, setAsking] = useState(false);
  const isRequired = useRolloutPreviews([request.namespace]).get(request.namespace)?.required === true;
  const needsReason = (action: RolloutAction): boolean =>
    action === 'advance' && isRequired && plan.bake !== 'manual' && state === 'running';
  return (
    <>
      {actionsOf(rollout)
        .filter((action) => !needsReason(action) || request.allowed.includes('emergency'))
        .map((action) => (
          <Button
            key={action}
            size="sm"
            look={action === 'rollback' ? 'danger' : undefined}
            aria-disabled={pending}
            onClick={() => (needsReason(action) ? setAsking(true) : run(async (api) => api.controlRollout(request, { id, action })))}
          >
            {ACTION_LABELS[action]}
          </Button>
        ))}
      <div className="basis-full empty:hidden">
        <StepError error={error} />
      </div>
      {asking ? (
        <StepDialog
          {...props}
          title="Advance"
          lead="A policy requires the full bake time. Ending it early is recorded in the audit log."
          submit="Advance"
          onClose={() => setAsking(false)}
          call={async (api, form) => api.controlRollout(request, { id, action: 'advance', emergency: fieldText(form, 'reason') })}
        >
          <RequiredField label="Reason" name="reason" />
        </StepDialog>
      ) : null}
    </>
  );
}

function remainingText(ms: number): string {
  return ms > 90_000 ? `${Math.ceil(ms / 60_000)} min left` : `${Math.ceil(ms / 1000)} s left`;
}
