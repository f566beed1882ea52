/** Remembers the lag of every replica for some minutes as a limited list of samples. */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { summarize } from './cluster-summary.ts';

/** Time span that charts show. */
export const HISTORY_MS = 5 * 60_000;
/** Maximum number of samples. It is enough for the whole span, because at most two statuses arrive per second. */
export const SAMPLES_MAX = 700;

export interface ReplicaSample {
  readonly group: string;
  readonly node: string;
  /** Number of entries that the replica was behind; null if it was not known. */
  readonly entries: number | null;
  readonly ms: number | null;
}

export interface Sample {
  readonly atMs: number;
  /** Number of entries that the slowest replica of all groups was behind; null if it is not known. */
  readonly lag: number | null;
  readonly replicas: readonly ReplicaSample[];
}

export function sampleOf(status: ClusterStatus, atMs: number): Sample {
  const staleNodes = new Set(status.nodes.filter(({ state, ageMs }) => state === 'unreachable' || ageMs > 0).map(({ id }) => id));
  return {
    atMs,
    lag: summarize(status).lag,
    replicas: status.groups.flatMap(({ id, members }) =>
      members.map(({ node, lagEntries, lagMs, ageMs }) => {
        const isKnown = ageMs === 0 && !staleNodes.has(node);
        return { group: id, node, entries: isKnown ? lagEntries : null, ms: isKnown ? lagMs : null };
      }),
    ),
  };
}

/** Adds a sample, and removes the oldest ones. */
export function withSample(samples: readonly Sample[], sample: Sample): readonly Sample[] {
  const recent = samples.filter(({ atMs }) => atMs > sample.atMs - HISTORY_MS && atMs < sample.atMs);
  return [...recent.slice(-(SAMPLES_MAX - 1)), sample];
}
