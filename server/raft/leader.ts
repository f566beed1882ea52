import { assert, InvariantError } from '../../lib/kernel/assert.ts';
import { changeConf, isVoter } from './confchange.ts';
import { maybeAutoLeave } from './proposals.ts';
import type { Raft } from './raft.ts';
import { releaseConfirmedReads, releaseEarlyReads } from './reads.ts';
import { sendAppend, sendHeartbeat } from './replication.ts';
import { abortTransfer, sendTimeoutNow } from './transfer.ts';
import type { AppRespMessage, ConfChange, ConfState, HeartbeatRespMessage, PeerId } from './types.ts';

export function broadcastHeartbeat(raft: Raft): void {
  for (const [to, progress] of raft.tracker.progress) {
    if (to === raft.id) continue;
    progress.heartbeatSent();
    sendHeartbeat(raft, to, progress);
  }
}

/** Steps down if the leader has not heard from a quorum since the last check, because it can answer nothing reliably then (E7). */
export function checkQuorum(raft: Raft): void {
  const self = raft.tracker.progress.get(raft.id);
  if (self !== undefined) self.recentActive = true;
  if (!raft.tracker.quorumActive()) {
    raft.becomeFollower(raft.term, null);
    return;
  }
  for (const [id, progress] of raft.tracker.progress) progress.recentActive = id === raft.id;
}

export function handleAppResp(raft: Raft, message: AppRespMessage): void {
  const progress = raft.tracker.progress.get(message.from);
  if (progress === undefined) return;
  progress.recentActive = true;
  if (message.rejected) {
    // The follower has named its last position with at most the probed term. Entries of this log that it cannot have are skipped (R6).
    const { hintIndex, hintTerm } = message;
    const guess = hintTerm > 0 ? raft.log.findConflictByTerm(hintIndex, hintTerm).index : hintIndex;
    if (!progress.maybeDecrTo(message.index, guess)) return;
    if (progress.state === 'replicate') progress.becomeProbe();
    sendAppend(raft, message.from);
    return;
  }
  assert(message.index <= raft.log.lastIndex(), () => `leader: ${message.from} acknowledges ${message.index}, beyond the log`);
  const advanced = progress.maybeUpdate(message.index);
  // The response to a probe shows that replication can continue, even if it contains nothing new. Index 0 is no such response: it may
  // belong to an earlier term of this leader, and would make replication start from the first entry.
  const probeAnswered = progress.state === 'probe' && message.index > 0 && progress.match === message.index;
  if (!advanced && !probeAnswered) return;
  switch (progress.state) {
    case 'probe':
      progress.becomeReplicate();
      break;
    case 'snapshot':
      // Any acknowledgement from which the log can continue ends the wait for a snapshot, whichever one it came from (R12).
      if (progress.match + 1 >= raft.log.firstIndex()) progress.becomeReplicate();
      // The snapshot has arrived, but the log has been compacted beyond it meanwhile. The next probe asks for another one.
      else if (progress.match >= progress.pendingSnapshot) progress.becomeProbe();
      break;
    case 'replicate':
      progress.freeInflights();
      break;
  }
  maybeCommit(raft);
  // Most acknowledgements leave nothing to send, and need no further turn.
  if (progress.next <= raft.log.lastIndex() || progress.canBumpCommit(raft.log.commit)) raft.appendsDue = true;
  if (message.from === raft.transferTarget && progress.match === raft.log.lastIndex()) sendTimeoutNow(raft, message.from);
}

export function handleHeartbeatResp(raft: Raft, message: HeartbeatRespMessage): void {
  const progress = raft.tracker.progress.get(message.from);
  if (progress === undefined) return;
  progress.recentActive = true;
  if (message.read > 0) {
    raft.leaderReads.acknowledge(message.from, message.read);
    releaseConfirmedReads(raft);
  }
  // There is one attempt per heartbeat of the clock. Read rounds are answered far more often.
  if (!progress.heartbeatAnswered()) return;
  if (progress.match < raft.log.lastIndex() || progress.state === 'probe') sendAppend(raft, message.from);
}

/** Counts the entries that this node has made durable (D3). */
export function selfPersisted(raft: Raft): void {
  const self = raft.tracker.progress.get(raft.id);
  if (self === undefined) return;
  if (self.maybeUpdate(raft.log.durableIndex)) maybeCommit(raft);
}

/** Commits the entries that a quorum has made durable, if the last one is of this term. Older entries are committed with it (R1). */
export function maybeCommit(raft: Raft): void {
  const index = raft.tracker.quorumMatch();
  if (index <= raft.log.commit || raft.log.term(index) !== raft.term) return;
  const first = !raft.committedInOwnTerm();
  raft.log.commitTo(index);
  raft.uncommitted.commitTo(index);
  raft.appendsDue = true;
  if (first) releaseEarlyReads(raft);
}

/**
 * Puts a committed change in force when its entry is applied. Null means that the state machine has rejected it, and changes nothing.
 *
 * @throws InvariantError if the change is impossible here, because the proposing leader had applied everything before it
 */
export function applyConfChange(raft: Raft, change: ConfChange | null): ConfState {
  if (change === null) return raft.tracker.conf;
  const outcome = changeConf(raft.tracker.conf, change);
  if (outcome.kind === 'impossible') throw new InvariantError(`configuration change: ${outcome.problem}`);
  raft.switchConf(outcome.conf);
  if (raft.role !== 'leader') return outcome.conf;
  if (!isVoter(outcome.conf, raft.id)) {
    // This leader has committed its own removal, without counting itself. Others must lead now (M6).
    raft.becomeFollower(raft.term, null);
    return outcome.conf;
  }
  // The quorum may be smaller now, and new members need not wait for a heartbeat.
  maybeCommit(raft);
  releaseConfirmedReads(raft);
  raft.appendsDue = true;
  if (raft.transferTarget !== null && !isVoter(outcome.conf, raft.transferTarget)) abortTransfer(raft);
  return outcome.conf;
}

export function appliedTo(raft: Raft, index: number): void {
  raft.log.appliedTo(index);
  maybeAutoLeave(raft);
}

/** Handles a report that messages could not be delivered. Appends that were sent ahead are probably lost. */
export function reportUnreachable(raft: Raft, id: PeerId): void {
  const progress = raft.role === 'leader' ? raft.tracker.progress.get(id) : undefined;
  if (progress?.state === 'replicate') progress.becomeProbe();
}

/** Handles the report that a snapshot was delivered, or was given up. */
export function reportSnapshot(raft: Raft, id: PeerId, ok: boolean): void {
  const progress = raft.role === 'leader' ? raft.tracker.progress.get(id) : undefined;
  if (progress?.state !== 'snapshot') return;
  if (ok) progress.becomeProbe();
  else progress.snapshotFailed();
  // If the snapshot was delivered, its acknowledgement is on its way. If not, the next attempt follows after a heartbeat was answered.
  progress.pause();
}
