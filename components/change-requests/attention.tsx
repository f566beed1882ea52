'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { CircleAlert, CircleCheck } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { type StopGroup, groupText } from '../../lib/changes/stops.ts';
import { type Phase, isCancelledByUser, phaseOf } from '../../lib/contract/life-cycle.ts';
import { inQueueOrder } from '../../lib/contract/queue.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { isProduction } from '../../lib/contract/stages.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { useRecentStops, useTroubles } from '../rollouts/cluster-lists.ts';
import { useListed } from '../rollouts/listed-health.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { useStaleness } from '../shell/live/live-provider.tsx';
import { paths } from '../shell/paths.ts';
import { requestsQuery } from '../shell/queries/requests.ts';
import { useHasMoreOpenRequests, useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { formatNumber, pluralize } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import { Panel } from '../ui/page.tsx';
import { useHydrated } from '../ui/use-hydrated.ts';
import { RequestBadge } from './request-badge.tsx';
import { WaitNote } from './wait-note.tsx';

/** The services have to stay on a small screen. */
const SHOWN_MAX = 4;
const NAMED_MAX = 3;
const ROW = 'flex flex-wrap items-center gap-x-3 gap-y-0.5 px-4 py-2.5 text-sm -outline-offset-2 hover:bg-ink/4';

/** Rollouts that have gone wrong come first, then reviews, which have rank 0, and then what proceeds by itself. */
const RANKS: Partial<Record<Phase, number>> = { 'rolled-back': -2, cancelled: -2, paused: -1, running: 1, waiting: 2 };
const rankOf = (request: RequestSummary): number => RANKS[phaseOf(request)] ?? 0;

const productionFirst = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  Number(isProduction(b)) - Number(isProduction(a));

function RequestRow({ request }: { readonly request: RequestSummary }): ReactElement {
  const { namespace, number, title, waitingForMe, allowed, approved } = request;
  return (
    <li>
      <Link href={paths.request(request)} className={ROW}>
        <span className="min-w-0 font-medium break-words">{title}</span>
        <RequestBadge request={request} />
        <span className="min-w-0 text-xs break-words text-ink-soft sm:ml-auto">
          {waitingForMe && !approved && allowed.includes('review') ? 'Waits for your review · ' : null}
          {namespace} #{number}
        </span>
      </Link>
      <WaitNote request={request} className="block px-4 pb-2.5 text-xs break-words text-ink-soft" />
    </li>
  );
}

/** A rollout that is under way concerns everybody. One that has failed concerns those who had a part in it. */
function concerns(userId: string, request: RequestSummary): boolean {
  const { mine, reviews, stopped } = request;
  const phase = phaseOf(request);
  if (phase === 'waiting' || phase === 'running' || phase === 'paused') return true;
  const hasFailed = phase === 'rolled-back' || (phase === 'cancelled' && stopped !== undefined && !isCancelledByUser(stopped));
  return hasFailed && (mine === true || stopped?.by.id === userId || reviews.some(({ reviewer }) => reviewer.id === userId));
}

/** Returns the requests that wait for the user, and the rollouts that concern them. Waiting ones are in the order of the queue. */
function useRequests(): readonly RequestSummary[] {
  const { api, session } = useConsole();
  const reviews = useInfiniteQuery(requestsQuery(api, 'waiting')).data?.pages[0]?.data.items ?? [];
  const rollouts = useOpenRequests().filter((request) => concerns(session.actor.id, request));
  const all = [...new Map([...reviews, ...rollouts].map((request) => [paths.request(request), request])).values()];
  return [...new Set([...inQueueOrder(all), ...all])].toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Returns sentences that say why problems may be missing; null while the lists are loading. */
function useGaps(): readonly string[] | null {
  const [troubles, stops] = [useTroubles(), useRecentStops()];
  const open = useInfiniteQuery(requestsQuery(useConsole().api, 'open'));
  const gaps = [
    troubles.state === 'failed' && 'The failures of instances could not be read.',
    troubles.missing.length > 0 && `No response from ${troubles.missing.join(', ')}. The instances there are not counted.`,
    troubles.isTruncated && 'More instances may be failing than are listed.',
    stops.state === 'failed' && 'The stops could not be read.',
    open.isError && 'The change requests could not be read.',
  ].filter((gap) => gap !== false);
  return gaps.length === 0 && (troubles.state === 'loading' || stops.state === 'loading' || open.isPending) ? null : gaps;
}

function failureRow(namespace: string, count: number, exit: string | undefined): ReactElement {
  return (
    <li key={`failing ${namespace}`}>
      <Link href={paths.clients(namespace)} className={ROW}>
        <span className="min-w-0 font-medium break-words">{namespace}</span>
        <Badge tone="bad">{pluralize(count, 'failing instance', 'failing instances')}</Badge>
        <span className="min-w-0 text-xs wrap-anywhere text-ink-soft empty:hidden sm:ml-auto">{exit}</span>
      </Link>
    </li>
  );
}

/** One row for all, because an instance is stuck in its sources too. */
function stuckRow(namespaces: readonly string[]): ReactElement {
  return (
    <li key="stuck" className="flex flex-wrap items-center gap-x-3 gap-y-1 px-4 py-2.5 text-sm">
      <Badge tone="bad">Stuck instances</Badge>
      {namespaces.map((namespace) => (
        <Link key={namespace} href={paths.clients(namespace)} className="min-w-0 py-0.5 font-medium break-words hover:underline">
          {namespace}
        </Link>
      ))}
    </li>
  );
}

/** Returns the rows of failing instances, those in production and those that have exited first, and of the stuck ones in listed services. */
function useInstanceRows(): readonly ReactElement[] {
  const { byNamespace, failures } = useTroubles();
  const stuck = useListed('bad').filter((namespace) => (byNamespace.get(namespace)?.failing.size ?? 0) === 0);
  const exitOf = (namespace: string): string | undefined => byNamespace.get(namespace)?.exit;
  const rows = failures
    .toSorted((a, b) => productionFirst(a, b) || Number(exitOf(a[0]) === undefined) - Number(exitOf(b[0]) === undefined) || b[1] - a[1])
    .map(([namespace, count]) => failureRow(namespace, count, exitOf(namespace)));
  return stuck.length === 0 ? rows : [...rows, stuckRow(stuck)];
}

function stopRow([namespace, groups]: readonly [string, readonly StopGroup[]]): ReactElement {
  const [latest] = groups;
  return (
    <li key={`stops ${namespace}`}>
      <Link href={paths.namespace(namespace)} className={ROW}>
        <span className="min-w-0 font-medium break-words">{namespace}</span>
        <Badge tone="warn">{pluralize(groups.length, 'stop', 'stops')}</Badge>
        <span className="min-w-0 text-xs wrap-anywhere text-ink-soft sm:ml-auto">{latest && groupText(latest)}</span>
      </Link>
    </li>
  );
}

/** Returns the rows that call for action, the worst first, and those that only inform. */
function useRows(): Readonly<Record<'urgent' | 'others', readonly ReactElement[]>> {
  const [instances, requests, stops] = [useInstanceRows(), useRequests(), useRecentStops()];
  const isOf = ([stop]: StopGroup, { namespace, number }: RequestSummary): boolean =>
    stop.namespace === namespace && stop.request === number;
  const isUrgent = (request: RequestSummary): boolean => {
    if (phaseOf(request) === 'rolled-back' && stops.state === 'read')
      return stops.byNamespace.get(request.namespace)?.some((group) => isOf(group, request)) === true;
    return request.state === 'open' ? rankOf(request) <= 0 : isProduction(request.namespace);
  };
  const urgent = requests.filter(isUrgent);
  // The row of a request stands for its stop.
  const stopRows = [...stops.byNamespace]
    .filter(([, groups]) => !groups.every((group) => urgent.some((request) => isOf(group, request))))
    .toSorted(productionFirst)
    .map(stopRow);
  const rowsOf = (some: readonly RequestSummary[]): readonly ReactElement[] =>
    some.map((request) => <RequestRow key={paths.request(request)} request={request} />);
  return {
    // A stop may stay for its whole day, so it must not displace reviews.
    urgent: [...instances, ...rowsOf(urgent), ...stopRows],
    others: rowsOf(requests.filter((request) => !isUrgent(request))),
  };
}

/** Names the listed environments whose health is unknown; null if there are none. */
function useDoubt(): string | null {
  const doubtful = useListed('doubtful').toSorted((a, b) => Number(isProduction(b)) - Number(isProduction(a)));
  return doubtful.length === 0 ? null : `Not known to be healthy: ${joinTruncated(doubtful, NAMED_MAX)}`;
}

/** The problems of all services that the user may read, and the requests that wait for them. All but the first few are folded. */
export function Attention(): ReactElement {
  const { urgent, others } = useRows();
  const hasMoreRequests = useHasMoreOpenRequests();
  const gaps = useGaps();
  const isCurrent = useStaleness() === null;
  const doubt = useDoubt();
  const [showsAll, setShowsAll] = useState(false);
  if (!useHydrated()) return <Summary isLoading isComplete={false} />;
  const foldedCount = Math.max(0, urgent.length - SHOWN_MAX) + others.length;
  const toggle =
    foldedCount === 0 ? undefined : (
      <Button variant="quiet" size="sm" className="ml-auto shrink-0" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
        {showsAll ? 'Show fewer' : `Show ${formatNumber(foldedCount)} more`}
      </Button>
    );
  const isCalm = urgent.length + (gaps?.length ?? 0) === 0;
  return (
    <>
      {isCalm ? (
        <Summary isLoading={gaps === null} isComplete={isCurrent && !hasMoreRequests}>
          {toggle}
        </Summary>
      ) : null}
      {isCalm && (!showsAll || foldedCount === 0) ? null : (
        <Panel title="Needs attention" flush className="mb-4" actions={isCalm ? undefined : toggle}>
          <ul aria-label="Needs attention" className="divide-y">
            {urgent.slice(0, SHOWN_MAX)}
            {[...(gaps ?? []), ...(doubt === null || isCalm ? [] : [doubt])].map((gap) => (
              <li key={gap} className="bg-warn-wash px-4 py-2.5 text-sm">
                {gap}
              </li>
            ))}
            {showsAll ? [...urgent.slice(SHOWN_MAX), ...others] : null}
            {hasMoreRequests ? (
              <li>
                <Link href={`${paths.requests}?show=open`} className={ROW}>
                  All open requests
                </Link>
              </li>
            ) : null}
          </ul>
        </Panel>
      )}
    </>
  );
}

type SummaryProps = Readonly<{ isLoading: boolean; isComplete: boolean; children?: ReactNode }>;

/** Takes the place of an empty list. It is green only if every listed environment is well. */
function Summary({ isLoading, isComplete, children }: SummaryProps): ReactElement {
  const doubt = useDoubt();
  const isChecking = useListed('loading').length > 0 || isLoading;
  return (
    <div className="mb-4 flex min-h-11 items-center gap-2 rounded-lg border bg-surface px-4 py-1 text-sm shadow-card">
      {isChecking || !isComplete ? (
        <p className="text-ink-soft">{isChecking ? 'Checking for problems' : 'Problems may be missing from this page.'}</p>
      ) : doubt !== null ? (
        <>
          <CircleAlert className="size-4 shrink-0 text-warn" aria-hidden />
          <p className="min-w-0 wrap-anywhere">{doubt}</p>
        </>
      ) : (
        <>
          <CircleCheck className="size-4 shrink-0 text-ok" aria-hidden />
          <p>No failing instances or new stops are reported.</p>
        </>
      )}
      {children}
    </div>
  );
}
