/** A node's view of its replica of a group, with leader and contact as the node knows them. */
import type { MonotonicMs } from '../../clock/clock.ts';
import type { ReplicaCondition } from '../../engine/types.ts';
import type { PeerTransport } from '../../peers/types.ts';
import type { PeerId } from '../../raft/types.ts';
import { type ReplicaView, emptyView } from '../../node/node-services.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import type { GroupReplica } from './group-replica.ts';

interface ViewContext {
  readonly self: PeerId;
  readonly transport: Pick<PeerTransport, 'lastHeardMs'>;
  /** Monotonic time. */
  readonly nowMs: MonotonicMs;
}

/** @param replica null if this node has none in service */
export function viewOf(group: string, replica: GroupReplica | null, condition: ReplicaCondition, context: ViewContext): ReplicaView {
  if (replica === null) return emptyView(group, condition);
  const { role: raftRole, leader, term, confState, removed } = replica.raft;
  const passiveRole = replica.isReadReplica ? 'read-replica' : confState.learners.includes(context.self) ? 'learner' : 'follower';
  // A replica out of service leads nobody, whatever role its core had last.
  const role = replica.serving ? raftRole : 'follower';
  return {
    group,
    condition: removed && replica.condition === 'ok' ? 'removed' : condition,
    role: role === 'leader' ? 'leader' : role !== 'follower' ? 'candidate' : passiveRole,
    term,
    commitIndex: replica.commitIndex,
    appliedIndex: replica.machine.applied().index,
    commonIndex: replica.machine.commonIndex(),
    level: replica.machine.level(),
    contactMs: contactMs(replica, context),
    leader: replica.serving && leader !== null ? nameOfPeer(leader) : null,
  };
}

/** Time since the last contact: of a follower with its leader, of a leader with a quorum. */
function contactMs(replica: GroupReplica, { self, transport, nowMs }: ViewContext): number | null {
  const { role, confState } = replica.raft;
  if (role !== 'leader') return replica.contactMs();
  const ages = confState.voters.map((peer) => {
    if (peer === self) return 0;
    const lastSeenMs = transport.lastHeardMs(nameOfPeer(peer));
    return lastSeenMs === null ? Number.POSITIVE_INFINITY : nowMs - lastSeenMs;
  });
  const quorumAgeMs = ages.toSorted((a, b) => a - b)[Math.floor(ages.length / 2)] ?? 0;
  return Number.isFinite(quorumAgeMs) ? quorumAgeMs : null;
}
