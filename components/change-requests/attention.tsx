'use client';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { serviceOf } from '../../lib/contract/stages.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import type { Restarts } from '../../lib/contract/schemas/restarts.ts';
import { restartsQuery } from '../rollouts/restarts-query.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { requestsQuery } from '../shell/queries/requests.ts';
import { useHasMoreOpenRequests, useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { Badge } from '../ui/badge.tsx';
import { pluralize } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import { Panel } from '../ui/page.tsx';
import { useHydrated } from '../ui/use-hydrated.ts';
import { RequestBadge } from './request-badge.tsx';
import { WaitNote } from './wait-note.tsx';

const SHOWN_MAX = 8;
const ROW = 'flex flex-wrap items-center gap-x-3 gap-y-0.5 px-4 py-2.5 text-sm -outline-offset-2 hover:bg-ink/4';

/** Returns, by namespace, the names of the instances that have failed with its published values. */
function useFailingInstances(): ReadonlyMap<string, ReadonlySet<string>> {
  const restarts: Restarts | undefined = useQuery(restartsQuery(useConsole().api, undefined)).data?.data;
  const failing = new Map<string, Set<string>>();
  const add = (namespace: string, name: string): unknown => failing.set(namespace, (failing.get(namespace) ?? new Set<string>()).add(name));
  for (const { namespace, instance } of restarts?.holds ?? []) add(namespace, instance);
  for (const { namespace, name, condition } of restarts?.instances ?? []) if (condition === 'fallback') add(namespace, name);
  for (const { namespace, name, state } of restarts?.unavailable ?? []) if (state === 'failing') add(namespace, name);
  return failing;
}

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
  const hasFailed = phase === 'rolled-back' || (phase === 'cancelled' && stopped?.text !== '');
  return hasFailed && (mine === true || stopped?.by.id === userId || reviews.some(({ reviewer }) => reviewer.id === userId));
}

/** Failing instances, requests that wait for the user, and the rollouts that concern them; nothing if there are none. */
export function Attention(): ReactElement | null {
  const { api, session } = useConsole();
  const waiting = useInfiniteQuery(requestsQuery(api, 'waiting')).data?.pages[0]?.data.items ?? [];
  const rollouts = useOpenRequests().filter((request) => concerns(session.actor.id, request));
  const failing = [...useFailingInstances()];
  const requests = [...new Map([...waiting, ...rollouts].map((request) => [paths.request(request), request])).values()];
  if (!useHydrated() || requests.length + failing.length === 0) return null;
  return (
    <Panel title="Needs attention" flush className="mb-4">
      <ul aria-label="Needs attention" className="divide-y">
        {failing.slice(0, SHOWN_MAX).map(([namespace, names]) => (
          <li key={namespace}>
            <Link href={paths.clients(namespace)} className={ROW}>
              <span className="min-w-0 font-medium break-words">{namespace}</span>
              <Badge tone="bad">{pluralize(names.size, 'failing instance', 'failing instances')}</Badge>
            </Link>
          </li>
        ))}
        {failing.length > SHOWN_MAX ? <li className={ROW}>Instances fail in {failing.length - SHOWN_MAX} more namespaces</li> : null}
        {requests.slice(0, SHOWN_MAX).map((request) => (
          <RequestRow key={paths.request(request)} request={request} />
        ))}
        {requests.length > SHOWN_MAX ? (
          <li>
            <Link href={`${paths.requests}?show=open`} className={ROW}>
              All open requests
            </Link>
          </li>
        ) : null}
      </ul>
    </Panel>
  );
}

/** Counts the open requests, rollouts and failing instances of a service. */
export function ServiceActivity({ path, namespaces }: { readonly path: string; readonly namespaces: readonly string[] }): ReactElement {
  // A request may propose the first key of an environment.
  const isInService = (namespace: string): boolean => serviceOf(namespace) === path || namespaces.includes(namespace);
  const atLeast = useHasMoreOpenRequests() ? 'At least ' : '';
  const requests = useOpenRequests().filter(({ namespace }) => isInService(namespace));
  const rollouts = requests.filter(({ rollout }) => isActive(rollout?.state)).length;
  const waiting = requests.filter((request) => phaseOf(request) === 'waiting').length;
  const failing = new Set([...useFailingInstances()].flatMap(([namespace, names]) => (isInService(namespace) ? [...names] : []))).size;
  return (
    <>
      {requests.length === 0 ? null : <Badge>{atLeast + pluralize(requests.length, 'open request', 'open requests')}</Badge>}
      {rollouts === 0 ? null : <Badge tone="accent">{pluralize(rollouts, 'rollout', 'rollouts')}</Badge>}
      {waiting === 0 ? null : <Badge tone="accent">{waiting} waiting</Badge>}
      {failing === 0 ? null : <Badge tone="bad">{pluralize(failing, 'failing instance', 'failing instances')}</Badge>}
    </>
  );
}
