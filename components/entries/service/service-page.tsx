'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useMemo } from 'react';
import { useAddress } from '../../shell/navigation/use-address.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { leaderSyncQuery } from '../../shell/live/leader-sync.ts';
import { allowsLeader } from '../../shell/queries/console-api.ts';
import { keys } from '../../shell/queries/keys.ts';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { useNamesAt } from '../../shell/queries/use-namespace-names.ts';
import { EmptyState } from '../../ui/empty-state.tsx';
import { environmentsOf } from '../../../lib/contract/stages.ts';
import { paths } from '../../shell/paths.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { Link } from '../../ui/link.tsx';
import { ServiceList } from './service-rows.tsx';
import { lazyPart } from '../../ui/lazy-part.ts';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { servicesQuery } from './service-list.ts';
import { useActionDialog } from '../actions/use-action-dialog.tsx';
import { ServiceMatrix, type ServiceMatrixProps } from './service-matrix.tsx';
import { PathHeader } from '../path-header.tsx';
import { VersionLine } from '../version-line.tsx';

const ConnectDialog = lazyPart(async () => (await import('../../watch/connect-dialog.tsx')).ConnectDialog);

/** Page of a path: its environments side by side or, if it has none, the services below it. */
export function ServicePage({ service, RequestsBar }: Pick<ServiceMatrixProps, 'service' | 'RequestsBar'>): ReactElement {
  const { api, choice } = useConsole();
  const names = useNamesAt(service);
  const own = useMemo(() => environmentsOf(service, names ?? []), [service, names]);
  const options = servicesQuery(api, service);
  const list = useQuery({ ...options, enabled: own.length === 0 });
  const below = own.length === 0 ? list.data?.data.items : undefined;
  // Either list can be the first to have a new environment.
  const environments = useMemo(
    () =>
      below === undefined
        ? own
        : environmentsOf(
            service,
            below.map(({ namespace }) => namespace),
          ),
    [service, own, below],
  );
  const isEmpty = below?.length === 0;
  // No 404 tells that a path is missing from the list, so the leader is asked here.
  const asksLeader = names !== undefined && isEmpty && allowsLeader(choice);
  const poll = useQuery({ ...leaderSyncQuery(api), queryKey: [...keys.leaderSync(), service], enabled: asksLeader });
  // A poll also fails if the list that it has requested is slow.
  const awaitsLeader = asksLeader && (!poll.isFetched || (list.isFetching && list.dataUpdatedAt < poll.errorUpdatedAt));
  const isLoading = names === undefined || (own.length === 0 && below === undefined) || awaitsLeader;
  const [open, dialog] = useActionDialog(service);
  const { query, write } = useAddress();
  return (
    <>
      <PathHeader path={service} current="Keys" environments={environments} isLoading={isLoading} />
      {isLoading ? (
        <div className="flex flex-col gap-3 p-4">
          <ReadNotices state={readState(list, null)} queryKey={options.queryKey} />
          <SkeletonLines />
        </div>
      ) : environments.length > 0 ? (
        <ServiceMatrix service={service} environments={environments} RequestsBar={RequestsBar} onAction={open} />
      ) : !isEmpty ? (
        <div className="scroll-thin min-h-0 flex-1 overflow-auto bg-ground p-4">
          <ServiceList folder={service} />
        </div>
      ) : (
        <EmptyState title={`No namespaces in ${service}`} lead="They were deleted, never existed, or you may not read them.">
          <Link href={paths.timeline(service)} className={buttonStyle({ size: 'sm' })}>
            Open its history
          </Link>
        </EmptyState>
      )}
      {environments.length > 0 ? null : <VersionLine read={list.data?.meta} namespaces={[]} />}
      {dialog}
      <Suspense>
        {query.get('connect') === null || environments.length === 0 ? null : (
          <ConnectDialog environments={environments} onClose={() => write(paths.service(service))} />
        )}
      </Suspense>
    </>
  );
}
