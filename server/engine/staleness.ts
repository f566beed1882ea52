/** The one definition of a stale replica: it has lost its leader, or does not apply what it knows to be committed. */
import { READ_REPLICA_FRESH_TIMEOUTS } from '../../lib/contract/cluster-health.ts';
import type { GroupView } from './types.ts';

/** Longer than a checkpoint or a comparison pauses applying. */
export const BEHIND_MS_MAX = 4_000;

/** Time that an election may take, with one split vote. Short timeouts do not make disks and connections faster. */
export function electionMsMax(electionTimeoutMs: number): number {
  return Math.max(3_000, 3 * electionTimeoutMs);
}

function silenceMsMax(role: GroupView['role'], electionTimeoutMs: number): number {
  return electionTimeoutMs * (role === 'read-replica' ? READ_REPLICA_FRESH_TIMEOUTS : 1);
}

export function isCutOff(role: GroupView['role'], contactMs: number | null, electionTimeoutMs: number): boolean {
  return contactMs === null || contactMs > silenceMsMax(role, electionTimeoutMs);
}

export function isStale(cutOff: boolean, behindMs: number): boolean {
  return cutOff || behindMs >= BEHIND_MS_MAX;
}

/**
 * Whether a replica has been stale for longer than an election takes. `stalledMs` is how long it has known of a commit without applying it.
 * All times are running time: a process that was paused has not looked for a leader meanwhile.
 *
 * @param openMs time since this process opened the replica
 */
export function isLongStale(
  { role, contactMs, stalledMs }: Pick<GroupView, 'role' | 'contactMs'> & { readonly stalledMs: number },
  openMs: number,
  electionTimeoutMs: number,
): boolean {
  const cutOffMs = (contactMs ?? openMs) - silenceMsMax(role, electionTimeoutMs);
  const overdueMs = Math.min(stalledMs, openMs) - BEHIND_MS_MAX;
  return Math.max(cutOffMs, overdueMs) > electionMsMax(electionTimeoutMs);
}

/** Time since a replica was last known to be current; null if it has not been since its start. */
export function ageMsOf({ contactMs, behindMs }: Pick<GroupView, 'contactMs' | 'behindMs'>): number | null {
  return contactMs === null ? null : Math.max(contactMs, behindMs);
}

/** Commits share a mark for this long, or for this fraction of the backlog's age. A long stall therefore needs few marks. */
const MARK = { msMin: 250, fraction: 1 / 16 } as const;

/** Measures how long the oldest unapplied entry has been committed. A replica that is busy but keeps up is never behind for long. */
export class Backlog {
  /** Each says that the entries up to its index were committed at its time or later. The oldest is first. */
  readonly #marks: { index: number; readonly sinceMs: number }[] = [];

  /**
   * Called whenever an index has changed.
   *
   * @param committedMs earliest time at which the entries that are new since the last call may have been committed
   * @returns since when the replica lacks a committed entry; null if it lacks none
   */
  update(commitIndex: number, appliedIndex: number, committedMs: number): number | null {
    const marks = this.#marks;
    while ((marks[0]?.index ?? Infinity) <= appliedIndex) marks.shift();
    const [first, last] = [marks[0], marks.at(-1)];
    if (commitIndex > (last?.index ?? appliedIndex)) {
      const widthMs = Math.max(MARK.msMin, MARK.fraction * (committedMs - (first?.sinceMs ?? committedMs)));
      if (last !== undefined && committedMs - last.sinceMs < widthMs) last.index = commitIndex;
      else marks.push({ index: commitIndex, sinceMs: committedMs });
    }
    return appliedIndex < commitIndex ? (marks[0]?.sinceMs ?? null) : null;
  }
}
