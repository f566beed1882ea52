import { members, quorumIndex, quorumVote, isVoter } from './confchange.ts';
import { type FlowLimits, Progress } from './progress.ts';
import type { VoteResult } from './quorum.ts';
import { type ConfState, type PeerId } from './types.ts';

/** The configuration in force, the progress of its members, and the votes of the present election. */
export class Tracker {
  readonly #limits: FlowLimits;
  #conf: ConfState;
  /** Progress of exactly the members of the configuration, in their order. */
  #progress: ReadonlyMap<PeerId, Progress> = new Map();
  readonly #votes = new Map<PeerId, boolean>();

  constructor(conf: ConfState, limits: FlowLimits) {
    this.#conf = conf;
    this.#limits = limits;
  }

  get conf(): ConfState {
    return this.#conf;
  }

  /** Progress by member, sorted. */
  get progress(): ReadonlyMap<PeerId, Progress> {
    return this.#progress;
  }

  /**
   * Puts a configuration in force. Members that stay keep their progress. New ones count as active, so that the next check of the quorum
   * does not depose the leader that added them, and are probed at the end of the log.
   */
  switchTo(conf: ConfState, lastIndex: number): void {
    this.#conf = conf;
    const progress = new Map<PeerId, Progress>();
    for (const id of members(conf)) {
      const learner = !isVoter(conf, id);
      const member = this.#progress.get(id) ?? new Progress(lastIndex + 1, this.#limits, { match: 0, recentActive: true, learner });
      member.learner = learner;
      progress.set(id, member);
    }
    this.#progress = progress;
  }

  /** Forgets the progress of all members at the start of a term. Only this node's own durable index is known. */
  restart(self: PeerId, lastIndex: number, durableIndex: number): void {
    const progress = new Map<PeerId, Progress>();
    for (const [id, member] of this.#progress) {
      progress.set(id, member.restarted(lastIndex + 1, id === self ? durableIndex : 0));
    }
    this.#progress = progress;
    this.#votes.clear();
  }

  resetVotes(): void {
    this.#votes.clear();
  }

  /** Records a vote. Only the first one of each member counts. */
  recordVote(id: PeerId, granted: boolean): void {
    if (!this.#votes.has(id)) this.#votes.set(id, granted);
  }

  electionResult(): VoteResult {
    return quorumVote(this.#conf, (id) => this.#votes.get(id));
  }

  /** Largest index that a quorum has made durable. */
  quorumMatch(): number {
    return quorumIndex(this.#conf, (id) => this.#progress.get(id)?.match ?? 0);
  }

  /** Whether a quorum was active since the last check. */
  quorumActive(): boolean {
    return quorumVote(this.#conf, (id) => this.#progress.get(id)?.recentActive ?? false) === 'won';
  }
}
