'use client';

import { useQueries, useQuery } from '@tanstack/react-query';
import { useSearchParams } from 'next/navigation';
import type { ReactElement, ReactNode } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { formatNumber } from '../ui/format.ts';
import { ReadersCount, CLIENT_STATE_LABELS } from '../watch/readers-count.tsx';
import { paths } from '../shell/paths.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { buttonStyle } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { Link } from '../ui/link.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { Table, Td, TableHead } from '../ui/table.tsx';
import { CONDITION_LABELS, LOCKED_OUT_LABEL, rejectionText, unavailableText } from '../../lib/changes/restart-text.ts';
import { failureText } from '../../lib/contract/instances.ts';
import type { ReaderRow } from '../../lib/contract/schemas/readers.ts';
import { formatBareToken, parseToken } from '../../lib/contract/token.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import { rolloutQuery } from '../rollouts/queries.ts';
import { restartsQuery } from '../rollouts/restarts-query.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import type { UnavailableInstance } from '../../lib/contract/schemas/rollouts.ts';
import { useLayers } from '../policies/environment.tsx';
import { readersQuery } from '../watch/queries.ts';
import { useClients } from '../watch/clients-link.tsx';
import { PathHeader } from './path-header.tsx';
import { bareVersion } from '../shell/reads/freshness-badge.tsx';
import { VersionLine } from './version-line.tsx';
import { MatchingRows, useListFilter } from '../ui/list-filter.tsx';
import { polled } from '../shell/queries/depends-on.ts';

const TONES = { has: 'ok', told: 'neutral', behind: 'warn', stalled: 'bad', waiting: 'accent', held: 'warn', fallback: 'bad' } as const;

const CANDIDATES_MAX = 1000;
const SEARCH_REFRESH_MS = 5000;

/** Returns, by the name of each client that runs the candidate of a rollout here or in a source, the name of its change request. */
function useCandidates(namespace: string, key: string | undefined): ReadonlyMap<string, string> {
  const { api } = useConsole();
  const layers = useLayers([namespace]);
  const requests = useOpenRequests().filter(
    (one) => layers.includes(one.namespace) && isActive(one.rollout?.state) && (key === undefined || one.keys?.includes(key) === true),
  );
  const rollouts = useQueries({ queries: requests.map((request) => rolloutQuery(api, request, CANDIDATES_MAX)) });
  return new Map(
    requests.flatMap((request, at) => {
      const isOwn = request.namespace === namespace;
      // A source lists the instances of all its consumers, with services such as `web@shop/prod`, or a hash after a long name.
      const isHere = (service = ''): boolean => isOwn || service.endsWith(`@${namespace}`) || /@[\da-f]{12}$/.test(service);
      return (rollouts[at]?.data?.data.instances ?? [])
        .filter(({ status, service }) => (status === 'accepted' || status === 'applying') && isHere(service))
        .map(({ name }) => [name, `${isOwn ? '' : `${request.namespace} `}#${request.number}`] as const);
    }),
  );
}

/** Page with the clients of a namespace, or of one of its keys: what each runs, and since when. */
export function ClientsPage({ namespace, requestsBar }: { readonly namespace: string; readonly requestsBar: ReactNode }): ReactElement {
  const { api } = useConsole();
  const key = useSearchParams().get('key') ?? undefined;
  const query = useClients(namespace, key, undefined);
  const list = query.data?.data;
  const { search, renderField } = useListFilter('Filter clients');
  const total = list === undefined ? 0 : list.counts.has + list.counts.told + list.counts.behind;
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
  const candidates = useCandidates(namespace, key);
  const unavailable = new Map(useQuery(restartsQuery(api, namespace)).data?.data.unavailable?.map((one) => [one.name, one]));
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
                <TableHead columns={['Client', 'Status', 'In use', 'Since', 'Last report']} />
                <tbody>
                  {shown.map((row) => (
                    <ClientRow key={row.name} row={row} candidate={candidates.get(row.name)} unavailable={unavailable.get(row.name)} />
                  ))}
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

interface ClientRowProps {
  readonly row: ReaderRow;
  readonly candidate: string | undefined;
  readonly unavailable: UnavailableInstance | undefined;
}

function ClientRow({ row, candidate, unavailable }: ClientRowProps): ReactElement {
  const { name, revision, has, since, reportedAt, connected, condition, failure, rejected } = row;
  const state = row.stalled ? 'stalled' : (row.state ?? 'told');
  return (
    <tr className="tnum text-ink-soft">
      <Td className="font-mono text-[0.8125rem] text-ink">{name}</Td>
      <Td>
        {row.lockedOut === true ? (
          <Badge tone="bad">{LOCKED_OUT_LABEL}</Badge>
        ) : unavailable !== undefined && condition === undefined ? (
          <Badge tone={unavailable.state === 'failing' ? 'bad' : 'accent'}>{unavailableText(unavailable)}</Badge>
        ) : candidate !== undefined && condition === undefined && !row.stalled ? (
          <Badge tone="accent">Running the candidate of {candidate}</Badge>
        ) : rejected !== undefined && condition === undefined ? null : (
          <Badge tone={TONES[condition ?? state]}>
            {condition === undefined ? CLIENT_STATE_LABELS[state] : CONDITION_LABELS[condition]}
          </Badge>
        )}{' '}
        {rejected === undefined ? failure && failureText(failure) : <Badge tone="bad">{rejectionText(rejected)}</Badge>}{' '}
        {connected ? null : <Badge>disconnected</Badge>}
      </Td>
      <Td>
        {revision !== null
          ? `Revision ${formatNumber(revision)}`
          : has === null
            ? 'Unknown'
            : `Version ${bareVersion(formatBareToken(parseToken(has)), Infinity)}`}
        {candidate === undefined ? null : ` with the changes of ${candidate}`}
      </Td>
      <Td>{since === null ? null : <Ago time={since} />}</Td>
      <Td>{reportedAt === null ? 'Does not report' : <Ago time={reportedAt} />}</Td>
    </tr>
  );
}
