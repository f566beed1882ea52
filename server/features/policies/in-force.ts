/** All rules that apply to a path, each with the path whose policy sets it. Pure. */
import { type PolicyOf, bindingPolicies, policyInForce, reviewInForce, schemasInForce } from '../../../lib/contract/policy.ts';
import { requiredInForce } from '../../../lib/contract/required.ts';
import { pacingInForce, rolloutInForce } from '../../../lib/contract/rollouts.ts';
import type { PolicyAnswer } from '../../../lib/contract/schemas/policies.ts';

type Rules = PolicyAnswer['inForce'];

function rolloutRules(path: string, policyOf: PolicyOf): Pick<Rules, 'rollout' | 'paceWrites'> {
  const policies = bindingPolicies(path, policyOf);
  const { plan, requiredBy } = rolloutInForce(path, policyOf);
  const from = requiredBy ?? policies.find(({ value }) => value.rollout !== undefined)?.from;
  const maxUnavailable = pacingInForce(path, policyOf);
  const pacedBy = policies.findLast(({ value }) => value.rollout?.paceWrites === true)?.from;
  return {
    rollout: from === undefined ? null : { value: { required: requiredBy !== null, ...plan, stages: [...plan.stages] }, from },
    paceWrites: maxUnavailable === null || pacedBy === undefined ? null : { value: { maxUnavailable }, from: pacedBy },
  };
}

export function rulesInForce(path: string, policyOf: PolicyOf): Rules {
  const { label, colour, protectedBy, own, secret, restricted } = policyInForce(path, policyOf);
  const required = requiredInForce(path, policyOf);
  const { review, emergency } = reviewInForce(path, policyOf);
  const { inherits = [], sharedWith = [] } = policyOf(path) ?? {};
  return {
    label,
    colour,
    protectedBy: [...protectedBy],
    own: [...own],
    secret: [...secret],
    restricted,
    schemas: [...schemasInForce(path, policyOf)],
    required: required.length === 0 ? undefined : required,
    // Exceptions may name namespaces that the caller may not see.
    review: review.map(({ value, from }) => ({ value: { ...value, except: undefined }, from })),
    emergency,
    emergencyForbiddenBy: bindingPolicies(path, policyOf).flatMap(({ value, from }) => (value.emergency === false ? from : [])),
    ...rolloutRules(path, policyOf),
    inherits: inherits.map((value) => ({ value, from: path })),
    sharedWith: sharedWith.map((value) => ({ value, from: path })),
  };
}
