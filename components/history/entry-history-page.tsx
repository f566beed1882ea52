'use client';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useMemo, useState } from 'react';
import { Breadcrumbs } from '../entries/breadcrumbs.tsx';
import { EntryTabs } from '../entries/entry-tabs.tsx';
import { useAddress } from '../shell/navigation/use-address.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useHasRole } from '../shell/permissions.ts';
import { useLoadMore } from '../shell/queries/use-load-more.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { Comparison, type Side } from './revision-comparison.tsx';
import { EarlierHistory } from './earlier-history.tsx';
import { ListAndDetail } from './list-and-detail.tsx';
import { type RevisionPair, pairFrom } from './revisions.ts';
import { RevisionHeading, Timeline } from './timeline.tsx';
import { paths } from '../shell/paths.ts';
import { buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { Revision } from '../../lib/contract/model.ts';
import { auditQuery, revisionQuery } from '../audit/queries.ts';
import { historyQuery } from '../entries/queries/history.ts';
import { Restore } from './restore-dialog.tsx';
import { VersionLine } from '../entries/version-line.tsx';
import { isConfmanError } from '../../lib/client/errors.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { sourceOf } from '../../lib/contract/text-v06.ts';
import { dependsOnEntry } from '../entries/queries/changed-entries.ts';

const PurgeDialog = lazyPart(async () => (await import('./purge-dialog.tsx')).PurgeDialog);

export interface HistoryPageProps {
  readonly namespace: string;
  readonly entryKey: string;
  readonly failure: FirstFailure | null;
}

/** Page with all existing revisions of a key: who has changed what, when and why. Any two of them can be compared, and any one restored. */
export function HistoryPage({ namespace, entryKey, failure }: HistoryPageProps): ReactElement {
  const { api } = useConsole();
  const options = historyQuery(api, namespace, entryKey);
  const list = useInfiniteQuery(options);
  const more = useLoadMore(list, options.queryKey);
  const revisions = useMemo(() => list.data?.pages.flatMap(({ data }) => data.items) ?? [], [list.data]);
  const state = readState(list, failure);
  const [newest] = revisions;
  const read = list.data?.pages[0]?.meta;
  return (
    <>
      <Breadcrumbs namespace={namespace}>
        <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
          <h1 className="min-w-0 font-mono text-base font-semibold break-words">{entryKey}</h1>
        </div>
        <EntryTabs namespace={namespace} entryKey={entryKey} current="history" />
      </Breadcrumbs>
      {newest !== undefined ? (
        <History
          namespace={namespace}
          entryKey={entryKey}
          revisions={revisions}
          newest={newest}
          oldestKept={list.data?.pages.at(-1)?.data.oldestKept ?? null}
          notices={<ReadNotices state={state} queryKey={options.queryKey} className="p-3" />}
          onOlder={more.load}
          loading={more.isLoading}
        />
      ) : state.failure?.code === 'entry-not-found' ? (
        <EmptyState title="This key has never been set here" lead={`The changes of inherited values are in the history of ${namespace}.`}>
          <Link href={paths.changes(namespace)} className={buttonStyle()}>
            Show all changes
          </Link>
        </EmptyState>
      ) : (
        <div className="flex min-h-0 flex-1 flex-col gap-3 px-4 py-3 sm:py-4">
          <ReadNotices state={state} queryKey={options.queryKey} />
          {state.failure === null ? <SkeletonLines lines={8} /> : null}
        </div>
      )}
      <VersionLine read={read} namespaces={[namespace]} />
    </>
  );
}

interface HistoryProps {
  readonly namespace: string;
  readonly entryKey: string;
  readonly revisions: readonly Revision[];
  readonly newest: Revision;
  readonly oldestKept: number | null;
  readonly notices: ReactElement | null;
  readonly onOlder: (() => void) | null;
  readonly loading: boolean;
}

function History({ namespace, entryKey, revisions, newest, oldestKept, notices, onOlder, loading }: HistoryProps): ReactElement {
  const pairOf = (address: Pick<URLSearchParams, 'get'>): RevisionPair =>
    pairFrom({ from: address.get('from'), to: address.get('to') }, newest.revision, oldestKept);
  const { query, write } = useAddress();
  const pair = pairOf(query);
  const before = useSide(namespace, entryKey, pair.from, revisions);
  const after = useSide(namespace, entryKey, pair.to, revisions);
  const sources = useWriteSources(namespace, entryKey);
  const [restoring, setRestoring] = useState(false);
  const [revisionToPurge, setRevisionToPurge] = useState<number | null>(null);
  const isAdmin = useHasRole('admin', namespace);

  const chosen = after.kind === 'revision' ? after.revision : null;
  const canWrite = useHasRole('editor', namespace);
  const restorable = canWrite && chosen?.deleted === false && (newest.deleted || pair.to !== newest.revision);

  const show = (change: Partial<RevisionPair>): void => {
    // The address is read here because it may already contain a selection that is not rendered yet.
    const currentPair = pairOf(new URLSearchParams(window.location.search));
    write(paths.history(namespace, entryKey, { ...currentPair, ...change }));
  };
  const selected = revisions.find(({ revision }) => revision === pair.to);
  const hrefOf = (revision: number): string => paths.history(namespace, entryKey, { to: revision });

  return (
    <ListAndDetail
      label="Revisions"
      listHref={paths.history(namespace, entryKey)}
      isOpen={(query.get('to') ?? query.get('from')) !== null}
      head={notices}
      list={
        <>
          <Timeline
            revisions={revisions}
            newest={newest.revision}
            pair={pair}
            hrefOf={hrefOf}
            onOlder={onOlder}
            loading={loading}
            oldestKept={oldestKept}
          />
          <EarlierHistory namespace={namespace} entryKey={entryKey} messages={revisions.map(({ message }) => message)} />
        </>
      }
    >
      <div className="flex flex-1 flex-col gap-3 bg-ground px-4 py-3 sm:py-4 lg:min-h-0">
        {selected && <RevisionHeading revision={selected} source={sources.get(selected.version)} />}
        {newest.deleted ? (
          <Notice variant="info" title={`This key was deleted by ${newest.author}`}>
            {canWrite ? 'To bring the key back, choose a revision and restore it.' : null}
          </Notice>
        ) : null}
        {canWrite ? null : <Notice variant="info" title="As a viewer, you can compare revisions but not restore them." />}
        <Comparison
          pair={pair}
          before={before}
          after={after}
          choices={revisions.map(({ revision }) => revision)}
          onPair={show}
          onPurge={isAdmin && chosen?.deleted === false ? () => setRevisionToPurge(chosen.revision) : null}
          onRestore={restorable ? () => setRestoring(true) : null}
        />
      </div>
      {revisionToPurge === null ? null : (
        <Suspense>
          <PurgeDialog newest={newest} revision={revisionToPurge} onClose={() => setRevisionToPurge(null)} />
        </Suspense>
      )}
      {restoring && chosen !== null ? (
        <Restore
          newest={newest}
          chosen={chosen}
          onClose={() => setRestoring(false)}
          onRestored={() => write(paths.history(namespace, entryKey))}
        />
      ) : null}
    </ListAndDetail>
  );
}

/** Returns one side of the comparison, from the loaded list if it contains the revision, and otherwise with a separate request. */
function useSide(namespace: string, key: string, revision: number, loaded: readonly Revision[]): Side {
  const { api } = useConsole();
  const cached = loaded.find((each) => each.revision === revision);
  const query = useQuery({ ...revisionQuery(api, namespace, key, revision), enabled: revision > 0 && cached === undefined });
  if (revision === 0) return { kind: 'nothing' };
  const found = cached ?? query.data?.data;
  if (found?.purged === true || isConfmanError(query.error, 'revision-purged')) return { kind: 'purged' };
  if (found !== undefined) return { kind: 'revision', revision: found };
  return query.error === null ? { kind: 'loading' } : { kind: 'gone' };
}

/** Returns the program that has written each version. The audit knows it for as many changes as fit on one of its pages. */
function useWriteSources(namespace: string, key: string): ReadonlyMap<string, ReturnType<typeof sourceOf>> {
  const { api } = useConsole();
  const { data } = useInfiniteQuery({ ...auditQuery(api, { namespace, key }), meta: dependsOnEntry(namespace, key) });
  return useMemo(
    () =>
      new Map(
        data?.pages.flatMap((page) =>
          page.data.items
            .filter((event) => event.namespace === namespace)
            .map((event): [string, ReturnType<typeof sourceOf>] => [event.version, sourceOf(event.requestId)]),
        ),
      ),
    [data, namespace],
  );
}
