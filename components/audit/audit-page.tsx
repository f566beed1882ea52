'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { Download, Eraser, Radio } from 'lucide-react';
import { type ReactElement, Suspense, useMemo, useRef, useState } from 'react';
import { reachesExpired } from '../../lib/contract/audit-text.ts';
import { useAddress } from '../shell/navigation/use-address.ts';
import { isClusterAdmin } from '../shell/administers.ts';
import { formatNumber, pluralize } from '../ui/format.ts';
import { AuditFilters } from './audit-filters.tsx';
import { AuditTable } from './audit-table.tsx';
import { FILTER_LABELS, NAMED_FIELDS, type NamedField, filterText, namesLike } from './describe.ts';
import { EventDetail } from './event-detail.tsx';
import { EmptyState } from '../ui/empty-state.tsx';
import { paths } from '../shell/paths.ts';
import { Moment, useZoneChoice } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { isForPage, usePageKeys } from '../ui/page-keys.ts';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { AUDIT_FIELDS, type AuditFilter, auditFilterFrom } from './filter.ts';
import { auditQuery } from './queries.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useLive, useStaleness } from '../shell/live/live-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useLoadMore } from '../shell/queries/use-load-more.ts';
import { COUNTED_MAX, type NewEvents, useNewEvents } from './use-new-events.ts';
import { useExport } from './use-export.tsx';
import { ConsolePage } from '../shell/console-page.tsx';
import { FOR_INPUT, dependsOn } from '../shell/queries/depends-on.ts';

const RedactDialog = lazyPart(async () => (await import('./redact-dialog.tsx')).RedactDialog);

/** Page with all changes to the cluster. They can be filtered, followed live, opened and exported. */
export function AuditPage({ failure }: { readonly failure: FirstFailure | null }): ReactElement {
  const { api, session } = useConsole();
  const { query: address, write } = useAddress();
  // The filter stays the same object as long as its content is the same. Whether the page follows new events is not part of it.
  const filterJson = JSON.stringify(auditFilterFrom((name) => address.get(name)));
  const filter = useMemo(() => JSON.parse(filterJson) as AuditFilter, [filterJson]);
  const following = address.get('live') !== 'off';
  const options = auditQuery(api, filter);
  // While the page follows new events, it counts them instead of saying that it is out of date.
  const list = useInfiniteQuery(following ? { ...options, meta: dependsOn(() => false) } : options);
  const more = useLoadMore(list, options.queryKey);
  const events = useMemo(() => list.data?.pages.flatMap(({ data }) => data.items) ?? [], [list.data]);
  const newEvents = useNewEvents(filter, following, list);
  // A later page asks only the groups that have more events.
  const oldestKept = list.data?.pages[0]?.data.oldestKept ?? null;
  const expiry = reachesExpired(filter.from, oldestKept) ? <ExpiryNote oldestKept={oldestKept} /> : null;
  const [openId, setOpenId] = useState<string | null>(null);
  const exporting = useExport(filter);
  const search = useSearchShortcut();
  const { choice } = useZoneChoice();
  const state = readState(list, failure);
  const groupCount = useLive().status?.groups.length ?? 1;

  // The address is read here because it may already contain a selection that is not rendered yet.
  const navigate = (next: (current: AuditFilter) => AuditFilter, live?: boolean): void => {
    const current = new URLSearchParams(window.location.search);
    const nextFilter = next(auditFilterFrom((name) => current.get(name)));
    write(addressOf(nextFilter, live ?? current.get('live') !== 'off'));
  };
  const change = (part: AuditFilter): void =>
    navigate((current) => auditFilterFrom((name) => ({ ...current, ...part })[name as keyof AuditFilter]));
  const clear = (): void => navigate(() => ({}));

  return (
    <ConsolePage
      fit="list"
      title="Audit"
      lead={
        session.scope !== null
          ? 'Every change to the namespaces that you may read, newest first.'
          : groupCount > 1
            ? `Every change to this cluster, newest first, across all ${formatNumber(groupCount)} groups.`
            : 'Every change to this cluster, newest first.'
      }
      read={list.data?.pages[0]?.meta}
      actions={
        <>
          <LiveSwitch on={following} onChange={(on) => navigate((current) => current, on)} />
          <RedactButton />
          <Button onClick={exporting.start} disabled={exporting.running} title="Export all matching events as NDJSON, one per line">
            <Download aria-hidden />
            Export
          </Button>
        </>
      }
      below={<AuditFilters filter={filter} utc={choice === 'utc'} search={search} onChange={change} onClear={clear} />}
    >
      {exporting.notice}
      <ReadNotices state={state} queryKey={options.queryKey} className="border-b p-3" />
      <NewEventsBar {...newEvents} />
      <div className="scroll-thin relative flex-1 sm:min-h-0 sm:overflow-auto">
        {list.data === undefined ? (
          state.failure === null ? (
            <SkeletonLines lines={10} className="p-4" />
          ) : null
        ) : events.length === 0 && !list.hasNextPage ? (
          <NoEvents filter={filter} expiry={expiry} onClear={clear} onFilter={change} />
        ) : (
          <>
            <AuditTable
              events={events}
              grouped={groupCount > 1}
              open={openId}
              onOpen={setOpenId}
              renderDetail={(event) => <EventDetail event={event} filter={filter} onFilter={change} />}
            />
            <ListFooter
              found={events.length > 0}
              filtered={Object.keys(filter).length > 0}
              expiry={expiry}
              loading={more.isLoading}
              onMore={more.load}
            />
          </>
        )}
      </div>
    </ConsolePage>
  );
}

function RedactButton(): ReactElement | null {
  const [isOpen, setOpen] = useState(false);
  if (!isClusterAdmin(useConsole().session)) return null;
  return (
    <>
      <Button variant="quiet" onClick={() => setOpen(true)}>
        <Eraser aria-hidden />
        Redact
      </Button>
      <Suspense>{isOpen ? <RedactDialog onClose={() => setOpen(false)} /> : null}</Suspense>
    </>
  );
}

function addressOf(filter: AuditFilter, live: boolean): string {
  const parameters = new URLSearchParams();
  for (const field of AUDIT_FIELDS) if (filter[field] !== undefined) parameters.set(field, filter[field]);
  if (!live) parameters.set('live', 'off');
  const query = parameters.toString();
  return query === '' ? paths.audit : `${paths.audit}?${query}`;
}

/** Focuses the search when `/` is pressed, unless the user is typing. */
function useSearchShortcut() {
  const field = useRef<HTMLInputElement>(null);
  usePageKeys((event) => {
    if (event.key !== '/' || !isForPage(event)) return;
    event.preventDefault();
    field.current?.focus();
  });
  return field;
}

function LiveSwitch({ on, onChange }: { readonly on: boolean; readonly onChange: (on: boolean) => void }): ReactElement {
  const { connection, partial } = useLive();
  const staleness = useStaleness();
  const lost = on && (staleness !== null || partial);
  return (
    <Button
      role="switch"
      aria-checked={on}
      onClick={() => onChange(!on)}
      title={
        lost
          ? staleness === null || (partial && connection !== 'lost')
            ? 'A group cannot be reached. Its new events will appear when it is back.'
            : `${staleness.node} ${staleness.cause}, so new events are delayed.`
          : on
            ? 'New events are counted as they arrive. Click to stop.'
            : 'New events are not shown. Click to follow them.'
      }
      className={cx(on && !lost && 'border-ok/40 bg-ok-wash text-ok', lost && 'border-warn/40 bg-warn-wash text-warn')}
    >
      <Radio aria-hidden />
      Live
    </Button>
  );
}

/** Number of new events. They are only counted until the user asks for them, so that the list does not move while somebody reads it. */
function NewEventsBar({ count, show }: NewEvents): ReactElement {
  return (
    <output className={cx('block shrink-0 bg-surface', count > 0 && 'border-b')}>
      {count === 0 ? null : (
        <button
          type="button"
          data-testid="out-of-date"
          onClick={() => void show()}
          className="flex w-full items-center justify-center gap-2 bg-accent-wash px-4 py-1.5 text-sm font-medium text-accent hover:underline"
        >
          {count > COUNTED_MAX ? `More than ${formatNumber(COUNTED_MAX)} new events` : pluralize(count, 'new event', 'new events')}
          <span aria-hidden>·</span>
          Show
        </button>
      )}
    </output>
  );
}

function ExpiryNote({ oldestKept }: { readonly oldestKept: string }): ReactElement {
  return (
    <p className="text-xs text-ink-faint">
      Older events are no longer kept. The oldest one is from <Moment time={oldestKept} />
    </p>
  );
}

interface NoEventsProps {
  readonly filter: AuditFilter;
  readonly expiry: ReactElement | null;
  readonly onClear: () => void;
  readonly onFilter: (part: AuditFilter) => void;
}

function NoEvents({ filter, expiry, onClear, onFilter }: NoEventsProps): ReactElement {
  const filters = filterText(filter);
  if (filters === '')
    return (
      <EmptyState
        title={expiry === null ? 'No events yet' : 'No events'}
        lead="Changes to entries, namespaces, API keys and members will appear here."
      >
        {expiry}
      </EmptyState>
    );
  return (
    <EmptyState title="No matching events" lead={`Filters: ${filters}.`}>
      <div className="flex flex-col items-center gap-3">
        {expiry}
        {NAMED_FIELDS.map((field) =>
          filter[field] === undefined ? null : <Suggestions key={field} field={field} text={filter[field]} onFilter={onFilter} />,
        )}
        <Button onClick={onClear}>Clear all filters</Button>
      </div>
    </EmptyState>
  );
}

const SUGGESTIONS_MAX = 5;

/** Similar names for a field in which only a complete name matches. */
function Suggestions({
  field,
  text,
  onFilter,
}: {
  readonly field: NamedField;
  readonly text: string;
  readonly onFilter: (part: AuditFilter) => void;
}): ReactElement | null {
  const { api } = useConsole();
  const { data } = useInfiniteQuery({ ...auditQuery(api, { search: text }), meta: FOR_INPUT });
  const names = namesLike(data?.pages.flatMap((page) => page.data.items) ?? [], field, text).slice(0, SUGGESTIONS_MAX);
  if (names.length === 0) return null;
  return (
    <div className="flex flex-wrap items-center justify-center gap-2 text-sm text-ink-soft">
      {FILTER_LABELS[field]}: did you mean
      {names.map((name) => (
        <Button key={name} size="sm" onClick={() => onFilter({ [field]: name })} className="font-mono">
          {name}
        </Button>
      ))}
    </div>
  );
}

interface ListFooterProps {
  readonly found: boolean;
  readonly filtered: boolean;
  readonly expiry: ReactElement | null;
  readonly loading: boolean;
  readonly onMore: (() => void) | null;
}

function ListFooter({ found, filtered, expiry, loading, onMore }: ListFooterProps): ReactElement {
  return (
    <div className="flex flex-wrap items-center gap-x-3 p-4 text-xs text-ink-faint sm:px-6">
      {onMore === null ? (
        <>
          <p>{filtered ? 'These are all events that match.' : 'These are all events.'}</p>
          {expiry}
        </>
      ) : (
        <>
          {found ? null : <p>Nothing found in the latest events.</p>}
          <Button size="sm" onClick={onMore} disabled={loading}>
            {loading ? 'Loading older events' : found ? 'Show older events' : 'Search older events'}
          </Button>
        </>
      )}
    </div>
  );
}
