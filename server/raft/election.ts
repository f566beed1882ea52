import { voters } from './confchange.ts';
import type { Raft } from './raft.ts';
import type { EntryId, PreVoteMessage, PreVoteRespMessage, TimeoutNowMessage, VoteMessage, VoteRespMessage } from './types.ts';

/** Kind of a campaign. `transfer`: the leader has asked for it, so pre-vote and leader stickiness do not apply. */
type Campaign = 'pre-election' | 'election' | 'transfer';

/** Starts a campaign if this node may be elected. */
export function hup(raft: Raft, kind: Campaign): void {
  if (raft.role === 'leader') return;
  if (!raft.promotable()) return;
  // Configurations take effect when they are applied. While a committed one is not, this node might ask the wrong quorum (E11).
  if (raft.log.hasUnappliedConfChange()) return;
  campaign(raft, kind);
}

function campaign(raft: Raft, kind: Campaign): void {
  if (kind === 'pre-election') {
    raft.becomePreCandidate();
    raft.tracker.recordVote(raft.id, true);
    if (raft.tracker.electionResult() === 'won') campaign(raft, 'election');
    else requestVotes(raft, kind);
    return;
  }
  raft.becomeCandidate();
  // This node's own vote is treated like any other, and counts once it is durable (E2).
  raft.send({ type: 'vote-resp', to: raft.id, granted: true, commit: commitHint(raft) });
  requestVotes(raft, kind);
}

function requestVotes(raft: Raft, kind: Campaign): void {
  const lastIndex = raft.log.lastIndex();
  const lastTerm = raft.log.lastTerm();
  const commit = commitHint(raft);
  for (const to of voters(raft.tracker.conf)) {
    if (to === raft.id) continue;
    if (kind === 'pre-election') raft.send({ type: 'pre-vote', to, term: raft.term + 1, lastIndex, lastTerm, commit });
    else raft.send({ type: 'vote', to, lastIndex, lastTerm, commit, transfer: kind === 'transfer' });
  }
}

/**
 * Answers a vote request of this node's own term. This node answers even if it is a learner according to its own configuration, because it
 * may have been promoted without knowing it yet (E10).
 */
export function handleVote(raft: Raft, message: VoteMessage): void {
  const canVote = raft.vote === null && raft.leader === null;
  const granted = (canVote || raft.vote === message.from) && raft.log.isUpToDate(lastEntryIdOf(message));
  if (granted) {
    raft.electionElapsed = 0;
    raft.vote = message.from;
  }
  raft.send({ type: 'vote-resp', to: message.from, granted, commit: commitHint(raft) });
}

/** Answers a pre-vote, which changes neither term nor vote. A request with a higher term has passed leader stickiness before it gets here. */
export function handlePreVote(raft: Raft, message: PreVoteMessage): void {
  const canVote = message.term > raft.term || (raft.vote === null && raft.leader === null);
  const granted = (canVote || raft.vote === message.from) && raft.log.isUpToDate(lastEntryIdOf(message));
  raft.send({ type: 'pre-vote-resp', to: message.from, granted, term: granted ? message.term : raft.term, commit: commitHint(raft) });
  if (granted) giveWay(raft, message);
}

/**
 * Leaves an early election to the node that has got this node's pre-vote, because two that win theirs would split the vote (E12). Of two
 * pre-candidates with equal logs, the earlier one in the order goes on.
 */
function giveWay(raft: Raft, { from, lastIndex, lastTerm }: PreVoteMessage): void {
  if (raft.earlyElection === null) return;
  const hasEqualLog = lastIndex === raft.log.lastIndex() && lastTerm === raft.log.lastTerm();
  if (hasEqualLog && raft.role === 'pre-candidate' && !raft.earlyElection.predecessors.includes(from)) return;
  raft.earlyElection = null;
  if (raft.role === 'pre-candidate') raft.becomeFollower(raft.term, null);
}

export function handleVoteResp(raft: Raft, message: VoteRespMessage): void {
  raft.tracker.recordVote(message.from, message.granted);
  const result = raft.tracker.electionResult();
  if (result === 'won') raft.becomeLeader();
  else if (result === 'lost') raft.becomeFollower(raft.term, null);
}

export function handlePreVoteResp(raft: Raft, message: PreVoteRespMessage): void {
  // A response to an earlier attempt says nothing about this one.
  if (message.granted && message.term !== raft.term + 1) return;
  raft.tracker.recordVote(message.from, message.granted);
  const result = raft.tracker.electionResult();
  if (result === 'won') campaign(raft, 'election');
  else if (result === 'lost') raft.becomeFollower(raft.term, null);
}

/** Starts the election that the leader has asked for. It needs no pre-vote, because the leader has agreed (E9). */
export function handleTimeoutNow(raft: Raft, message: TimeoutNowMessage): void {
  if (raft.leader !== null && raft.leader !== message.from) return;
  hup(raft, 'transfer');
}

/** Last position that this node knows to be committed; undefined if its term is no longer known here. */
export function commitHint(raft: Raft): EntryId | undefined {
  const index = raft.log.commit;
  const term = raft.log.term(index);
  return typeof term === 'number' ? { index, term } : undefined;
}

/**
 * Takes over the committed position that a message of an election carries, whatever the message's term: a committed entry stays committed.
 * If a candidate learns of a committed configuration change in this way, it has asked the wrong configuration. It stops, so that the change
 * can be applied first (E11).
 */
export function takeCommitHint(raft: Raft, commit: EntryId | undefined): void {
  if (commit === undefined || raft.role === 'leader') return;
  if (commit.index <= raft.log.commit || !raft.log.matchTerm(commit)) return;
  raft.log.commitTo(commit.index);
  if (raft.role !== 'follower' && raft.log.hasUnappliedConfChange()) raft.becomeFollower(raft.term, null);
}

function lastEntryIdOf(message: VoteMessage | PreVoteMessage): { index: number; term: number } {
  return { index: message.lastIndex, term: message.lastTerm };
}
