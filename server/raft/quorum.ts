import type { PeerId } from './types.ts';

/** Result of a vote so far. */
export type VoteResult = 'won' | 'lost' | 'pending';

/** More than half of `count`. */
export function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * Largest index that a majority of the voters has acknowledged. For an empty half of a joint configuration it is Infinity, so that the
 * other half decides alone.
 *
 * @param acknowledged returns the index that a voter has acknowledged, or 0 if it is unknown
 */
export function committedIndex(voters: readonly PeerId[], acknowledged: (id: PeerId) => number): number {
  if (voters.length === 0) return Infinity;
  const ascending = voters.map(acknowledged).sort((a, b) => a - b);
  return ascending[voters.length - majority(voters.length)] ?? 0;
}

/** Largest index that both halves have acknowledged. If the outgoing half is empty, the incoming one decides. */
export function jointCommittedIndex(
  incoming: readonly PeerId[],
  outgoing: readonly PeerId[],
  acknowledged: (id: PeerId) => number,
): number {
  return Math.min(committedIndex(incoming, acknowledged), committedIndex(outgoing, acknowledged));
}

/**
 * Result of the votes known so far. Votes of members that do not vote are ignored. An empty half of a joint configuration agrees to
 * everything.
 *
 * @param vote returns the vote of a member, or undefined if none is known
 */
export function voteResult(voters: readonly PeerId[], vote: (id: PeerId) => boolean | undefined): VoteResult {
  if (voters.length === 0) return 'won';
  let granted = 0;
  let missing = 0;
  for (const id of voters) {
    const isGranted = vote(id);
    if (isGranted === undefined) missing += 1;
    else if (isGranted) granted += 1;
  }
  const needed = majority(voters.length);
  if (granted >= needed) return 'won';
  return granted + missing >= needed ? 'pending' : 'lost';
}

/** Result of a vote in both halves: won if both are won, lost as soon as one is lost (Raft dissertation, 4.3). */
export function jointVoteResult(
  incoming: readonly PeerId[],
  outgoing: readonly PeerId[],
  vote: (id: PeerId) => boolean | undefined,
): VoteResult {
  const one = voteResult(incoming, vote);
  const other = voteResult(outgoing, vote);
  if (one === 'lost' || other === 'lost') return 'lost';
  return one === 'won' && other === 'won' ? 'won' : 'pending';
}
