/** The metrics that every engine has. No keys or namespaces in labels. */
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { reasonSample } from '../engine/reason-sample.ts';
import type { MetricSample } from '../engine/types.ts';
import type { PeerTransport } from '../peers/types.ts';

type SampleBuilder = (name: string, help: string, value: number) => MetricSample;

/** Returns functions that build samples with these labels. */
export function labelled(labels: MetricSample['labels']): Readonly<Record<MetricSample['type'], SampleBuilder>> {
  return {
    gauge: (name, help, value) => ({ name, type: 'gauge', help, labels, value }),
    counter: (name, help, value) => ({ name, type: 'counter', help, labels, value }),
  };
}

export const UNLABELLED = labelled(undefined);

/** Measurements of the consensus thread's loop, for every kind of log. */
export interface LoopStats {
  readonly loopLatenessMs: { readonly max: number; readonly p99: number };
  readonly clockIgnored: number;
  /** Comparisons of states; null if the node makes none. */
  readonly comparisons: {
    readonly completed: number;
    missed(group: string): number;
    verdict(group: string): { readonly kind: 'equal' | 'differ'; readonly index: number } | null;
  } | null;
}

export function loopSamples(groups: readonly string[], { loopLatenessMs, clockIgnored, comparisons }: LoopStats): readonly MetricSample[] {
  const lateness = {
    name: 'confman_loop_lateness_ms',
    type: 'gauge',
    help: 'How late ticks of the consensus loop were, over the last minute.',
  } as const;
  return [
    ...(comparisons === null ? [] : comparisonSamples(groups, comparisons)),
    { ...lateness, labels: { quantile: '0.99' }, value: loopLatenessMs.p99 },
    { ...lateness, labels: { quantile: '1' }, value: loopLatenessMs.max },
    UNLABELLED.counter('confman_clock_ignored_total', 'Clock values too far ahead to be taken over.', clockIgnored),
  ];
}

function comparisonSamples(groups: readonly string[], comparisons: NonNullable<LoopStats['comparisons']>): readonly MetricSample[] {
  const total: MetricSample = UNLABELLED.counter(
    'confman_state_comparisons_total',
    'Comparisons of the states of all replicas that this node has led to a verdict.',
    comparisons.completed,
  );
  const groupSamples = groups.flatMap((group): readonly MetricSample[] => {
    const verdict = comparisons.verdict(group);
    if (verdict === null) return [];
    const { gauge } = labelled({ group });
    const differs = verdict.kind === 'differ' ? 1 : 0;
    return [
      gauge('confman_state_differs', 'Whether replicas held different states when last compared.', differs),
      gauge('confman_state_compared_index', 'Applied index of the last comparison.', verdict.index),
    ];
  });
  const missed = groups.map((group) =>
    labelled({ group }).gauge(
      'confman_state_comparisons_missed',
      'Comparisons in a row that have left this replica out.',
      comparisons.missed(group),
    ),
  );
  return [total, ...groupSamples, ...missed];
}

/** The cluster's status as this node sees it, its disk, and its last backup (wall time; 0 if there was none). */
export function statusSamples({ cluster, nodes, node: self }: ClusterStatus, backupMs: number): readonly MetricSample[] {
  const verdicts = { name: 'confman_cluster_verdict', type: 'gauge', help: '1 for the current verdict of the cluster status.' } as const;
  const disk = { name: 'confman_disk_free_bytes', type: 'gauge', help: 'Free space on the disk of the data directory.' } as const;
  // Several groups or nodes may report the same reason, but a series must occur once.
  const distinct = new Map(cluster.reasons.map((reason) => [`${reason.code} ${reason.node ?? ''}`, reasonSample(reason)]));
  const freeBytes = nodes.find(({ id }) => id === self)?.diskFreeBytes ?? null;
  return [
    ...['healthy', 'degraded', 'unavailable'].map((verdict) => ({
      ...verdicts,
      labels: { verdict },
      value: Number(verdict === cluster.verdict),
    })),
    ...distinct.values(),
    ...(freeBytes === null ? [] : [{ ...disk, value: freeBytes }]),
    UNLABELLED.gauge('confman_cluster_failure_tolerance', 'Node failures that the cluster tolerates.', cluster.canLose),
    UNLABELLED.gauge(
      'confman_backup_last_success_timestamp_seconds',
      'When this node last recorded a successful backup; 0 if it has recorded none since it started.',
      Math.floor(backupMs / 1000),
    ),
  ];
}

export function peerSamples(transport: Pick<PeerTransport, 'stats' | 'states'>): readonly MetricSample[] {
  const { counter } = UNLABELLED;
  const peers = transport.stats();
  const samples: MetricSample[] = [
    counter('confman_peer_messages_sent_total', 'Raft messages sent.', peers.raftMessagesOut),
    counter('confman_peer_messages_received_total', 'Raft messages received.', peers.raftMessagesIn),
    counter('confman_peer_messages_dropped_total', 'Raft messages that found no connection or no room.', peers.raftMessagesDropped),
    counter(
      'confman_peer_connections_refused_total',
      'Connections refused: strangers, wrong cluster, lineage or incarnation.',
      peers.connectionsRefused,
    ),
    counter('confman_peer_frames_invalid_total', 'Connections closed for bytes that do not decode.', peers.framesInvalid),
  ];
  for (const [peer, state] of transport.states()) {
    const { gauge } = labelled({ peer });
    samples.push(gauge('confman_peer_connected', 'Whether both connections to a peer are up.', state.connected ? 1 : 0));
    if (state.rttMs !== null) samples.push(gauge('confman_peer_rtt_ms', 'Round trip of the last ping.', state.rttMs));
  }
  return samples;
}
