/** Enforces the policy field `rollout`. */
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { type Plan, completePlan, isSamePlan } from '../../../lib/contract/rollouts.ts';
import { policyName } from '../change-requests/approvals.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import type { RolloutHead } from '../../state/types.ts';

export function rolloutRequired(path: string, namespace: string): ServiceError {
  return new ServiceError(
    'rollout-required',
    `${policyName(path)} requires a staged rollout of changes to ${namespace}: use "Roll out gradually" in the console, --rollout on the command line, or publish a change request with "rollout": {}`,
  );
}

/** @param plan the plan by which a request is to be published; undefined for all at once */
export function requirePlan({ rules }: Pick<Services, 'rules'>, namespace: string, plan: Plan | undefined): void {
  const { plan: binding, requiredBy } = rules.rollout(namespace);
  if (requiredBy === null) return;
  if (plan === undefined) throw rolloutRequired(requiredBy, namespace);
  if (!isSamePlan(plan, binding))
    throw new ServiceError(
      'rollout-required',
      `${policyName(requiredBy)} prescribes another rollout plan: start the rollout without a plan of your own`,
    );
}

export function checkAdvance({ rules }: Services, namespace: string, { plan, cause }: RolloutHead, isEmergency: boolean): void {
  if (rules.rollout(namespace).requiredBy === null || plan.bake === 'manual' || cause?.code === 'unaffected') return;
  if (!rules.review(namespace).emergency)
    throw new ServiceError('rollout-required', `the policies of ${namespace} require the full bake time, even in an emergency`);
  if (!isEmergency)
    throw new ServiceError(
      'rollout-required',
      `a policy of ${namespace} requires the full bake time: an administrator can end it with an emergency reason`,
    );
}

export function weakenedRollout(where: string, { rollout: before }: PolicyContent, { rollout: after }: PolicyContent): readonly string[] {
  if (before?.required !== true) return [];
  if (after?.required !== true) return [`changes in ${where} no longer need a rollout`];
  return isSamePlan(completePlan(before), completePlan(after)) ? [] : [`the required rollout plan of ${where} changes`];
}
