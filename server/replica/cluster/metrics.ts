import type { ReplicaHost } from '../loop/host.ts';
import type { MetricSample } from '../../engine/types.ts';
import type { PeerTransport } from '../../peers/types.ts';
import { type LoopStats, loopSamples, peerSamples, labelled, UNLABELLED } from '../../node/metrics.ts';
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
  const { gauge, counter } = labelled({ group });
  const samples: MetricSample[] = [
    gauge('confman_raft_has_leader', 'Whether this replica knows a leader.', view.leader === null ? 0 : 1),
    gauge('confman_raft_is_leader', 'Whether this replica leads.', view.role === 'leader' ? 1 : 0),
    gauge('confman_raft_term', 'Current term.', view.term),
    gauge('confman_raft_commit_index', 'Last commit index heard of.', view.commitIndex),
    gauge('confman_raft_applied_index', 'Last applied index.', view.appliedIndex),
    gauge(
      'confman_replica_quarantined',
      'Whether this replica is out of service because of damage.',
      view.condition === 'quarantined' ? 1 : 0,
    ),
  ];
  if (replica === null) return samples;
  const status = replica.status();
  samples.push(
    gauge('confman_raft_voters', 'Voters.', status.confState.voters.length),
    counter(
      'confman_raft_configurations_applied_total',
      'Changes of the members applied since start.',
      replica.counters.configurationsApplied,
    ),
    gauge('confman_raft_last_index', 'Last index in the log.', status.lastIndex),
    counter('confman_raft_leader_changes_seen_total', 'Changes of leader or role seen.', replica.counters.leaderChanges),
    counter('confman_raft_elections_total', 'Elections this replica has started.', replica.counters.elections),
    counter('confman_raft_applied_total', 'Entries applied since start.', replica.counters.appliedEntries),
    counter(
      'confman_raft_snapshots_installed_total',
      'Copies of the state taken in from other nodes.',
      replica.counters.snapshotsInstalled,
    ),
    gauge(
      'confman_raft_proposals_pending',
      'Proposals queued or in the log without a fate.',
      replica.proposals.queued + replica.proposals.pending,
    ),
    gauge('confman_raft_reads_pending', 'Questions for a read index without an answer.', replica.reads.size),
    counter(
      'confman_raft_read_rounds_total',
      'Questions for the commit index that this replica has put to the leader; one serves all reads that wait then.',
      replica.reads.rounds,
    ),
  );
  for (const [peer, progress] of status.progress ?? []) {
    if (peer === host.self) continue;
    samples.push(
      labelled({ group, follower: nameOfPeer(peer) }).gauge(
        'confman_raft_follower_lag_entries',
        'Entries that a follower has not acknowledged.',
        Math.max(0, status.lastIndex - progress.match),
      ),
    );
  }
  return samples;
}

function learnerSamples(host: ReplicaHost, group: string): readonly MetricSample[] {
  const replica = host.replica(group);
  if (replica === null) return [];
  const { gauge } = labelled({ group });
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
  const { counter } = UNLABELLED;
  const counters = host.counters();
  const samples: MetricSample[] = [
    counter('confman_log_appends_total', 'Appends to the log; each is one fdatasync.', counters.appends),
    counter('confman_log_entries_total', 'Entries written to the log.', counters.loggedEntries),
    counter('confman_state_checkpoints_total', 'Completed checkpoints of state databases.', counters.checkpoints),
    counter('confman_raft_snapshots_sent_total', 'Copies of the state sent to other nodes.', counters.snapshotsSent),
  ];
  return [...samples, ...peerSamples(transport)];
}
