/**
 * A new group has no leader to wait for, so one of its founders stands for election without waiting out a timeout. It asks at every tick,
 * because the others may not have opened the group yet. These are pre-votes, which disturb no leader that was elected meanwhile (rules E4
 * and E6 of the core). If that founder is down or late, the usual timeouts elect another.
 */
import type { RawNode } from '../../raft/raw-node.ts';
import type { PeerId } from '../../raft/types.ts';

/** Index at which the log of every founder begins. */
const GENESIS_INDEX = 1;

type Core = Pick<RawNode, 'term' | 'leader' | 'confState' | 'campaign'>;

/** Shifts the order in which a group's voters stand, so that several groups get different leaders. */
export function rotationOf(group: string): number {
  return new TextEncoder().encode(group).reduce((total, byte) => total + byte, 0);
}

function firstCandidate(group: string, voters: readonly PeerId[]): PeerId | undefined {
  return voters.toSorted()[rotationOf(group) % voters.length];
}

export class FirstElection {
  readonly #core: Core;
  /** Term in which the replica was opened. Any election ends it. */
  readonly #term: number;
  #attemptsLeft: number;

  constructor(core: Core, replica: { readonly group: string; readonly self: PeerId; readonly lastIndex: number }, electionTicks: number) {
    this.#core = core;
    this.#term = core.term;
    // Every leader appends an entry, and the log of a node that joins is empty or begins later.
    const isNew = replica.lastIndex === GENESIS_INDEX;
    this.#attemptsLeft = isNew && firstCandidate(replica.group, core.confState.voters) === replica.self ? electionTicks : 0;
  }

  tick(): void {
    if (this.#core.term !== this.#term || this.#core.leader !== null) this.giveUp();
    if (this.#attemptsLeft === 0) return;
    this.#attemptsLeft -= 1;
    this.#core.campaign();
  }

  /** Leaves the election to the timeouts. */
  giveUp(): void {
    this.#attemptsLeft = 0;
  }
}
