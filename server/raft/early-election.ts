/**
 * An election that does not wait for the timeout, because the leader's process is known to have ended (E12). It consists of ordinary
 * pre-votes at other times, so a wrong report costs nothing while a quorum still hears the leader.
 */
import { voters } from './confchange.ts';
import { hup } from './election.ts';
import type { Raft } from './raft.ts';
import type { PeerId } from './types.ts';

export interface EarlyElection {
  /** Term of the leader that is down. Only one election follows from its end; if that fails, the timeouts apply. */
  readonly term: number;
  /** The other voters that stand before this node. Each has one tick. */
  readonly predecessors: readonly PeerId[];
  /** Ticks since the report. */
  elapsed: number;
}

export function reportDown(raft: Raft, id: PeerId, rotation: number): void {
  if (raft.role !== 'follower' || raft.leader !== id) return;
  raft.setLeader(null);
  const survivors = voters(raft.tracker.conf)
    .filter((voter) => voter !== id)
    .toSorted();
  const first = (raft.term + rotation) % survivors.length;
  const order = [...survivors.slice(first), ...survivors.slice(0, first)];
  raft.earlyElection = { term: raft.term, predecessors: order.slice(0, order.indexOf(raft.id)), elapsed: 0 };
  standIfDue(raft, raft.earlyElection);
}

/** Repeats the pre-vote at every tick, because the others ignore it until they have noticed the leader's end too. */
export function tickEarlyElection(raft: Raft, election: EarlyElection): void {
  election.elapsed += 1;
  const isOver = raft.leader !== null || raft.term !== election.term || election.elapsed >= raft.config.electionTicks;
  if (isOver) raft.earlyElection = null;
  else standIfDue(raft, election);
}

function standIfDue(raft: Raft, { elapsed, predecessors }: EarlyElection): void {
  if (elapsed >= predecessors.length && raft.electionDelay === 0) hup(raft, 'pre-election');
}
