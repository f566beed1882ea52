'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { useRolloutPreviews } from '../rollouts/use-rollout-previews.ts';
import { MetricsChart } from '../rollouts/metrics-chart.tsx';
import { RolloutInstances, RolloutServices } from '../rollouts/rollout-progress.tsx';
import { RestartsBar } from '../rollouts/restarts-bar.tsx';
import { BUSY_POLL_MS, restartsQuery } from '../rollouts/restarts-query.ts';
import { useHasRole } from '../shell/permissions.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { countOf } from '../../lib/kernel/count-of.ts';
import type { Rollout } from '../../lib/contract/schemas/rollouts.ts';
import { StepError } from './step-dialog.tsx';
import { type RequestProps, useRequestStep } from './use-request-step.ts';
import { type Queue, isSameRequest, nextText } from '../rollouts/queues.ts';
import { RolloutSteps } from '../rollouts/stepper.tsx';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { hasCurrentRollout } from './request-badge.tsx';
import { RolloutPicture, RolloutStatus, useLatestRollout, useQueue } from './rollout-picture.tsx';

const NO_QUEUE: Queue = { active: [], waiting: [] };

/** The current rollout of a request and the queue behind it, or its own place in the queue; nothing if it has neither. */
export function RequestRollout({ request }: Pick<RequestProps, 'request'>): ReactElement | null {
  const queue = useQueue(request.namespace);
  const hasRollout = hasCurrentRollout(request);
  if (!hasRollout && !queue.waiting.some((one) => isSameRequest(one, request))) return null;
  return (
    <>
      <Panel title="Rollout">
        <RolloutPicture queue={request.state === 'open' ? queue : NO_QUEUE} namespaces={[request.namespace]} subject={request} />
      </Panel>
      {hasRollout ? (
        <Panel title="Instances">
          <div className="flex flex-col gap-4">
            <RolloutDetails request={request} />
          </div>
        </Panel>
      ) : null}
    </>
  );
}

/** The restarts, metrics, services and instances of the latest rollout of a request. */
export function RolloutDetails({ request, withSteps }: Pick<RequestProps, 'request'> & { readonly withSteps?: boolean }): ReactElement {
  const { data: rollout } = useLatestRollout(request);
  if (rollout === undefined) return <SkeletonLines lines={2} />;
  return (
    <>
      {withSteps === true ? <RolloutSteps rollout={rollout} /> : null}
      <RestartsBar namespaces={[request.namespace]} />
      <MetricsChart rollout={rollout} />
      <RolloutServices rollout={rollout} />
      <RolloutInstances rollout={rollout} />
    </>
  );
}

/** The status of a request's rollout, and what follows a pause or a rollback. */
export function RolloutOutlook({ rollout }: { readonly rollout: Rollout }): ReactElement {
  const { state, resumes } = rollout;
  const open = useOpenRequests();
  const started = useQueue(rollout.namespace).active.find((one) => !isSameRequest(one, rollout));
  const next = started ? `${started.namespace} #${started.number}, “${started.title}”, is under way.` : nextText(open, rollout);
  return (
    <>
      <RolloutStatus rollout={rollout} />
      {state === 'paused' ? (
        <p>
          {resumes === true
            ? 'It resumes by itself once the cause has ended. Pause prevents that.'
            : 'It stays paused until a user continues it.'}
        </p>
      ) : null}
      {state === 'rolled-back' && next !== undefined ? <p className="font-medium break-words text-ink">{next}</p> : null}
    </>
  );
}

/** Shown while instances wait for their turn to leave the candidate. */
export function PacedRollback({
  rollout: { id, namespace, immediate },
  ...props
}: RequestProps & { readonly rollout: Rollout }): ReactElement | null {
  // Instances ask for their permits a moment after the rollback, and the button is urgent.
  const { data } = useQuery({ ...restartsQuery(useConsole().api, namespace), refetchInterval: BUSY_POLL_MS });
  const returning = data?.data.returning ?? 0;
  const isLatest = useRolloutPreviews([namespace]).get(namespace)?.latest?.id === id;
  const mayForce = useHasRole('editor', namespace);
  const { pending, error, run } = useRequestStep(props);
  if (returning === 0 || !isLatest) return null;
  const force = (): void => run(async (requests) => requests.controlRollout(props.request, { id, action: 'rollback', immediate: true }));
  const button = (
    <Button size="sm" variant="danger" aria-disabled={pending} onClick={force}>
      Roll back at once
    </Button>
  );
  return (
    <>
      <Notice
        variant="wait"
        title={`Still on the candidate: ${countOf(returning, 'instance')}`}
        actions={mayForce && immediate !== true ? button : undefined}
      >
        Healthy instances return in batches. Restarting all at once can interrupt the service.
      </Notice>
      <StepError error={error} />
    </>
  );
}
