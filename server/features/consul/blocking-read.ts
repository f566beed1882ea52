/**
 * Blocking queries of Consul's protocol: reads that wait for a greater index. No client misses a change or sees the index fall, whichever
 * node it asks.
 */
import type { ConsistencyMode } from '../../../lib/contract/model.ts';
import { type Token, formatVersion, parseToken } from '../../../lib/contract/token.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import type { ReadFacts } from '../../services/errors.ts';
import type { PollTracker } from '../../services/streams/subscribers.ts';
import type { PathWaits } from '../../services/streams/path-waits.ts';
import { type PathMatches, type PathQuery, readPaths } from './read-paths.ts';

/** Largest random part by which a wait is extended, so that clients which began together are not all answered at once. */
const JITTER = 1 / 16;

/** The index that clients see. It is never 0, because a client that sends 0 does not wait. */
export function shownIndex({ index }: PathMatches): number {
  return Math.max(1, index);
}

/**
 * Responds at once if the index is greater than the caller's, otherwise after the next change or at the deadline.
 *
 * Without `?stale` every read is linearizable, and another one follows when the node becomes stale: its client then gets an error. With
 * `?stale`, the deadline comes early at a node that stays stale.
 *
 * An index below the caller's means that this node is behind, so a linearizable read follows. If that is below as well, the caller has seen
 * another history, and gets the response as it is.
 *
 * @param poller records each state that has nothing new for the caller
 */
export async function blockingRead(
  services: Services,
  waits: PathWaits,
  call: Call,
  query: PathQuery,
  { index, waitMs, mode: requestedMode }: { readonly index: number; readonly waitMs: number; readonly mode: ConsistencyMode },
  poller: Pick<PollTracker, 'has'>,
): Promise<ReadResult<readonly PathMatches[]>> {
  const { sources } = services;
  const deadlineMs = sources.monotonicMs() + waitMs + waitMs * JITTER * Math.random();
  const subject = query.kind === 'entry' ? { path: query.path, isPrefix: false } : { path: query.prefix, isPrefix: true };
  const wait = await waits.begin([subject], undefined, requestedMode === 'linearizable');
  const endSignal = services.waits.signal(call.disconnectSignal());
  /** Null if the query has to wait. A function of its own, so that the wait holds nothing that was read. */
  const readIfChanged = async (mode: ConsistencyMode): Promise<ReadResult<readonly PathMatches[]> | null> => {
    const read = await readPaths(services, withMode(call, mode), [query]);
    const currentIndex = Math.min(...read.data.map(shownIndex));
    if (currentIndex > index || (currentIndex < index && mode === 'linearizable')) return read;
    if (currentIndex < index) return readIfChanged('linearizable');
    poller.has(tokenOfState(read));
    return wait.hasExpired() || sources.monotonicMs() >= deadlineMs ? read : null;
  };
  try {
    for (;;) {
      const read = await readIfChanged(requestedMode);
      if (read !== null) return read;
      await wait.next(Math.max(0, deadlineMs - sources.monotonicMs()), endSignal.signal);
      services.waits.throwIfEnded(call.disconnectSignal());
    }
  } finally {
    endSignal.release();
    wait.end();
  }
}

/** The state of every group that was read. */
export function tokenOfState({ group, applied, also = [] }: ReadFacts): Token {
  return parseToken([{ group, applied }, ...also].map((part) => formatVersion(part.group, part.applied)).join(','));
}

/** `?stale` asks for no quorum, and does not waive a version token. */
export function withMode<C extends Call>(call: C, requested: ConsistencyMode): C {
  const mode = requested === 'eventual' && call.consistency.token.length > 0 ? 'read-your-writes' : requested;
  return { ...call, consistency: { ...call.consistency, mode } };
}
