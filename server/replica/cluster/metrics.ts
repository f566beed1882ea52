import type { ReplicaHost } from '../loop/host.ts';
import type { MetricSample } from '../../engine/types.ts';
import type { PeerTransport } from '../../peers/types.ts';
import { type LoopStats, loopSamples, peerSamples } from '../../node/metrics.ts';
import { nameOfPeer } from '../../node/peer-name.ts';

/** Metrics of the consensus thread. Names follow those of etcd if it has the same metric. Labels contain no keys or namespaces. */
export function raftMetrics(host: ReplicaHost, transport: PeerTransport, loop: LoopStats): readonly MetricSample[] {
  return [
    ...host.groups().flatMap((group) => [...groupSamples(host, group), ...learnerSamples(host, group)]),
    ...hostSamples(host, transport),
    ...loopSamples(host.groups(), loop),
  ];
}

function groupSamples(host: ReplicaHost, group: string): readonly MetricSample[] {
  const view = host.view(group);
  const replica = host.replica(group);
  const labels = { group };
  const samples: MetricSample[] = [
    {
      name: 'confman_raft_has_leader',
      type: 'gauge',
      help: 'Whether this replica knows a leader.',
      labels,
      value: view.leader === null ? 0 : 1,
    },
    { name: 'confman_raft_is_leader', type: 'gauge', help: 'Whether this replica leads.', labels, value: view.role === 'leader' ? 1 : 0 },
    { name: 'confman_raft_term', type: 'gauge', help: 'Current term.', labels, value: view.term },
    { name: 'confman_raft_commit_index', type: 'gauge', help: 'Last commit index heard of.', labels, value: view.commitIndex },
    { name: 'confman_raft_applied_index', type: 'gauge', help: 'Last applied index.', labels, value: view.appliedIndex },
    {
      name: 'confman_replica_quarantined',
      type: 'gauge',
      help: 'Whether this replica is out of service because of damage.',
      labels,
      value: view.condition === 'quarantined' ? 1 : 0,
    },
  ];
  if (replica === null) return samples;
  const status = replica.status();
  samples.push(
    { name: 'confman_raft_voters', type: 'gauge', help: 'Voters.', labels, value: status.confState.voters.length },
    {
      name: 'confman_raft_configurations_applied_total',
      type: 'counter',
      help: 'Changes of the members applied since start.',
      labels,
      value: replica.counters.configurationsApplied,
    },
    { name: 'confman_raft_last_index', type: 'gauge', help: 'Last index in the log.', labels, value: status.lastIndex },
    {
      name: 'confman_raft_leader_changes_seen_total',
      type: 'counter',
      help: 'Changes of leader or role seen.',
      labels,
      value: replica.counters.leaderChanges,
    },
    {
      name: 'confman_raft_elections_total',
      type: 'counter',
      help: 'Elections this replica has started.',
      labels,
      value: replica.counters.elections,
    },
    {
      name: 'confman_raft_applied_total',
      type: 'counter',
      help: 'Entries applied since start.',
      labels,
      value: replica.counters.appliedEntries,
    },
    {
      name: 'confman_raft_snapshots_installed_total',
      type: 'counter',
      help: 'Copies of the state taken in from other nodes.',
      labels,
      value: replica.counters.snapshotsInstalled,
    },
    {
      name: 'confman_raft_proposals_pending',
      type: 'gauge',
      help: 'Proposals queued or in the log without a fate.',
      labels,
      value: replica.proposals.queued + replica.proposals.pending,
    },
    {
      name: 'confman_raft_reads_pending',
      type: 'gauge',
      help: 'Questions for a read index without an answer.',
      labels,
      value: replica.reads.size,
    },
    {
      name: 'confman_raft_read_rounds_total',
      type: 'counter',
      help: 'Questions for the commit index that this replica has put to the leader; one serves all reads that wait then.',
      labels,
      value: replica.reads.rounds,
    },
  );
  for (const [peer, progress] of status.progress ?? []) {
    if (peer === host.self) continue;
    samples.push({
      name: 'confman_raft_follower_lag_entries',
      type: 'gauge',
      help: 'Entries that a follower has not acknowledged.',
      labels: { group, follower: nameOfPeer(peer) },
      value: Math.max(0, status.lastIndex - progress.match),
    });
  }
  return samples;
}

function learnerSamples(host: ReplicaHost, group: string): readonly MetricSample[] {
  const replica = host.replica(group);
  if (replica === null) return [];
  const gauge = (name: string, help: string, value: number): MetricSample => ({ name, type: 'gauge', help, labels: { group }, value });
  const readReplicas = replica.machine.members().filter(({ readReplica }) => readReplica).length;
  const staleness = gauge(
    'confman_read_replica_staleness_seconds',
    'Time since this read replica was known to be current; infinite if it has not been since its start.',
    (replica.contactMs() ?? Infinity) / 1000,
  );
  return [
    gauge('confman_raft_learners', 'Members that wait for a vote.', Math.max(0, replica.raft.confState.learners.length - readReplicas)),
    gauge('confman_raft_read_replicas', 'Members that never vote.', readReplicas),
    ...(replica.isReadReplica ? [staleness] : []),
  ];
}

function hostSamples(host: ReplicaHost, transport: PeerTransport): readonly MetricSample[] {
  const counters = host.counters();
  const samples: MetricSample[] = [
    { name: 'confman_log_appends_total', type: 'counter', help: 'Appends to the log; each is one fdatasync.', value: counters.appends },
    { name: 'confman_log_entries_total', type: 'counter', help: 'Entries written to the log.', value: counters.loggedEntries },
    {
      name: 'confman_state_checkpoints_total',
      type: 'counter',
      help: 'Completed checkpoints of state databases.',
      value: counters.checkpoints,
    },
    {
      name: 'confman_raft_snapshots_sent_total',
      type: 'counter',
      help: 'Copies of the state sent to other nodes.',
      value: counters.snapshotsSent,
    },
  ];
  return [...samples, ...peerSamples(transport)];
}
