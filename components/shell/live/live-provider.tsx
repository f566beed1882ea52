'use client';

import { useQueryClient } from '@tanstack/react-query';
import { usePathname, useRouter } from 'next/navigation';
import type { ReactElement, ReactNode } from 'react';
import { createContext, useContext, useEffect, useEffectEvent, useState, useSyncExternalStore } from 'react';
import { needsAttention } from '../../cluster/attention.ts';
import { StatusButton } from '../../cluster/status-button.tsx';
import { ClusterStrip } from '../../cluster/status-strip.tsx';
import { paths } from '../paths.ts';
import { useNow } from '../../ui/time.tsx';
import type { Answer } from '../../../lib/client/types.ts';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import type { WatchEvent } from '../../../lib/contract/schemas/audit.ts';
import type { MovesEvent, Registry } from '../../../lib/contract/schemas/shards.ts';
import { refreshWhole } from '../../entries/queries/compare.ts';
import { keys } from '../queries/keys.ts';
import { invalidateMatrices } from '../../entries/queries/matrix.ts';
import { catchUp } from './catch-up.ts';
import { useConsole } from '../console-provider.tsx';
import { EntryLists } from '../../entries/queries/entry-lists.ts';
import type { LiveState } from './live-stream.ts';
import { LiveStream } from './live-stream.ts';
import { LeaderReads, NodeLag } from './node-lag.tsx';
import { followPurge } from '../../entries/queries/purge.ts';

/** Time span of the chart in the strip. */
const STRIP_MS = 60_000;

const Context = createContext<LiveStream | null>(null);

/** Returns the live status of the cluster, and the state of the event stream. */
export function useLive(): LiveState {
  const stream = useContext(Context);
  if (stream === null) throw new Error('useLive is for pages below the console layout');
  return useSyncExternalStore(stream.subscribe, stream.state, stream.state);
}

/** Calls `onEvent` for every event of the stream, no matter which tab holds it. */
export function useLiveEvents(onEvent: (event: string, data: unknown) => void): void {
  const stream = useContext(Context);
  const heard = useEffectEvent(onEvent);
  useEffect(() => stream?.listen((event, data) => heard(event, data)), [stream]);
}

/** Updates the page after events: the cluster's status, and everything that changes in the configuration. */
export function LiveProvider({
  first,
  renderedAt,
  children,
}: {
  readonly first: ClusterStatus | null;
  readonly renderedAt: number;
  readonly children: ReactNode;
}): ReactElement {
  const { reader, clusterId } = useConsole();
  const queries = useQueryClient();
  const router = useRouter();
  const [purges] = useState(() => new Set<string>());
  const [lists] = useState(() => new EntryLists(queries, reader));
  const [stream] = useState(
    () =>
      new LiveStream(reader.client, `confman-events-${clusterId}`, first, renderedAt, {
        onStart: (token) => catchUp(queries, token),
        onGap: () => void queries.invalidateQueries(),
        onEvent: (event, data) => {
          if (event === 'change') invalidateChanged((data as WatchEvent).changes);
          if (event === 'request') void queries.invalidateQueries({ queryKey: ['requests'] });
          if (event === 'moves') takeMoves(data as MovesEvent);
          if (event === 'audit') invalidateToldBy(data as AuditEvent);
        },
      }),
  );

  /** Updates the progress of moves in the cached registry. If the events belong to a newer registry, that is read instead. */
  function takeMoves({ epoch, moves }: MovesEvent): void {
    const known = queries.getQueryData<Answer<Registry>>(keys.registry());
    if (known === undefined || epoch < known.data.epoch) return;
    if (epoch > known.data.epoch) void queries.invalidateQueries({ queryKey: keys.registry() });
    else queries.setQueryData(keys.registry(), { ...known, data: { ...known.data, moves } });
  }

  function invalidateToldBy({ action, namespace, version }: AuditEvent): void {
    // A purge has an event for each revision. The router keeps the data of visited pages too.
    if (action === 'config.purged' && !purges.has(version)) {
      purges.add(version);
      void followPurge(queries, reader).then(() => router.refresh());
    }
    if (action === 'message.redacted') void queries.invalidateQueries().then(() => router.refresh());
    if (action === 'config.described' && namespace !== null) {
      invalidateMatrices(queries, namespace);
      void queries.invalidateQueries({ queryKey: ['entry', namespace] });
    }
    if (action.startsWith('policy.'))
      for (const queryKey of [keys.policies(), ['matrix'], ['requests']]) void queries.invalidateQueries({ queryKey });
    if (action.startsWith('key.')) void queries.invalidateQueries({ queryKey: keys.apiKeys() });
    if (!/^(?:group|routes|move|range)\./.test(action)) return;
    for (const queryKey of [keys.registry(), keys.moveTimes(), ['placement']]) void queries.invalidateQueries({ queryKey });
  }

  function invalidateChanged(changes: WatchEvent['changes']): void {
    const namespaces = new Set(changes.map(({ namespace }) => namespace));
    void queries.invalidateQueries({ queryKey: keys.latest() });
    for (const namespace of namespaces) {
      const here = changes.filter((change) => change.namespace === namespace);
      const changed = here.some(({ key }) => key === null) ? null : here.flatMap(({ key }) => (key === null ? [] : [key]));
      lists.changed(namespace, changed);
      void queries.invalidateQueries({ queryKey: ['requests', 'one', namespace] });
      invalidateMatrices(queries, namespace);
      void refreshWhole(queries, reader, namespace, changed);
      void queries.invalidateQueries({ queryKey: keys.namespace(namespace) });
      void queries.invalidateQueries({ queryKey: keys.deleted(namespace) });
      void queries.invalidateQueries({ queryKey: keys.changes(namespace) });
    }
    for (const { namespace, key } of changes) {
      if (key === null) continue;
      void queries.invalidateQueries({ queryKey: keys.entry(namespace, key) });
      void queries.invalidateQueries({ queryKey: keys.history(namespace, key) });
    }
    // Changing a value does not affect the list of namespaces, but creating or deleting a key changes its counts.
    if (changes.some(({ previousRevision, op }) => op !== 'put' || previousRevision === null))
      void queries.invalidateQueries({ queryKey: keys.namespaces() });
  }

  useEffect(() => {
    const ending = new AbortController();
    void stream.run(ending.signal);
    return () => ending.abort();
  }, [stream]);

  const { status, connection } = useSyncExternalStore(stream.subscribe, stream.state, stream.state);
  return (
    <Context value={stream}>
      <NodeLag status={connection === 'lost' ? null : status}>{children}</NodeLag>
    </Context>
  );
}

/** Pages that always show the whole state of the cluster, because they are about it. */
const IN_FULL = [paths.cluster, paths.lab, paths.shards()];

/**
 * State of the cluster. It is a word in the bar if everything is well. If there is a problem, or the page is about the cluster, it is a
 * strip below the bar.
 */
export function LiveStatus({ place }: { readonly place: 'bar' | 'strip' }): ReactElement | null {
  const live = useLive();
  const path = usePathname();
  const now = useNow(1000);
  const nowMs = Math.max(now, live.statusAtMs ?? 0);
  const inFull = IN_FULL.includes(path) || needsAttention({ ...live, nowMs });
  if (place === 'bar') return inFull ? null : <StatusButton status={live.status} live={live.connection === 'live'} />;
  return (
    <>
      {inFull ? (
        <ClusterStrip
          status={live.status}
          connection={live.connection}
          ageMs={live.statusAtMs === null ? null : nowMs - live.statusAtMs}
          samples={live.samples.filter(({ atMs }) => atMs > nowMs - STRIP_MS * 1.5)}
          nowMs={nowMs}
          spanMs={STRIP_MS}
        />
      ) : null}
      <LeaderReads status={live.status} />
    </>
  );
}
