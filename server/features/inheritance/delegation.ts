/**
 * Finds where a source is changed by other approvers, or by a looser rollout plan, than a policy of its consumer prescribes. Only an
 * administrator of that policy may allow this, since nobody else could relax the policy itself.
 */
import { type PolicyOf, type ReviewRule, reviewInForce } from '../../../lib/contract/policy.ts';
import { type Plan, rolloutInForce } from '../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { mayAdminister, hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { policyName } from '../../services/rules/policy-names.ts';
import { allowsMoreUnavailable } from '../rollouts/policy.ts';
import { type LinkEdit, type LinkedFolder, linkedFolders, describeConsumers, policiesAfter } from './link-rules.ts';

const PHRASES = {
  approvers: (policy: string) => `with other approvers than ${policy} names`,
  proposers: (policy: string) => `from proposers that ${policy} does not trust`,
  plan: (policy: string) => `by a looser rollout plan than ${policy} prescribes`,
  metric: (policy: string) => `with another query for a metric than ${policy} prescribes`,
} as const;

interface Delegation extends LinkedFolder {
  readonly kind: keyof typeof PHRASES;
  /** Path of the consumer's policy that the source does not satisfy. */
  readonly from: string;
  /** Of the source's metric. Consent to one query is no consent to the next. */
  readonly query?: string;
}

export interface Delegations {
  /** Descriptions of the delegations that the edit creates against a rule that it leaves unchanged. */
  readonly weaker: readonly string[];
  readonly warnings: readonly string[];
}

const isSubset = (names: readonly string[], superset: readonly string[] = []): boolean => names.every((name) => superset.includes(name));

function reviewGaps(rule: ReviewRule, sourceRules: readonly ReviewRule[]): readonly Delegation['kind'][] {
  const withQuorum = sourceRules.filter(({ approvals }) => approvals >= rule.approvals);
  const fitting = withQuorum.filter(({ approvers }) => rule.approvers === undefined || (approvers && isSubset(approvers, rule.approvers)));
  // An untrusted proposer needs one approval more.
  const isGuarded = (fitting.length > 0 ? fitting : withQuorum).some(
    ({ approvals, trustedProposers = [] }) => approvals > rule.approvals || isSubset(trustedProposers, rule.trustedProposers),
  );
  return [...(fitting.length > 0 ? [] : ['approvers' as const]), ...(isGuarded ? [] : ['proposers' as const])];
}

function isLooser(sourcePlan: Plan, consumerPlan: Plan): boolean {
  return (
    (consumerPlan.healthUrl !== undefined && sourcePlan.healthUrl !== consumerPlan.healthUrl) ||
    sourcePlan.maxSilent > consumerPlan.maxSilent ||
    allowsMoreUnavailable(consumerPlan.maxUnavailable, sourcePlan.maxUnavailable) ||
    sourcePlan.stages.some((share, at) => share > (consumerPlan.stages[at] ?? 100))
  );
}

function delegationsOf(policyOf: PolicyOf, link: LinkedFolder): readonly Delegation[] {
  const { consumer, source, folder } = link;
  const sourceRules = reviewInForce(source, policyOf, [folder]).review.map(({ value }) => value);
  const reviewDelegations = reviewInForce(consumer, policyOf, [folder]).review.flatMap(({ value, from }) =>
    reviewGaps(value, sourceRules).map((kind) => ({ ...link, kind, from })),
  );
  const { plan, requiredBy } = rolloutInForce(consumer, policyOf, [folder]);
  if (requiredBy === null) return reviewDelegations;
  const sourcePlan = rolloutInForce(source, policyOf, [folder]).plan;
  const replaced = (sourcePlan.metrics ?? []).filter(({ name, query }) =>
    plan.metrics?.some((one) => one.name === name && one.query !== query),
  );
  return [
    ...reviewDelegations,
    ...(isLooser(sourcePlan, plan) ? [{ ...link, kind: 'plan' as const, from: requiredBy }] : []),
    ...replaced.map(({ query }) => ({ ...link, kind: 'metric' as const, from: requiredBy, query })),
  ];
}

function describeDelegations(call: Call, delegations: readonly Delegation[]): readonly string[] {
  const { grants } = call.principal;
  const phraseOf = ({ consumer, from, kind }: Delegation): string =>
    PHRASES[kind](hasRightIn(grants, 'read', consumer) ? policyName(from) : 'a policy there');
  return [...groupBy(delegations, ({ source }) => source)].flatMap(([source, ofSource]) =>
    Array.from(groupBy(ofSource, phraseOf), ([phrase, same]) => {
      return `changes of ${source} reach ${describeConsumers(call, [...new Set(same.map(({ consumer }) => consumer))])} ${phrase}`;
    }),
  );
}

/** @throws ServiceError `link-conflict` if the edit creates a delegation, and the caller does not administer the policy concerned */
export function checkDelegations(services: Pick<Services, 'rules'>, call: Call, edit: LinkEdit): Delegations {
  const { rules } = services;
  const { grants } = call.principal;
  const isLinked = ({ consumer, source }: LinkedFolder): boolean => rules.sources(consumer).includes(source);
  const isNew = (one: Delegation): boolean =>
    !isLinked(one) ||
    !delegationsOf(rules.policyOf, one).some(({ kind, from, query }) => kind === one.kind && from === one.from && query === one.query);
  const delegations = linkedFolders(services, edit).flatMap((link) => delegationsOf(policiesAfter(services, edit), link));
  const created = delegations.filter(isNew);
  const [refusalText] = describeDelegations(
    call,
    created.filter(({ from }) => !(from === '' ? mayAdminister(grants) : hasRightIn(grants, 'admin', from))),
  );
  if (refusalText !== undefined)
    throw new ServiceError(
      'link-conflict',
      `this would let ${refusalText}: give the source the same rule, or have an administrator of that policy make this change`,
    );
  const weaker = new Set(created.filter((one) => one.from !== edit.path || !isLinked(one)));
  const others = delegations.filter((one) => !weaker.has(one));
  return { weaker: describeDelegations(call, [...weaker]), warnings: describeDelegations(call, others) };
}
