/**
 * Decides what happens to a read that waits for an element which the replica has not applied yet:
 *
 *     waiting --applied, right term--> served        --deadline--> timed-out
 *             --applied, wrong term--> refused       --client gone--> gone
 *             --commit index below, with history--> refused      --node stops--> stopping
 *
 * The commit index in the leader's response counts only for waiters that were registered before the request was sent. Tickets show this
 * order. Each group has one counter, from which waiters and requests draw them.
 */
import type { TokenElement } from '../../lib/contract/token.ts';
import { type Refusal, type TermAt, checkApplied } from './token-check.ts';

export interface Waiter {
  readonly element: TokenElement;
  /** Ticket that was drawn when the waiter was registered. */
  readonly ticket: number;
  /** Commit index in the leader's last response that counts for this waiter; null if there was none. */
  readonly commitIndex: number | null;
}

export type WaiterEvent =
  | { readonly type: 'applied'; readonly appliedIndex: number; readonly termAt: TermAt }
  /** Response of the leader. `requestTicket` was drawn when the request was sent. */
  | { readonly type: 'commit-index'; readonly requestTicket: number; readonly commitIndex: number }
  | { readonly type: 'deadline' }
  | { readonly type: 'client-gone' }
  | { readonly type: 'stopping' };

export type WaiterOutcome =
  | { readonly kind: 'waiting'; readonly waiter: Waiter }
  | { readonly kind: 'served'; readonly proven: boolean }
  | Refusal
  /** The wait has ended without the entry. `reason` says why a longer wait may not help, if that is known. */
  | { readonly kind: 'timed-out'; readonly reason: string | null }
  | { readonly kind: 'gone' }
  | { readonly kind: 'stopping' };

/** Returns the next state of a waiter. After any outcome but `waiting`, no event may follow. */
export function nextWaiterState(waiter: Waiter, event: WaiterEvent): WaiterOutcome {
  switch (event.type) {
    case 'applied': {
      const verdict = checkApplied(waiter.element, event.appliedIndex, event.termAt);
      if (verdict.kind === 'wait') return { kind: 'waiting', waiter };
      return verdict.kind === 'refuse' ? verdict : { kind: 'served', proven: verdict.kind === 'serve' };
    }
    case 'commit-index':
      return afterCommitIndex(waiter, event.requestTicket, event.commitIndex);
    case 'deadline':
      return {
        kind: 'timed-out',
        reason: isBeyondCommit(waiter)
          ? `the leader had committed no further than ${waiter.commitIndex}: this version may come from another cluster`
          : null,
      };
    case 'client-gone':
      return { kind: 'gone' };
    case 'stopping':
      return { kind: 'stopping' };
  }
}

function afterCommitIndex(waiter: Waiter, requestTicket: number, commitIndex: number): WaiterOutcome {
  if (requestTicket <= waiter.ticket) return { kind: 'waiting', waiter };
  const updated: Waiter = { ...waiter, commitIndex };
  if (!isBeyondCommit(updated) || waiter.element.history === null) return { kind: 'waiting', waiter: updated };
  return {
    kind: 'refuse',
    code: 'version-from-the-future',
    detail: `the leader has committed no further than ${commitIndex}, so the version ${waiter.element.term}:${waiter.element.index} cannot come from this log`,
  };
}

/** Whether the leader has confirmed that the entry is committed, so that this replica only has to apply it. */
export function isCommitted(waiter: Waiter): boolean {
  return waiter.commitIndex !== null && !isBeyondCommit(waiter);
}

/** Whether the leader, asked after this waiter was registered, had not committed its index. */
export function isBeyondCommit(waiter: Waiter): boolean {
  return waiter.commitIndex !== null && waiter.element.index > BigInt(waiter.commitIndex);
}
