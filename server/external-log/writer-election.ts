/** Decides which node writes to the log. This is only a convenience: whoever writes, the store appends only what continues its log. */

/** Facts about the writer, as a node knows them. */
export interface WriterFacts {
  readonly self: string;
  /** Whether this node is the writer. */
  readonly writes: boolean;
  /** Name of the node that wrote the last entry; empty if nobody has written yet. */
  readonly writer: string;
  /** How long the writer has been disconnected; null if it is connected. */
  readonly awayMs: number | null;
  /** How long the connected writer has refused proposals; 0 if it has not. */
  readonly refusingMs: number;
  /** Whether proposals wait on this node. */
  readonly hasProposals: boolean;
  /** Whether this node's name comes first among the connected nodes. That node takes over if nobody has anything to write. */
  readonly isFirst: boolean;
}

export type WriterDecision = 'write' | 'forward' | 'take-over' | 'wait';

/** How long a node with proposals waits for the writer. */
export const TAKE_OVER_MS = 1_000;
/** How long a node without proposals waits for the writer. This is not urgent, because only the writer's own maintenance waits. */
export const IDLE_TAKE_OVER_MS = 10_000;

export function decideWriter({ self, writes, writer, awayMs, refusingMs, hasProposals, isFirst }: WriterFacts): WriterDecision {
  if (writes) return 'write';
  if (writer === self) return 'take-over';
  if (writer === '') return hasProposals || isFirst ? 'take-over' : 'wait';
  if (!hasProposals) return isFirst && awayMs !== null && awayMs >= IDLE_TAKE_OVER_MS ? 'take-over' : 'wait';
  if (awayMs === null) return refusingMs >= TAKE_OVER_MS ? 'take-over' : 'forward';
  return awayMs >= TAKE_OVER_MS ? 'take-over' : 'wait';
}
