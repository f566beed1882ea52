'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { type ReactElement, useMemo, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useHasRole } from '../shell/permissions.ts';
import { useLoadMore } from '../shell/queries/use-load-more.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { formatNumber, pluralize } from '../ui/format.ts';
import { Button } from '../ui/button.tsx';
import { FilterInput } from '../ui/field.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { Revision } from '../../lib/contract/model.ts';
import { deletedQuery } from '../entries/queries/history.ts';
import { PathHeader } from '../entries/path-header.tsx';
import { VersionLine } from '../entries/version-line.tsx';
import { LastValue, RestoreLast } from './last-value.tsx';
import { Link } from '../ui/link.tsx';
import { TypeTag } from '../entries/type-tag.tsx';
import { paths } from '../shell/paths.ts';
import { Ago } from '../ui/time.tsx';
import { cx } from '../ui/cx.ts';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { tableStyle } from '../ui/table-style.ts';

/** Page with the deleted keys of a namespace: their last values, a button that restores them, and links to their histories. */
export function DeletedPage({ namespace, failure }: { readonly namespace: string; readonly failure: FirstFailure | null }): ReactElement {
  const { api } = useConsole();
  const options = deletedQuery(api, namespace);
  const list = useInfiniteQuery(options);
  const more = useLoadMore(list, options.queryKey);
  const [filter, setFilter] = useState('');
  const [restoring, setRestoring] = useState<Revision | null>(null);
  const canWrite = useHasRole('editor', namespace);
  const loaded = useMemo(() => list.data?.pages.flatMap(({ data }) => data.items) ?? [], [list.data]);
  const needle = filter.trim().toLowerCase();
  const shown = needle === '' ? loaded : loaded.filter(({ key }) => key.toLowerCase().includes(needle));
  const state = readState(list, failure);
  const read = list.data?.pages[0]?.meta;
  return (
    <>
      <PathHeader path={namespace} current="Deleted" />
      <div className="flex flex-wrap items-center gap-2 border-b px-4 py-2">
        <FilterInput
          label="Filter deleted keys"
          value={filter}
          onChange={(event) => setFilter(event.target.value)}
          className="w-64 max-sm:flex-1"
        />
        <output className="tnum text-xs text-ink-faint">
          {list.data === undefined ? null : countText(shown.length, loaded.length, list.hasNextPage)}
        </output>
      </div>
      <ReadNotices state={state} queryKey={options.queryKey} className="px-4 py-3" />
      {list.data === undefined ? (
        state.failure === null ? (
          <SkeletonLines lines={6} className="p-4" />
        ) : null
      ) : loaded.length === 0 && !list.hasNextPage ? (
        <EmptyState title="No deleted keys" lead="Deleted keys are listed here for as long as their history is kept." />
      ) : (
        <div className="scroll-thin min-h-0 flex-1 overflow-auto">
          {shown.length === 0 && needle !== '' ? (
            <p className="p-4 text-sm text-ink-soft">No deleted key matches “{filter.trim()}”.</p>
          ) : (
            <DeletedTable namespace={namespace} deletions={shown} onRestore={canWrite ? setRestoring : null} />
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

function countText(shown: number, total: number, hasMore: boolean): string {
  return shown === total
    ? `${pluralize(total, 'deleted key', 'deleted keys')}${hasMore ? ' so far' : ''}`
    : `${formatNumber(shown)} of ${pluralize(total, 'deleted key', 'deleted keys')}`;
}

interface DeletedTableProps {
  readonly namespace: string;
  readonly deletions: readonly Revision[];
  /** Restores a key; null if the user may not do this. */
  readonly onRestore: ((deletion: Revision) => void) | null;
}

/** Table of deleted keys with their last values, and links to their histories. */
function DeletedTable({ namespace, deletions, onRestore }: DeletedTableProps): ReactElement {
  return (
    <Table label={`Deleted keys of ${namespace}`} className="table-fixed">
      <TableHead columns={['Key', 'Last value']}>
        <Th className="w-24 max-sm:hidden">Type</Th>
        <Th className="w-28 max-sm:hidden">Deleted</Th>
        <Th className="w-36 max-md:hidden">By</Th>
        <Th className="max-xl:hidden">Message</Th>
        <Th className="w-24">
          <span className="sr-only">Restore</span>
        </Th>
      </TableHead>
      <tbody>
        {deletions.map((deletion) => (
          <tr key={deletion.key} className={cx('relative focus-within:bg-ink/5', tableStyle.row)}>
            <Td className="truncate">
              <Link
                href={paths.history(namespace, deletion.key, deletion.revision > 1 ? { to: deletion.revision - 1 } : undefined)}
                title={deletion.key}
                className="font-mono text-[0.8125rem] after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
              >
                {deletion.key}
              </Link>
            </Td>
            <Td>
              <LastValue key={deletion.revision} deletion={deletion} />
            </Td>
            <Td className="max-sm:hidden">
              <TypeTag type={deletion.type} />
            </Td>
            <Td className="tnum text-ink-soft max-sm:hidden">
              <Ago time={deletion.time} />
            </Td>
            <Td className="truncate text-ink-soft max-md:hidden" title={deletion.author}>
              {deletion.author}
            </Td>
            <Td className="truncate text-ink-soft max-xl:hidden" title={deletion.message}>
              {deletion.message}
            </Td>
            <Td className="text-right">
              {onRestore === null || deletion.revision < 2 ? null : (
                <Button size="sm" className="relative z-1" aria-label={`Restore ${deletion.key}`} onClick={() => onRestore(deletion)}>
                  Restore
                </Button>
              )}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
