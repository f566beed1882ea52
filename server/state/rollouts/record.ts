/** Stores changes of a rollout, and checks that a command refers to its current state. */
import type { StepKind } from '../../../lib/contract/change-requests.ts';
import type { AuditAction } from '../../../lib/contract/model.ts';
import { type RolloutCause, isActive } from '../../../lib/contract/rollouts.ts';
import { stopOfRollback } from '../../../lib/contract/stops.ts';
import type { ApplyContext } from '../apply/context.ts';
import { recordStep, refuse } from '../change-requests/record.ts';
import type { RequestHead, RequestRefusal, RequestResult } from '../change-requests/types.ts';
import { stopRequest, stopperOf } from '../stops/record.ts';
import { rollouts } from './schema.ts';
import type { RolloutHead } from './types.ts';

export type RollingRequest = RequestHead & { readonly rollout: RolloutHead };

const ACTIONS = {
  'rollout-start': 'rollout.started',
  'rollout-stage': 'rollout.stage',
  'rollout-pause': 'rollout.paused',
  'rollout-resume': 'rollout.resumed',
  'rollout-advance': 'rollout.advanced',
} as const satisfies Partial<Record<StepKind, AuditAction>>;

export function isRolling(head: RequestHead): head is RollingRequest {
  return isActive(head.rollout?.state);
}

export function refuseInProgress({ namespace, number }: Pick<RequestHead, 'namespace' | 'number'>): RequestRefusal {
  return refuse('rollout-in-progress', `change request ${number} is being rolled out in ${namespace}: wait for it, or roll it back`);
}

/** @param basis with a null sequence, any state of that attempt will do */
export function findRollout(
  head: RequestHead,
  basis: { readonly id: string; readonly sequence: number | null },
): RollingRequest | RequestRefusal {
  if (!isRolling(head) || head.rollout.id !== basis.id)
    return refuse('rollout-ended', `this rollout of change request ${head.number} has ended`);
  return basis.sequence === null || basis.sequence === head.rollout.sequence
    ? head
    : refuse('request-state', 'the rollout has just changed: read it again');
}

/** Returns the request with the next state of its rollout. The caller stores it. */
export function updateRollout(context: ApplyContext, head: RollingRequest, change: Partial<RolloutHead>): RollingRequest {
  const { namespace, number, rollout } = head;
  if (change.state !== undefined) context.store(rollouts, { namespace, number, state: change.state });
  return { ...head, rollout: { ...rollout, ...change, sequence: rollout.sequence + 1 } };
}

/** @param note what the audit event says; viewers read it */
export function recordRollout(
  context: ApplyContext,
  head: RollingRequest,
  kind: keyof typeof ACTIONS,
  text = '',
  note = text,
): RequestResult {
  return recordStep(context, head, { kind, action: ACTIONS[kind], text, note });
}

export function recordRollback(context: ApplyContext, head: RollingRequest, cause: RolloutCause, text: string): RequestResult {
  return recordStep(context, head, { kind: 'rollout-rollback', action: 'rollout.rolled-back', text, note: text, cause });
}

export function rollBack(
  context: ApplyContext,
  head: RollingRequest,
  code: RolloutCause,
  text: string,
  details: Partial<NonNullable<RolloutHead['cause']>> = {},
): RequestResult {
  // A later run of a pipeline closes requests too, so the step that has caused these two decides about their stop.
  const stop = code === 'closed' || code === 'changes-requested' ? null : stopOfRollback(code);
  if (stop !== null) stopRequest(context, head, stopperOf(context, stop));
  return recordRollback(
    context,
    updateRollout(context, head, { state: 'rolled-back', cause: { code, text, blamed: [], ...details } }),
    code,
    text,
  );
}
