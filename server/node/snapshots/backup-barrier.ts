/** Lets a replica reach what its group has acknowledged, before a backup copies it. */
import type { NodeServices } from '../node-services.ts';
import type { Runtime } from '../runtime.ts';

const READ_INDEX_MS = 1_000;
const APPLY_MS = 3_000;
const POLL_MS = 10;

/**
 * Resolves when the replica has applied the group's read index and `minIndex`, or after a few seconds. It never fails, because a backup
 * without a quorum is allowed: the caller validates the copies.
 */
export type BackupBarrier = (group: string, minIndex: number, signal: AbortSignal) => Promise<void>;

export function backupBarrier(
  node: Pick<NodeServices, 'readIndex'>,
  appliedIndexOf: (group: string) => number | null,
  runtime: Pick<Runtime, 'monotonicMs' | 'after'>,
): BackupBarrier {
  return async (group, minIndex, signal) => {
    const index = await new Promise<number>((resolve) => {
      node.readIndex(group, {
        deadlineMs: runtime.monotonicMs() + READ_INDEX_MS,
        settle: (outcome) => resolve(Math.max(minIndex, outcome.kind === 'ok' ? outcome.index : 0)),
      });
    });
    const untilMs = runtime.monotonicMs() + APPLY_MS;
    while ((appliedIndexOf(group) ?? index) < index && runtime.monotonicMs() < untilMs && !signal.aborted)
      await new Promise<void>((resolve) => {
        runtime.after(POLL_MS, resolve);
      });
  };
}
