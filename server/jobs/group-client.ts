/** Reads and proposals that a node makes by itself, wherever the replicas of a group are. */
import type { MonotonicMs } from '../clock/clock.ts';
import type { ProposeOutcome } from '../engine/types.ts';
import type { CommandBody, Query, QueryName, StateReadResult } from '../state/types.ts';

export interface GroupClient {
  /** Whether this node leads `default`, as far as it knows. Only then do its jobs act. Two nodes may both believe it. */
  leads(): boolean;
  /** Proposes a command to the group's leader, once and for a bounded time. */
  propose(group: string, body: CommandBody): Promise<ProposeOutcome>;
  /**
   * Reads from a replica of the group that has applied `index`.
   *
   * @returns null if none was found in time
   */
  read<N extends QueryName>(group: string, query: Query<N>, index: number): Promise<StateReadResult<N> | null>;
  /** Reads linearizably; null if that is not possible in time. */
  readLatest<N extends QueryName>(group: string, query: Query<N>): Promise<StateReadResult<N> | null>;
  /** Monotonic time in milliseconds. */
  monotonicMs(): MonotonicMs;
}
