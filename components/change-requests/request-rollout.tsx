'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { useRolloutPreviews } from '../rollouts/use-rollout-previews.ts';
import { MetricsChart } from '../rollouts/metrics-chart.tsx';
import { RolloutInstances, RolloutServices, RolloutStages } from '../rollouts/rollout-progress.tsx';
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
import { rolloutQuery } from '../rollouts/queries.ts';

/** The stages, services and instances of the latest rollout of a change request. */
export function RequestRollout({ request }: Pick<RequestProps, 'request'>): ReactElement {
  const rollout = useLatestRollout(request);
  return (
    <Panel title="Rollout">
      {rollout.data === undefined ? (
        <SkeletonLines lines={3} />
      ) : (
        <div className="flex flex-col gap-4">
          <RestartsBar namespaces={[request.namespace]} />
          <RolloutStages rollout={rollout.data} />
          <MetricsChart rollout={rollout.data} />
          <RolloutServices rollout={rollout.data} />
          <RolloutInstances rollout={rollout.data} />
        </div>
      )}
    </Panel>
  );
}

/** `data` is undefined until the rollout that the request names has loaded. */
export function useLatestRollout(request: RequestProps['request']): { readonly data: Rollout | undefined; readonly error: Error | null } {
  const { data, error } = useQuery({ ...rolloutQuery(useConsole().api, request), enabled: request.rollout !== undefined });
  return { data: data?.data.id === request.rollout?.id ? data?.data : undefined, error };
}

/** What a rollout waits for, or why it has stopped. */
export function RolloutStatus({ rollout: { state, status, bakeRemainingMs, resumes } }: { readonly rollout: Rollout }): ReactElement {
  const ms = bakeRemainingMs ?? 0;
  return (
    <>
      <p className="break-words first-letter:uppercase">
        <output>{status}</output>
        {ms > 90_000 ? ` · ${Math.ceil(ms / 60_000)} min left` : ms > 0 ? ` · ${Math.ceil(ms / 1000)} s left` : null}
      </p>
      {state === 'paused' ? (
        <p>
          {resumes === true
            ? 'It resumes by itself once the cause has ended. Pause prevents that.'
            : 'It stays paused until a user continues it.'}
        </p>
      ) : null}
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
        {data?.data.holds.some(({ kind }) => kind === 'write') === true
          ? 'A direct write has failed. Instances that would return to it keep the candidate until you write a fix or release the hold.'
          : 'Healthy instances return in batches. Restarting all at once can interrupt the service.'}
      </Notice>
      <StepError error={error} />
    </>
  );
}
