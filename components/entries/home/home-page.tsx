'use client';

import { notifyManager, useQuery, useQueryClient } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { type ReactElement, type ReactNode, useState, useSyncExternalStore } from 'react';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { actionText } from '../../audit/describe.ts';
import { EmptyState } from '../../ui/empty-state.tsx';
import { EnvironmentBadge } from '../../policies/environment.tsx';
import { paths } from '../../shell/paths.ts';
import { pluralize } from '../../ui/format.ts';
import { type ActivityProps, RecentServiceList, ServiceList } from '../service/service-rows.tsx';
import { servicesIn, servicesQuery } from '../service/service-list.ts';
import { Ago } from '../../ui/time.tsx';
import { Button } from '../../ui/button.tsx';
import { Link } from '../../ui/link.tsx';
import { Panel } from '../../ui/page.tsx';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { type LatestChange, latestChangesQuery } from '../queries/latest-changes.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { useHasRole } from '../../shell/permissions.ts';
import { useActionDialog } from '../actions/use-action-dialog.tsx';
import { VersionFooter } from '../../shell/console-page.tsx';
import { requestOf } from '../../../lib/contract/text-v06.ts';

/** Number of changes above the services, on a screen that has no room for them side by side. */
const STACKED_MAX = 3;

type ConfigHomeProps = ActivityProps & { readonly attention: ReactNode; readonly offer: ReactNode };

/** First page of the configuration: what needs the user, services and latest changes, or the way to the first service. */
export function ConfigHome({ attention, offer, Activity }: ConfigHomeProps): ReactElement {
  const { api, session, command } = useConsole();
  const listOptions = servicesQuery(api, '');
  const list = useQuery(listOptions);
  const isLarge = servicesIn(list.data?.data).hasMore;
  const options = latestChangesQuery(api);
  // Among many services, some change all the time. The list then moves only when the user asks for it.
  const latest = useQuery({ ...options, enabled: ({ state }) => !isLarge || state.data === undefined });
  const queries = useQueryClient();
  const isOutdated = useSyncExternalStore(
    (onChange) => queries.getQueryCache().subscribe(notifyManager.batchCalls(onChange)),
    () => queries.getQueryState(options.queryKey)?.isInvalidated === true,
    () => false,
  );
  const refreshButton = (
    <Button
      size="sm"
      data-testid={isOutdated ? 'out-of-date' : undefined}
      className={isOutdated ? undefined : 'invisible'}
      onClick={() => void latest.refetch({ cancelRefetch: false })}
    >
      Show newer changes
    </Button>
  );
  const [noticed, noticedKey] = list.data === undefined ? [list, listOptions.queryKey] : [latest, options.queryKey];
  const [open, dialog] = useActionDialog('');
  const hydrated = useHydrated();
  const createButton =
    session.role === 'admin' ? (
      <Button variant="primary" disabled={!hydrated} onClick={() => open({ kind: 'new-service' })}>
        <Plus aria-hidden />
        New service
      </Button>
    ) : null;
  return (
    <>
      {list.data?.data.items.length !== 0 ? (
        <div className="scroll-thin relative min-h-0 flex-1 overflow-auto bg-ground p-4 sm:p-6">
          <div className="mx-auto max-w-6xl">
            <div className="mb-4 flex items-center justify-between gap-3">
              <h1 className="text-xl font-semibold">Configuration</h1>
              {createButton}
            </div>
            <ReadNotices state={readState(noticed, null)} queryKey={noticedKey} className="mb-3" />
            <div className="grid grid-cols-1 items-start gap-x-4 xl:grid-cols-[minmax(0,1fr)_20rem] xl:grid-rows-[auto_1fr]">
              <div>{attention}</div>
              <Panel title="Latest changes" flush className="max-xl:mb-4 xl:row-span-2" actions={isLarge ? refreshButton : undefined}>
                {latest.data === undefined ? <SkeletonLines className="p-4" /> : <ChangeLines changes={latest.data.data} />}
              </Panel>
              <div>
                {isLarge ? <RecentServiceList Activity={Activity} /> : null}
                <ServiceList folder="" Activity={Activity} />
              </div>
            </div>
          </div>
        </div>
      ) : createButton === null ? (
        <EmptyState
          heading="h1"
          title="No namespaces yet"
          lead="There is nothing here that you can read. An administrator can create a service or give you access."
        />
      ) : (
        <EmptyState
          heading="h1"
          title="Create your first service"
          lead="A service has environments such as dev, staging and prod. Start from a .env, YAML or JSON file, or from scratch."
        >
          {createButton}
          <p className="mt-6 mb-1 text-sm text-ink-soft">Or from a terminal:</p>
          <pre className="rounded-md border bg-sunken px-3 py-2 text-left font-mono text-xs whitespace-pre-wrap">
            {command} put payments/dev greeting hello
          </pre>
        </EmptyState>
      )}
      {offer}
      <VersionFooter read={latest.data?.meta} />
      {dialog}
    </>
  );
}

function ChangeLines({ changes }: { readonly changes: readonly LatestChange[] }): ReactElement {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <>
      <ul aria-label="Latest changes" className="divide-y">
        {changes.map((change, at) => (
          <ChangeLine key={change.namespace} change={change} className={at < STACKED_MAX || isExpanded ? undefined : 'max-xl:hidden'} />
        ))}
      </ul>
      {changes.length <= STACKED_MAX ? null : (
        <Button variant="quiet" size="sm" className="m-1 xl:hidden" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          Earlier changes
        </Button>
      )}
    </>
  );
}

function ChangeLine({ change, className }: { readonly change: LatestChange; readonly className: string | undefined }): ReactElement {
  const { namespace, event, entries, isTruncated } = change;
  const number = /^(?:request|rollout)\./.test(event.action) ? (requestOf(event) ?? null) : null;
  const request = useOpenRequests().find((one) => one.namespace === namespace && one.number === number);
  const pageHref = event.action === 'policy.weakened' ? paths.settings(namespace) : paths.namespace(namespace);
  const changeHref = event.key === null ? pageHref : paths.change(namespace, event.version);
  const mayOpen = useHasRole('editor', namespace) || request !== undefined;
  return (
    <li className={className}>
      <Link
        href={number !== null && mayOpen ? paths.request({ namespace, number }) : changeHref}
        className="grid grid-cols-1 items-center gap-x-4 px-4 py-2 text-sm -outline-offset-2 hover:bg-ink/4 lg:max-xl:grid-cols-[16rem_1fr_auto]"
      >
        <span className="flex min-w-0 items-center gap-2">
          <span className="truncate font-medium">{namespace}</span>
          <EnvironmentBadge namespace={namespace} />
        </span>
        <span className="truncate text-ink-soft">
          {entries > 1 ? (
            `${isTruncated ? 'At least ' : ''}${pluralize(entries, 'key', 'keys')} changed`
          ) : (
            <>
              {actionText(event.action)} <span className="font-mono text-[0.8125rem] text-ink">{event.key}</span>
            </>
          )}
          {number === null ? event.message && ` · “${event.message}”` : ` · #${number} ${request?.title ?? ''}`}
        </span>
        <span className="tnum truncate text-xs text-ink-faint">
          {/* An instance's API key is the actor of an automatic rollback. */}
          {event.action === 'rollout.rolled-back' ? null : `${event.actor} · `}
          <Ago time={event.time} />
        </span>
      </Link>
    </li>
  );
}
