'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { CircleAlert, CircleCheck } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { type StopGroup, groupText } from '../../lib/changes/stops.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { isProduction } from '../../lib/contract/stages.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { useRecentStops, useTroubles } from '../rollouts/cluster-lists.ts';
import type { NamespaceFailures } from '../rollouts/instance-troubles.ts';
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
import { type Problem, type RankedProblems, rankProblems } from './problems.ts';
import { RequestBadge } from './request-badge.tsx';
import { WaitNote } from './wait-note.tsx';

/** The services have to stay on a small screen. */
const SHOWN_MAX = 4;
const NAMED_MAX = 3;
const ROW = 'flex flex-wrap items-center gap-x-3 gap-y-0.5 px-4 py-2.5 text-sm -outline-offset-2 hover:bg-ink/4';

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

function FailuresRow({ namespace, count, exit }: NamespaceFailures): ReactElement {
  return (
    <li>
      <Link href={paths.clients(namespace)} className={ROW}>
        <span className="min-w-0 font-medium break-words">{namespace}</span>
        <Badge tone="bad">{pluralize(count, 'failing instance', 'failing instances')}</Badge>
        <span className="min-w-0 text-xs wrap-anywhere text-ink-soft empty:hidden sm:ml-auto">{exit}</span>
      </Link>
    </li>
  );
}

function ListedRow({ label, namespaces }: Readonly<{ label: string; namespaces: readonly string[] }>): ReactElement {
  return (
    <li className="flex flex-wrap items-center gap-x-3 gap-y-1 px-4 py-2.5 text-sm">
      <Badge tone="bad">{label}</Badge>
      {namespaces.map((namespace) => (
        <Link key={namespace} href={paths.clients(namespace)} className="min-w-0 py-0.5 font-medium break-words hover:underline">
          {namespace}
        </Link>
      ))}
    </li>
  );
}

function StopsRow({ namespace, groups }: Readonly<{ namespace: string; groups: readonly StopGroup[] }>): ReactElement {
  const [latest] = groups;
  return (
    <li>
      <Link href={paths.namespace(namespace)} className={ROW}>
        <span className="min-w-0 font-medium break-words">{namespace}</span>
        <Badge tone="warn">{pluralize(groups.length, 'stop', 'stops')}</Badge>
        <span className="min-w-0 text-xs wrap-anywhere text-ink-soft sm:ml-auto">{latest && groupText(latest)}</span>
      </Link>
    </li>
  );
}

function rowOf(problem: Problem): ReactElement {
  if (problem.kind === 'request') return <RequestRow key={paths.request(problem.request)} request={problem.request} />;
  if (problem.kind === 'failures') return <FailuresRow key={`failures ${problem.namespace}`} {...problem} />;
  if (problem.kind === 'stops') return <StopsRow key={`stops ${problem.namespace}`} {...problem} />;
  return (
    <ListedRow
      key={problem.kind}
      label={problem.kind === 'stuck' ? 'Stuck instances' : 'Failing instances'}
      namespaces={problem.namespaces}
    />
  );
}

function useProblems(): RankedProblems {
  const { api, session } = useConsole();
  const stops = useRecentStops();
  return rankProblems({
    userId: session.actor.id,
    reviews: useInfiniteQuery(requestsQuery(api, 'waiting')).data?.pages[0]?.data.items ?? [],
    open: useOpenRequests(),
    failures: useTroubles().failures,
    listed: { failing: useListed('failing'), stuck: useListed('stuck') },
    stops: stops.byNamespace,
    areStopsRead: stops.state === 'read',
  });
}

/** Names the listed environments whose health is unknown; null if there are none. */
function useDoubt(): string | null {
  const doubtful = useListed('doubtful').toSorted((a, b) => Number(isProduction(b)) - Number(isProduction(a)));
  return doubtful.length === 0 ? null : `Not known to be healthy: ${joinTruncated(doubtful, NAMED_MAX)}`;
}

/** The problems of all services that the user may read, and the requests that wait for them. All but the first few are folded. */
export function Attention(): ReactElement {
  const { urgent, others } = useProblems();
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
            {urgent.slice(0, SHOWN_MAX).map(rowOf)}
            {[...(gaps ?? []), ...(doubt === null || isCalm ? [] : [doubt])].map((gap) => (
              <li key={gap} className="bg-warn-wash px-4 py-2.5 text-sm">
                {gap}
              </li>
            ))}
            {showsAll ? [...urgent.slice(SHOWN_MAX), ...others].map(rowOf) : null}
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
