import { quorumIndex, voters } from './confchange.ts';
import type { Raft } from './raft.ts';
import type { ReadRequester, RoundRead } from './read-only.ts';
import { sendHeartbeat } from './replication.ts';
import type { PeerId, ReadIndexMessage, ReadIndexRespMessage } from './types.ts';

/** Handles the shell's request for an index to read at. */
export function readIndex(raft: Raft, requestId: number): void {
  if (raft.role === 'leader') {
    if (!addRead(raft, { kind: 'local', requestId })) raft.readsLost.push(requestId);
    return;
  }
  if (raft.leader === null || raft.forwardedReads.full()) {
    raft.readsLost.push(requestId);
    return;
  }
  const request = raft.forwardedReads.add(requestId);
  raft.send({ type: 'read-index', to: raft.leader, session: raft.session, request });
}

export function handleReadIndex(raft: Raft, message: ReadIndexMessage): void {
  const { from: peer, session, request } = message;
  if (!addRead(raft, { kind: 'remote', peer, session, request })) rejectReadIndex(raft, message);
}

/** Refuses a request, because this node does not lead. The sender then knows at once. */
export function rejectReadIndex(raft: Raft, message: ReadIndexMessage): void {
  const { from: to, session, request } = message;
  raft.send({ type: 'read-index-resp', to, session, request, rejected: true, index: 0 });
}

export function handleReadIndexResp(raft: Raft, message: ReadIndexRespMessage): void {
  // The response is for an earlier process on this node, whose read had the same number.
  if (message.session !== raft.session) return;
  const requestId = raft.forwardedReads.take(message.request);
  if (requestId === null) return;
  if (message.rejected) raft.readsLost.push(requestId);
  else raft.readStates.push({ requestId, index: message.index });
}

function addRead(raft: Raft, requester: ReadRequester): boolean {
  if (raft.leaderReads.full()) return false;
  // Without a commit in this term, the commit index may be older than entries that the previous leader has acknowledged (C1).
  const index = raft.committedInOwnTerm() ? raft.log.commit : null;
  if (index !== null && requester.kind === 'remote' && isQuorumWith(raft, requester.peer)) respond(raft, { requester, index });
  else raft.leaderReads.add(requester, index);
  return true;
}

/**
 * Whether the leader and one peer are a quorum. The peer's request then replaces the round of heartbeats: it was sent in this term after
 * the read began, which is all that a heartbeat response would prove (C1).
 */
function isQuorumWith(raft: Raft, peer: PeerId): boolean {
  return quorumIndex(raft.tracker.conf, (id) => (id === raft.id || id === peer ? 1 : 0)) === 1;
}

export function releaseEarlyReads(raft: Raft): void {
  raft.leaderReads.releaseEarly(raft.log.commit);
}

/** Starts the round for all reads of this turn. Its heartbeats are sent after the reads were asked for (C1). */
export function flushReads(raft: Raft): void {
  if (!raft.leaderReads.roundDue()) return;
  raft.leaderReads.startRound();
  for (const to of voters(raft.tracker.conf)) {
    const progress = raft.tracker.progress.get(to);
    if (to !== raft.id && progress !== undefined) sendHeartbeat(raft, to, progress);
  }
  releaseConfirmedReads(raft);
}

export function releaseConfirmedReads(raft: Raft): void {
  for (const read of raft.leaderReads.takeConfirmed(raft.tracker.conf, raft.id)) respond(raft, read);
}

function respond(raft: Raft, { requester, index }: Omit<RoundRead, 'round'>): void {
  if (requester.kind === 'local') {
    raft.readStates.push({ requestId: requester.requestId, index });
    return;
  }
  const { peer: to, session, request } = requester;
  raft.send({ type: 'read-index-resp', to, session, request, rejected: false, index });
}
