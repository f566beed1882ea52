/**
 * The proposals of one group on one node, from their arrival to their outcome.
 *
 * A proposal is *queued* until it goes to the local core or to the leader, and *pending* while the local core has it in its log. It ends
 * exactly once. A queued proposal has certainly had no effect. After that, its outcome is unknown unless its entry is applied (rule C7).
 */
import { NumberMap } from '../../lib/kernel/number-map.ts';
import type { MonotonicMs } from '../clock/clock.ts';
import type { ProposeOutcome } from '../engine/types.ts';

export interface Proposal {
  /** The encoded command without its stamp. */
  readonly bytes: Uint8Array;
  /** Monotonic deadline. A queued proposal then ends as `no-leader`, a pending one as `unknown`. */
  readonly deadlineMs: number;
  readonly forward: 'always' | 'never';
  readonly frees: boolean;
  /** Whether the proposal came from another node. It is not forwarded again then. */
  readonly forwarded: boolean;
  /** Whether the command raises the cluster to the command level that it carries, which the leader has found that all members know. */
  readonly raisesLevel?: boolean | undefined;
  settle(outcome: ProposeOutcome | { readonly kind: 'not-leader'; readonly leader: null }): void;
}

interface PendingProposal {
  readonly term: number;
  readonly proposal: Proposal;
}

export interface ProposalLimits {
  readonly queuedMax: number;
  readonly queuedBytesMax: number;
}

export const PROPOSAL_LIMITS: ProposalLimits = { queuedMax: 20_000, queuedBytesMax: 128 * 1024 * 1024 };

export class ProposalQueue {
  readonly #limits: ProposalLimits;
  #queued: Proposal[] = [];
  /** Size of all queued commands. Invariant: sum of `bytes.byteLength` over `#queued`. */
  #queuedBytes = 0;
  /** Pending proposals by the index of their entry in the local log. */
  readonly #pending = new NumberMap<PendingProposal>();

  constructor(limits: ProposalLimits = PROPOSAL_LIMITS) {
    this.#limits = limits;
  }

  get queued(): number {
    return this.#queued.length;
  }

  get pending(): number {
    return this.#pending.size;
  }

  /** Queues a proposal, or ends it as `too-busy`. */
  push(proposal: Proposal): void {
    if (this.#queued.length >= this.#limits.queuedMax || this.#queuedBytes + proposal.bytes.byteLength > this.#limits.queuedBytesMax) {
      proposal.settle({ kind: 'refused', code: 'too-busy' });
      return;
    }
    this.#queued.push(proposal);
    this.#queuedBytes += proposal.bytes.byteLength;
  }

  /** Takes the oldest proposals out of the queue: at most `countMax`, and as many as fit in `bytesMax`, but at least one. */
  take(countMax: number, bytesMax: number): readonly Proposal[] {
    let count = 0;
    let bytes = 0;
    for (const proposal of this.#queued) {
      if (count >= countMax || (count > 0 && bytes + proposal.bytes.byteLength > bytesMax)) break;
      count += 1;
      bytes += proposal.bytes.byteLength;
    }
    if (count === 0) return [];
    this.#queuedBytes -= bytes;
    return this.#queued.splice(0, count);
  }

  /** Puts proposals that certainly had no effect back at the front of the queue. */
  putBack(proposals: readonly Proposal[]): void {
    this.#queued = [...proposals, ...this.#queued];
    for (const proposal of proposals) this.#queuedBytes += proposal.bytes.byteLength;
  }

  /** Records that the local core has taken the proposals as entries `firstIndex`, `firstIndex + 1`, … of `term`. */
  markAccepted(term: number, firstIndex: number, proposals: readonly Proposal[]): void {
    for (const [offset, proposal] of proposals.entries()) {
      // A proposal of an older term may still be pending at this index. Its entry has been replaced and can never be applied.
      this.#pending.get(firstIndex + offset)?.proposal.settle({ kind: 'unknown', reason: 'leadership-lost' });
      this.#pending.set(firstIndex + offset, { term, proposal });
    }
  }

  /**
   * The proposal whose entry was applied at `index`; null if it was not proposed here. A pending proposal of another term at this index has
   * been superseded and ends.
   */
  takeApplied(index: number, term: number): Proposal | null {
    const pending = this.#pending.take(index);
    if (pending === undefined) return null;
    if (pending.term === term) return pending.proposal;
    pending.proposal.settle({ kind: 'unknown', reason: 'leadership-lost' });
    return null;
  }

  /** Ends proposals that were pending up to `index`, because a snapshot was installed. Their outcome is unknown. */
  skipTo(index: number): void {
    for (const [at, pending] of this.#pending.entries()) {
      if (at > index) continue;
      this.#pending.take(at);
      pending.proposal.settle({ kind: 'unknown', reason: 'leadership-lost' });
    }
  }

  /** Ends proposals whose deadline has passed. */
  expire(nowMs: MonotonicMs, waitedMsOf: (proposal: Proposal) => number): void {
    if (this.#queued.some((proposal) => proposal.deadlineMs <= nowMs)) {
      const expired = this.#queued.filter((proposal) => proposal.deadlineMs <= nowMs);
      this.#queued = this.#queued.filter((proposal) => proposal.deadlineMs > nowMs);
      for (const proposal of expired) {
        this.#queuedBytes -= proposal.bytes.byteLength;
        proposal.settle({ kind: 'no-leader', waitedMs: waitedMsOf(proposal) });
      }
    }
    for (const [index, pending] of this.#pending.entries()) {
      if (pending.proposal.deadlineMs > nowMs) continue;
      this.#pending.take(index);
      pending.proposal.settle({ kind: 'unknown', reason: 'deadline' });
    }
  }

  /** Ends all proposals, because the node stops or the replica leaves service. */
  endAll(queuedOutcome: ProposeOutcome, pendingOutcome: ProposeOutcome): void {
    const [waiting, inFlight] = [this.#queued, this.#pending.entries()];
    this.#queued = [];
    this.#queuedBytes = 0;
    this.#pending.clear();
    for (const proposal of waiting) proposal.settle(queuedOutcome);
    for (const [, { proposal }] of inFlight) proposal.settle(pendingOutcome);
  }
}
