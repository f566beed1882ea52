'use client';

import { useQuery } from '@tanstack/react-query';
import { useSearchParams } from 'next/navigation';
import type { ReactElement, ReactNode } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { formatNumber } from '../ui/format.ts';
import { ReadersCount } from '../watch/readers-count.tsx';
import { paths } from '../shell/paths.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { buttonStyle } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { Link } from '../ui/link.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { Table, Td, TableHead } from '../ui/table.tsx';
import { detailsText, runningText, statusText } from '../../lib/changes/client-text.ts';
import { countIn } from '../../lib/contract/client-status.ts';
import type { ReaderRow } from '../../lib/contract/schemas/readers.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { STATUS_TONES } from '../watch/status-tones.ts';
import { readersQuery } from '../watch/queries.ts';
import { useClients } from '../watch/clients-link.tsx';
import { PathHeader } from './path-header.tsx';
import { VersionLine } from './version-line.tsx';
import { MatchingRows, useListFilter } from '../ui/list-filter.tsx';
import { polled } from '../shell/queries/depends-on.ts';

const SEARCH_REFRESH_MS = 5000;

/** Page with the clients of a namespace, or of one of its keys: the status of each, and what it runs. */
export function ClientsPage({ namespace, requestsBar }: { readonly namespace: string; readonly requestsBar: ReactNode }): ReactElement {
  const { api } = useConsole();
  const key = useSearchParams().get('key') ?? undefined;
  const query = useClients(namespace, key, undefined);
  const list = query.data?.data;
  const { search, renderField } = useListFilter('Filter clients');
  const total = list === undefined ? 0 : countIn(list.statuses);
  const isPartial = total > (list?.readers.length ?? 0);
  // Only the node can find the clients that its list leaves out.
  const found = useQuery({
    queryKey: ['client-search', namespace, key, search],
    queryFn: async ({ signal }) => api.client.readers.list(namespace, { ...api.options(), key, search, signal }),
    enabled: isPartial && search !== '',
    ...polled(SEARCH_REFRESH_MS),
    gcTime: 0,
  });
  const foundRows = isPartial && found.isSuccess ? found.data.data.readers : undefined;
  return (
    <>
      <PathHeader path={namespace} current="Clients" />
      <ReadNotices state={readState(query, null)} queryKey={readersQuery(api, namespace, key, undefined).queryKey} className="px-4 py-3" />
      {list === undefined ? (
        query.isError ? null : (
          <SkeletonLines className="p-4" />
        )
      ) : list.readers.length + list.missing.length === 0 ? (
        <EmptyState
          title="No clients"
          lead={
            key === undefined
              ? 'Programs appear here while they watch this namespace, for example with confman run or confman render.'
              : 'No client is watching this key.'
          }
        />
      ) : (
        <div className="scroll-thin min-h-0 flex-1 overflow-auto">
          <div className="flex min-h-13 flex-wrap items-center gap-3 border-b px-4 py-2 text-sm">
            {key === undefined ? null : <span className="font-mono font-medium">{key}</span>}
            {renderField(list.readers.length, 'w-56')}
            <ReadersCount list={list} />
            {isPartial && foundRows === undefined ? (
              <span className="text-xs text-ink-faint">
                Only {formatNumber(list.readers.length)} are listed.{' '}
                {found.isError ? 'The others could not be searched.' : 'The filter finds the others.'}
              </span>
            ) : null}
            {key === undefined ? null : (
              <Link href={paths.clients(namespace)} className={cx(buttonStyle({ size: 'sm' }), 'ml-auto')}>
                Show all keys
              </Link>
            )}
          </div>
          <MatchingRows rows={foundRows ?? list.readers} search={search} textsOf={({ name }) => [name]}>
            {(shown) => (
              <Table label="Clients" className="whitespace-nowrap">
                <TableHead columns={['Client', 'Status', 'In use', 'Confirmed', 'Last report']} />
                <tbody>
                  {[...groupBy(shown, ({ name }) => name).values()].flatMap((namesakes) =>
                    namesakes.map((row, at) => <ClientRow key={`${row.name} ${at}`} row={row} namespace={namespace} />),
                  )}
                </tbody>
              </Table>
            )}
          </MatchingRows>
        </div>
      )}
      {requestsBar}
      <VersionLine read={query.data?.meta} namespaces={[]} />
    </>
  );
}

function ClientRow({ row, namespace }: Readonly<{ row: ReaderRow; namespace: string }>): ReactElement {
  const { name, status, running, revision, has, since, reportedAt } = row;
  // `since` dates the confirmed values, which need not be those in use.
  const runsConfirmed = running !== null && (revision === null ? running.version === has : running.revision === revision);
  return (
    <tr className="tnum text-ink-soft">
      <Td className="font-mono text-[0.8125rem] text-ink">{name}</Td>
      <Td>
        <Badge tone={STATUS_TONES[status]}>{statusText(row, namespace)}</Badge>
        {detailsText(row)}
      </Td>
      <Td className="first-letter:uppercase">{runningText(row, namespace)}</Td>
      <Td>{since === null || !runsConfirmed || running.candidates.length > 0 ? null : <Ago time={since} />}</Td>
      <Td>{reportedAt !== null ? <Ago time={reportedAt} /> : row.connected ? 'Does not report' : null}</Td>
    </tr>
  );
}
