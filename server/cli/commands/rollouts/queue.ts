/** The requests of a namespace that are set to roll out, and have not started. */
import { commandFor } from '../../../../lib/contract/change-requests.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import type { ReadOptions } from '../../../../lib/client/types.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { Connection } from '../../connect.ts';
import { preview } from '../../text-table.ts';
import { awaitsRollout, nameOf, waitText } from './attempt.ts';

export interface Queue {
  readonly running: RequestSummary | undefined;
  /** Oldest first, but those that still lack approvals or depend on another request come last. */
  readonly queued: readonly RequestSummary[];
}

/** Whether a queued request starts without anybody's help. */
export function isReady({ approved, waitsFor, part, outOfDate }: RequestSummary): boolean {
  return approved && waitsFor === undefined && typeof part?.waitsFor !== 'number' && outOfDate.length === 0;
}

export async function readQueue({ client }: Connection, namespace: string, options: ReadOptions): Promise<Queue> {
  const open = await client.changeRequests.list({ ...options, namespace, state: 'open' }).all();
  return {
    running: open.find(({ rollout }) => isActive(rollout?.state)),
    queued: open.filter(awaitsRollout).toSorted((a, b) => Number(isReady(b)) - Number(isReady(a)) || a.number - b.number),
  };
}

export function queueLine(request: RequestSummary): string {
  return `${nameOf(request)} "${preview(request.title, 50)}" ${waitText(request)}`;
}

export function cancelLine({ namespace, number }: RequestName): string {
  return `  to cancel it: ${commandFor('rollout rollback', { namespace, number })}`;
}

export function queueData(queued: readonly RequestSummary[]): readonly unknown[] {
  return queued.map(({ number, title, approved, status, waiting, change }) => ({ number, title, approved, status, waiting, change }));
}
