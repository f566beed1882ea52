import type { Hello, PeerRefusal } from '../../peers/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { NodeIdentity } from '../loop/identity.ts';

/** Members that this node knows, and the index of group `default` up to which it knows them. */
export interface KnownMembers {
  readonly members: readonly MemberInfo[];
  readonly appliedIndex: number;
}

/**
 * Decides whether to accept a peer that knows the cluster secret.
 *
 * Two formed nodes must belong to the same cluster and lineage, and both must be members. A peer that is not a member here was removed, or
 * is an old copy of a disk (rule M7). If it has applied more than this node, this node may still have to learn of it.
 *
 * A joining node is accepted unless a member of its name has joined already. The leader decides whether to let it in.
 */
export function checkPeer(identity: NodeIdentity, { members, appliedIndex }: KnownMembers, remote: Hello): 'accept' | PeerRefusal {
  if (identity.stage !== 'formed') return checkWhileForming(identity, remote);
  const member = members.find(({ name }) => name === remote.name);
  if (!remote.formed && remote.clusterId === null) {
    if (remote.claim !== undefined) return member === undefined || mayJoin(member, remote.claim) ? 'accept' : 'wiped-node';
    return member === undefined ? 'wrong-cluster' : 'wiped-node';
  }
  if (remote.clusterId !== identity.clusterId) return 'wrong-cluster';
  if (remote.lineageId !== identity.lineageId) return 'wrong-lineage';
  if (member?.incarnation === remote.incarnation) return 'accept';
  if (remote.memberSince === undefined) return member === undefined ? 'accept' : 'wrong-incarnation';
  return appliedIndex >= remote.memberSince ? 'removed' : 'accept';
}

function mayJoin({ claim }: MemberInfo, offeredClaim: string): boolean {
  return claim === null || claim === offeredClaim;
}

/** Accepts every peer while this node belongs to no cluster. Their answers decide whether a new cluster may be formed. */
function checkWhileForming(identity: NodeIdentity, remote: Hello): 'accept' | PeerRefusal {
  const isOtherCluster = identity.stage === 'draft' && remote.clusterId !== null && remote.clusterId !== identity.clusterId;
  return isOtherCluster && !remote.formed ? 'wrong-cluster' : 'accept';
}
