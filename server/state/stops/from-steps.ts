/** At the rise to command level 12, records the stops of the open requests whose rollouts were stopped before. */
import { isCancelledByUser } from '../../../lib/contract/life-cycle.ts';
import { type StopCause, stopOfRollback } from '../../../lib/contract/stops.ts';
import type { ApplyContext } from '../apply/context.ts';
import type { RequestHead, StepRow } from '../change-requests/types.ts';
import { stopRequest } from './record.ts';

const ATTEMPT_STEPS: ReadonlySet<StepRow['kind']> = new Set([
  'edit',
  'auto-publish',
  'cancel-auto-publish',
  'rollout-start',
  'rollout-pause',
  'rollout-rollback',
]);

/** @param last the last step that has begun, paused or ended an attempt to publish */
function causeOf({ plan, rollout }: RequestHead, last: StepRow): StopCause | null {
  const code = rollout?.cause?.code;
  if (last.kind === 'cancel-auto-publish') return isCancelledByUser(last) && plan !== undefined ? 'cancelled' : null;
  if (last.kind === 'rollout-pause') return code === 'manual' ? 'paused' : null;
  return last.kind === 'rollout-rollback' && code !== undefined ? stopOfRollback(code) : null;
}

export function recordEarlierStops(context: ApplyContext): void {
  const { requests } = context.statements;
  for (const name of requests.unended.all()) {
    const head = context.owns(name.namespace) ? requests.head(name) : null;
    const last = head?.state === 'open' ? requests.steps.all(name).findLast(({ kind }) => ATTEMPT_STEPS.has(kind)) : undefined;
    if (head === null || last === undefined) continue;
    const cause = causeOf(head, last);
    if (cause !== null) stopRequest(context, head, { cause, actorId: last.actorId, actor: last.actor, timeMs: last.timeMs });
  }
}
