'use client';

import { useQueries, useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { phaseOf } from '../../../lib/contract/life-cycle.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import type { ActiveRollout } from '../../../lib/contract/schemas/readers.ts';
import { isProduction, leafOf } from '../../../lib/contract/stages.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { useRecentStops } from '../../rollouts/cluster-lists.ts';
import { useReportHealth } from '../../rollouts/listed-health.tsx';
import { rolloutQuery } from '../../rollouts/queries.ts';
import { BUSY_POLL_MS } from '../../rollouts/restarts-query.ts';
import { STATE_LOOKS, type StateLook, TONE_FILLS, stateOf } from '../../rollouts/state-tone.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { useStaleness } from '../../shell/live/live-provider.tsx';
import { paths } from '../../shell/paths.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import type { Tone } from '../../ui/badge.tsx';
import { cx } from '../../ui/cx.ts';
import { formatNumber, pluralize } from '../../ui/format.ts';
import { Link } from '../../ui/link.tsx';
import { inFilterBatches, readerTotalsQuery } from '../../watch/queries.ts';
import { type Health, healthOf } from './environment-health.ts';

interface EnvironmentStatus {
  readonly health: Health;
  /** One that reaches its instances. It is known also to users who may not see its request. */
  readonly rollout: ActiveRollout | undefined;
  /** Its open requests that the user may see. */
  readonly requests: readonly RequestSummary[];
  readonly stopCount: number;
}

const INKS: Readonly<Record<Tone, string>> = {
  neutral: 'text-ink-faint',
  accent: 'text-accent',
  ok: 'text-ok',
  warn: 'text-warn',
  bad: 'text-bad',
};
/** The dot is a pseudo-element, because a page has many tiles. */
const DOTS: Readonly<Record<Tone, string>> = {
  neutral: 'before:border before:border-line-strong',
  accent: 'before:bg-accent',
  ok: 'before:bg-ok-mark',
  warn: 'before:bg-warn-mark',
  bad: 'before:bg-bad-mark',
};

/**
 * Returns the status of each of the listed namespaces. Only their clients are counted; requests and stops come from the lists of the cluster.
 *
 * @param isFinal false while namespaces are still being added
 */
export function useEnvironmentStatus(namespaces: readonly string[], isFinal: boolean): (namespace: string) => EnvironmentStatus {
  const { api } = useConsole();
  const batches = inFilterBatches(namespaces);
  const results = useQueries({ queries: batches.map((batch) => ({ ...readerTotalsQuery(api, batch), enabled: isFinal })) });
  const places = new Map(batches.flatMap((batch, at) => batch.map((namespace, index) => [namespace, { result: results[at], index }])));
  const stops = useRecentStops();
  const requests = groupBy(useOpenRequests(), ({ namespace }) => namespace);
  const isStale = useStaleness() !== null;
  return (namespace) => {
    const { result, index = 0 } = places.get(namespace) ?? {};
    const hasFailed = isStale || result === undefined || result.isError || result.failureCount > 0;
    const reads = hasFailed ? 'incomplete' : result.isPending ? 'loading' : 'complete';
    const total = result?.data?.[index];
    return {
      health: healthOf({ total, reads, isProduction: isProduction(namespace) }),
      rollout: total?.rollouts?.[0],
      requests: requests.get(namespace) ?? [],
      stopCount: stops.byNamespace.get(namespace)?.length ?? 0,
    };
  };
}

/** An environment with the health of its instances, its rollout and its stops. */
export function EnvironmentTile({ namespace, status }: Readonly<{ namespace: string; status: EnvironmentStatus }>): ReactElement {
  const { health, rollout, requests, stopCount } = status;
  useReportHealth(namespace, health.verdict);
  const active = requests.find((request) => isActive(request.rollout?.state));
  const waitingCount = requests.filter((request) => phaseOf(request) === 'waiting').length;
  return (
    <Link
      href={paths.namespace(namespace)}
      className={cx(
        'tnum relative w-[calc((100%-0.75rem)/3)] min-w-0 rounded-md border py-1 pr-1.5 pl-5.5 font-medium wrap-anywhere text-ink',
        'before:absolute before:top-2.5 before:left-2 before:size-2 before:rounded-full',
        DOTS[health.tone],
        health.tone === 'bad' ? 'border-bad/40 bg-bad-wash hover:border-bad' : 'bg-surface hover:border-line-strong',
      )}
    >
      {leafOf(namespace)}
      <span className={cx('block text-2xs font-normal', INKS[health.tone])}>{health.text}</span>
      {active === undefined ? rollout && <RolloutLabel {...STATE_LOOKS[rollout.state]} /> : <Progress request={active} />}
      {waitingCount === 0 ? null : <span className="block text-2xs font-normal text-ink-soft">{formatNumber(waitingCount)} waiting</span>}
      {stopCount === 0 ? null : <span className="block text-2xs text-warn">{pluralize(stopCount, 'stop', 'stops')}</span>}
    </Link>
  );
}

function RolloutLabel({ label, tone }: StateLook): ReactElement {
  return <span className={cx('block text-2xs', INKS[tone])}>{label}</span>;
}

/** The state of a rollout, and how many instances have accepted its values. */
function Progress({ request }: { readonly request: RequestSummary }): ReactElement {
  const { data, isError } = useQuery({ ...rolloutQuery(useConsole().api, request, 1), refetchInterval: BUSY_POLL_MS });
  const { label, tone } = STATE_LOOKS[stateOf(request)];
  const rollout = !isError && data?.data.id === request.rollout?.id ? data?.data : undefined;
  const accepted = rollout?.stages.reduce((sum, stage) => sum + stage.accepted, 0) ?? 0;
  const total = Math.max(accepted, rollout?.total ?? 0);
  return (
    <span className={cx('block text-2xs', INKS[tone])}>
      {label}
      {total === 0 ? null : (
        <>
          {' '}
          <span className="whitespace-nowrap">{`${formatNumber(accepted)} of ${formatNumber(total)}`}</span>
          <span aria-hidden className="my-0.5 block h-1 overflow-hidden rounded-full bg-line">
            <span className={cx('block h-full transition-[width]', TONE_FILLS[tone])} style={{ width: `${(100 * accepted) / total}%` }} />
          </span>
        </>
      )}
    </span>
  );
}
