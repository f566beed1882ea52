/** Enforces the policy field `rollout`. */
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { type Plan, completePlan, isSamePlan } from '../../../lib/contract/rollouts.ts';
import { policyName } from '../change-requests/approvals.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import type { RequestRow, RolloutHead } from '../../state/types.ts';

/** Names what the policy of a path covers in a namespace: all of it, or the keys of one folder. */
export function coveredPart(path: string, namespace: string): string {
  const prefix = keyPrefixBelow(path, namespace) ?? '';
  return prefix === '' ? namespace : `the keys below ${prefix} in ${namespace}`;
}

export function rolloutRequired(path: string, namespace: string): ServiceError {
  return new ServiceError(
    'rollout-required',
    `${policyName(path)} requires a staged rollout of changes to ${coveredPart(path, namespace)}: use "Roll out gradually" in the console, --rollout on the command line, or publish a change request with "rollout": {}`,
  );
}

/** @param plan the plan by which the keys are to be published; undefined for all at once */
export function requirePlan({ rules }: Pick<Services, 'rules'>, namespace: string, keys: readonly string[], plan: Plan | undefined): void {
  const { plan: binding, requiredBy } = rules.rollout(namespace, keys);
  if (requiredBy === null) return;
  if (plan === undefined) throw rolloutRequired(requiredBy, namespace);
  for (const { plan: own, requiredBy: other } of keys.map((key) => rules.rollout(namespace, [key]))) {
    if (other !== null && !isSamePlan(own, binding))
      throw new ServiceError(
        'rollout-required',
        `${policyName(requiredBy)} and ${policyName(other)} prescribe different rollout plans: change their keys in separate requests`,
      );
  }
  if (!isSamePlan(plan, binding))
    throw new ServiceError(
      'rollout-required',
      `${policyName(requiredBy)} prescribes another rollout plan: start the rollout without a plan of your own`,
    );
}

export function checkAdvance(
  { rules }: Services,
  { namespace, keys }: RequestRow,
  { plan, cause }: RolloutHead,
  isEmergency: boolean,
): void {
  if (rules.rollout(namespace, keys).requiredBy === null || plan.bake === 'manual' || cause?.code === 'unaffected') return;
  if (!rules.review(namespace, keys).emergency)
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
