'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useMemo, useState } from 'react';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import type { FirstFailure } from '../../shell/reads/read-state.ts';
import { readState } from '../../shell/reads/read-state.ts';
import { useMay } from '../../shell/permissions.ts';
import { useLoadMore } from '../../shell/queries/use-load-more.ts';
import { EmptyState } from '../../ui/empty-state.tsx';
import { formatNumber, pluralize } from '../../ui/format.ts';
import { DeletedTable } from './deleted-table.tsx';
import { Button } from '../../ui/button.tsx';
import { TextInput } from '../../ui/field.tsx';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import type { Revision } from '../../../lib/contract/model.ts';
import { deletedQuery } from '../queries/history.ts';
import { NamespaceHeader } from '../namespace-header.tsx';
import { VersionLine } from '../version-line.tsx';
import { LastValue, RestoreLast } from './last-value.tsx';

/** Page with the deleted keys of a namespace: their last values, a button that restores them, and links to their histories. */
export function DeletedPage({ namespace, failure }: { readonly namespace: string; readonly failure: FirstFailure | null }): ReactElement {
  const { reader } = useConsole();
  const options = deletedQuery(reader, namespace);
  const list = useInfiniteQuery(options);
  const more = useLoadMore(list, options.queryKey);
  const [filter, setFilter] = useState('');
  const [restoring, setRestoring] = useState<Revision | null>(null);
  const writes = useMay('editor', namespace);
  const loaded = useMemo(() => list.data?.pages.flatMap(({ data }) => data.items) ?? [], [list.data]);
  const wanted = filter.trim().toLowerCase();
  const shown = wanted === '' ? loaded : loaded.filter(({ key }) => key.toLowerCase().includes(wanted));
  const state = readState(list, failure);
  const read = list.data?.pages[0]?.meta;
  return (
    <>
      <NamespaceHeader namespace={namespace} current="deleted" />
      <div className="flex flex-wrap items-center gap-2 border-b px-4 py-2">
        <TextInput
          type="search"
          value={filter}
          onChange={(event) => setFilter(event.target.value)}
          placeholder="Filter deleted keys"
          aria-label="Filter deleted keys"
          className="w-64 max-sm:flex-1"
        />
        <output className="tnum text-xs text-ink-faint">
          {list.data === undefined ? null : countText(shown.length, loaded.length, list.hasNextPage)}
        </output>
      </div>
      <ReadNotices state={state} queryKey={options.queryKey} data={list.data} className="px-4 py-3" />
      {list.data === undefined ? (
        state.failure === null ? (
          <SkeletonLines lines={6} className="p-4" />
        ) : null
      ) : loaded.length === 0 && !list.hasNextPage ? (
        <EmptyState title="No deleted keys" lead="Deleted keys are listed here for as long as their history is kept." />
      ) : (
        <div className="scroll-thin min-h-0 flex-1 overflow-auto">
          {shown.length === 0 && wanted !== '' ? (
            <p className="p-4 text-sm text-ink-soft">No deleted key matches “{filter.trim()}”.</p>
          ) : (
            <DeletedTable
              namespace={namespace}
              deletions={shown}
              renderValue={(deletion) => <LastValue key={deletion.revision} deletion={deletion} />}
              onRestore={writes ? setRestoring : null}
            />
          )}
          {more.load === null ? null : (
            <div className="p-3">
              <Button size="sm" disabled={more.isLoading} onClick={more.load}>
                Show more
              </Button>
            </div>
          )}
        </div>
      )}
      <VersionLine read={read} namespaces={[namespace]} />
      {restoring === null ? null : <RestoreLast deletion={restoring} onClose={() => setRestoring(null)} />}
    </>
  );
}

function countText(shown: number, all: number, more: boolean): string {
  return shown === all
    ? `${pluralize(all, 'deleted key', 'deleted keys')}${more ? ' so far' : ''}`
    : `${formatNumber(shown)} of ${pluralize(all, 'deleted key', 'deleted keys')}`;
}
