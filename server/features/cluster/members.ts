/** Adds and removes members, changes their roles, and tells a joining node where to find them. */
import { unreachable } from '../../../lib/kernel/assert.ts';
import type {
  AddMemberAnswer,
  AddMemberRequest,
  JoinAnswer,
  JoinRequest,
  MemberRole,
  RemoveMemberAnswer,
} from '../../../lib/contract/schemas/cluster.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { responseProof, isSameProof, requestProof } from '../../auth/join-proof.ts';
import type { SignInLimit } from '../../auth/sign-in-limit.ts';
import type { MemberChange, MemberChangeOutcome } from '../../engine/types.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import { requireStillAuthorized } from '../../services/reauthorize.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Services } from '../../services/context.ts';
import { noLeader, ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { placementOfWrite, writeDeadline } from '../../services/write/write-command.ts';

type DoneOutcome = Extract<MemberChangeOutcome, { kind: 'done' }>;

/** An added member. `repeated`: an earlier request had added it in the same way. */
export interface AddedMember extends WriteResult<AddMemberAnswer> {
  readonly repeated: boolean;
}

export async function addMember(services: Services, call: WriteCall, body: AddMemberRequest): Promise<AddedMember> {
  requireCluster(call.principal);
  const { id, peer, url, replaces = null } = body;
  const outcome = await applyChange(services, call, {
    type: 'add',
    name: id,
    peer,
    url,
    replaces,
    readReplica: body.readReplica === true || undefined,
  });
  const { incarnation, readReplica } = outcome.member;
  const data: AddMemberAnswer = {
    id,
    peer,
    url,
    incarnation,
    replaces,
    role: readReplica === true ? 'read-replica' : 'learner',
    version: formatVersion(CLUSTER_GROUP, outcome.position),
  };
  return { ...resultOf(outcome, data), repeated: outcome.repeated };
}

export async function setMemberRole(
  services: Services,
  call: WriteCall,
  { id, role }: Pick<MemberRole, 'id' | 'role'>,
): Promise<WriteResult<MemberRole>> {
  requireCluster(call.principal);
  const outcome = await applyChange(services, call, { type: 'role', name: id, readReplica: role === 'read-replica' });
  return resultOf(outcome, { id, role, changed: !outcome.repeated, version: formatVersion(CLUSTER_GROUP, outcome.position) });
}

export async function removeMember(services: Services, call: WriteCall, id: string): Promise<WriteResult<RemoveMemberAnswer>> {
  requireCluster(call.principal);
  const outcome = await applyChange(services, call, { type: 'remove', name: id });
  return resultOf(outcome, { id, incarnation: outcome.member.incarnation, version: formatVersion(CLUSTER_GROUP, outcome.position) });
}

function resultOf<T>({ position }: DoneOutcome, data: T): WriteResult<T> {
  return { data, group: CLUSTER_GROUP, position, replayed: false, clock: null, clockIgnored: false };
}

async function applyChange(services: Services, call: WriteCall, change: MemberChange): Promise<DoneOutcome> {
  const { engine, replicas, sources } = services;
  const deadlineMs = writeDeadline(services, call);
  await replicas.waitBeforeWrite(await placementOfWrite(services, null, call, deadlineMs), call, deadlineMs);
  await requireStillAuthorized(services, call);
  const { keyId, name } = call.principal;
  const by = { actor: { keyId, name }, requestId: call.requestId };
  const outcome = await engine.changeMembers(change, by, { timeoutMs: Math.max(1, deadlineMs - sources.monotonicMs()) });
  switch (outcome.kind) {
    case 'done':
      return outcome;
    case 'refused':
      if (outcome.code === 'not-ready') throw new ServiceError('node-not-ready', outcome.detail, { retryAfterMs: 500 });
      throw new ServiceError(outcome.code, outcome.detail, outcome.code === 'member-change-pending' ? { retryAfterMs: 500 } : {});
    case 'no-leader':
      throw noLeader();
    case 'unknown':
      throw new ServiceError(
        'write-outcome-unknown',
        'the change was not confirmed in time and may still take place: look at the members before you try again',
        { retryAfterMs: 500 },
      );
    default:
      return unreachable(outcome);
  }
}

export interface JoinDependencies {
  /** Key derived from the cluster secret, with which joining nodes prove that they know it. */
  readonly joinKeys: readonly Uint8Array[];
  readonly limit: SignInLimit;
}

/**
 * Peer addresses of the members, for a node that proves to know the cluster secret.
 *
 * @throws ServiceError `wrong-cluster-secret`, `rate-limited`, or `node-not-ready` if this node is no member itself
 */
export function handleJoin(services: Services, dependencies: JoinDependencies, body: JoinRequest, address: string): JoinAnswer {
  const { engine, sources } = services;
  const nowMs = sources.monotonicMs();
  const waitMs = dependencies.limit.waitMs(address, nowMs);
  if (waitMs > 0) throw new ServiceError('rate-limited', 'too many wrong proofs: wait before the next one', { retryAfterMs: waitMs });
  const key = dependencies.joinKeys.find((one) => isSameProof(body.proof, requestProof(one, body)));
  if (key === undefined) {
    dependencies.limit.recordFailure(address, nowMs);
    throw new ServiceError(
      'wrong-cluster-secret',
      `${body.id} does not know the secret of this cluster: give it the cluster-secret of the other nodes`,
    );
  }
  const cluster = engine.identity(CLUSTER_GROUP)?.clusterId ?? null;
  const members = engine.members();
  if (cluster === null || members.length === 0)
    throw new ServiceError('node-not-ready', `${engine.nodeId} is not a member of a cluster itself yet: ask another node`, {
      retryAfterMs: 1000,
    });
  const response = { cluster, peers: members.map(({ node, peer }) => ({ id: node, peer })) };
  return { ...response, proof: responseProof(key, body.nonce, response) };
}
