'use client';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { type ReactElement, useEffect } from 'react';
import { useAddress } from '../shell/navigation/use-address.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useLoadMore } from '../shell/queries/use-load-more.ts';
import { ChangeItem } from './change-item.tsx';
import { isNamed, nameOf } from './change-name.ts';
import { EarlierHistory } from './earlier-history.tsx';
import { paths } from '../shell/paths.ts';
import { Ago, useMomentText } from '../ui/time.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { changeQuery, dependsOnTimeline, timelineQuery } from './queries.ts';
import { PathHeader } from '../entries/path-header.tsx';
import { VersionLine } from '../entries/version-line.tsx';
import { PastState, TimeField, timeOf } from './past-state.tsx';
import { ChangeView } from './change-view.tsx';
import { HistoryList } from './history-list.tsx';
import { ListAndDetail, useOpenItem } from './list-and-detail.tsx';
import { RollbackGuardContext, useRollbackGuard } from './rollback-guard.ts';
import { cx } from '../ui/cx.ts';
import { environmentsOf, leafOf, serviceOf } from '../../lib/contract/stages.ts';
import type { Timeline, TimelineChange } from '../../lib/contract/schemas/timeline.ts';
import { HostedReview } from '../entries/review/review-host.tsx';
import { useFirstNamesBelow, useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { LinkTabs } from '../ui/link-tabs.tsx';
import { Notice } from '../ui/notice.tsx';
import { useLayers } from '../policies/environment.tsx';

const ENVIRONMENTS_MAX = 12;

export interface NamespaceHistoryPageProps {
  readonly namespace: string;
  readonly failure: FirstFailure | null;
}

/** Page with the timeline of a service or of one environment. An environment's state at any time can be compared and restored. */
export function NamespaceHistoryPage({ namespace, failure }: NamespaceHistoryPageProps): ReactElement {
  const { query } = useAddress();
  const names = useNamesAt(namespace);
  const showsAll = query.get('environments') === 'all';
  const below = useFirstNamesBelow(showsAll || names?.includes(namespace) === false ? namespace : null) ?? [];
  const at = query.get('at') || null;
  const isService =
    at === null && (showsAll || below.length > 0 || (names !== undefined && names.length > 0 && !names.includes(namespace)));
  const service = isService ? namespace : serviceOf(namespace);
  const environments = environmentsOf(service, useNamesAt(service) ?? []);
  const namespaces = isService ? [namespace, ...below] : [namespace];
  const tabs = [...new Set([...environments.slice(-ENVIRONMENTS_MAX), ...(isService ? [] : [namespace])])].map((one) => ({
    href: paths.changes(one),
    label: leafOf(one),
    current: one === namespace,
  }));
  return (
    <>
      <PathHeader path={namespace} current="History" environments={isService ? environments : undefined} />
      {service === '' ? null : (
        <LinkTabs
          label="Environment"
          className={cx('shrink-0 px-4', (at ?? query.get('change')) !== null && 'max-lg:hidden')}
          tabs={[{ href: paths.timeline(service), label: 'All environments', current: isService }, ...tabs]}
        />
      )}
      <Changes {...{ namespace, namespaces, isService, failure }} />
    </>
  );
}

interface ChangesProps extends NamespaceHistoryPageProps {
  readonly namespaces: readonly string[];
  readonly isService: boolean;
}

function Changes({ namespace, namespaces, isService, failure }: ChangesProps): ReactElement {
  const { api } = useConsole();
  const momentText = useMomentText();
  const options = timelineQuery(api, namespace, isService);
  const list = useInfiniteQuery({ ...options, meta: dependsOnTimeline(namespace, isService, useLayers(namespaces)) });
  const more = useLoadMore(list, options.queryKey);
  useEffect(() => HostedReview.preload(), []);
  const pages = list.data?.pages ?? [];
  const changes = pages.flatMap(({ data }) => data.items);
  const { searchedTo, oldestKept } = pages.at(-1)?.data ?? {};
  const state = readState(list, failure);
  const { query } = useAddress();
  const at = query.get('at') || null;
  const version = at ?? query.get('change');
  const listed = version === null ? changes[0] : changes.find((change) => isNamed(change, version));
  const time = timeOf(at, listed);
  const hrefOf = (change: TimelineChange): string => (isService ? paths.timeline : paths.change)(namespace, nameOf(change));
  const openItem = useOpenItem();
  const guard = useRollbackGuard(changes, (change) => (at === null ? openItem(hrefOf(change)) : undefined));
  return (
    <RollbackGuardContext value={guard}>
      <ListAndDetail
        label="Changes"
        listHref={(isService ? paths.timeline : paths.changes)(namespace)}
        isOpen={version !== null}
        head={
          <>
            {isService ? null : (
              <div className={cx(at === null && version !== null && 'max-lg:hidden')}>
                <TimeField namespace={namespace} time={time} />
              </div>
            )}
            <ReadNotices state={state} queryKey={options.queryKey} className="p-3" />
          </>
        }
        list={
          <>
            <HiddenSources sources={pages.flatMap(({ data }) => data.hiddenSources)} />
            {list.data === undefined ? (
              state.failure === null && <SkeletonLines lines={8} className="p-4" />
            ) : (
              <HistoryList
                noun="changes"
                onOlder={more.load}
                loading={more.isLoading}
                end={oldestKept ? `Changes before ${momentText(oldestKept).short} are no longer kept.` : 'The history begins here.'}
              >
                {changes.map((change) => (
                  <ChangeItem
                    key={`${nameOf(change)} ${change.parts[0]?.namespace}`}
                    change={change}
                    path={namespace}
                    isChosen={change === listed}
                    href={hrefOf(change)}
                  />
                ))}
              </HistoryList>
            )}
            {searchedTo ? <p className="px-4 pb-3 text-xs text-ink-faint">Searched back to {momentText(searchedTo).short}.</p> : null}
            <EarlierHistory namespace={namespace} messages={changes.map(({ message }) => message)} />
          </>
        }
      >
        <div className={cx('flex flex-1 flex-col', at === null ? 'min-h-0' : 'min-h-96 lg:min-h-0')}>
          {at !== null ? (
            <PastState key={at} {...{ namespace, at, time, changes }} />
          ) : listed !== undefined ? (
            <ChangeView
              key={nameOf(listed)}
              path={namespace}
              change={listed}
              isService={isService}
              isLatest={listed === changes[0]}
              isSelected={version !== null}
            />
          ) : (
            version !== null && list.data !== undefined && <OlderChange key={version} {...{ namespace, isService, version }} />
          )}
        </div>
      </ListAndDetail>
      <VersionLine read={pages[0]?.meta} namespaces={namespaces} hasFolder={isService} />
    </RollbackGuardContext>
  );
}

function HiddenSources({ sources }: { readonly sources: Timeline['hiddenSources'] }): readonly ReactElement[] {
  return [...new Map(sources.toReversed().map((one) => [one.namespace, one.lastChanged]))].map(([source, lastChanged]) => (
    <Notice key={source} variant="info" className="m-3" title={`Changes of ${source} are left out`}>
      You may not read that source. {lastChanged && 'Its current values last changed '}
      {lastChanged && <Ago time={lastChanged} />}
    </Notice>
  ));
}

/** A change that is not among the loaded ones. */
function OlderChange({
  namespace,
  isService,
  version,
}: Pick<ChangesProps, 'namespace' | 'isService'> & { readonly version: string }): ReactElement {
  const options = changeQuery(useConsole().api, namespace, isService, version);
  const query = useQuery(options);
  if (query.data === null)
    return <EmptyState title="Change not found" lead="It is not a change of this namespace, or it is older than the history retention." />;
  if (query.data !== undefined)
    return <ChangeView path={namespace} change={query.data} isService={isService} isLatest={false} isSelected />;
  return query.isError ? (
    <ReadNotices state={readState(query, null)} queryKey={options.queryKey} className="p-4" />
  ) : (
    <SkeletonLines className="p-4" />
  );
}
