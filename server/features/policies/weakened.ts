/** Compares two revisions of a policy. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { reviewWeakenings } from '../change-requests/review-policy.ts';
import { restrictedOnlyBy } from '../restricted/policy.ts';
import { weakenedRollout } from '../rollouts/policy.ts';
import { weakenedSchemas } from '../schemas/policy-schemas.ts';

const LIST_FORMAT = new Intl.ListFormat('en-GB');

/** A change of the policy of a path. A missing policy counts as an empty one. */
export interface PolicyEdit {
  readonly path: string;
  readonly before: PolicyContent;
  readonly after: PolicyContent;
}

/** Describes in which ways a change protects less than before. */
export function weakeningsOf(path: string, before: PolicyContent, after: PolicyContent): readonly string[] {
  const where = path === '' ? 'the cluster' : path;
  const weaker = [
    ...weakenedSchemas(before.schemas, after.schemas),
    ...reviewWeakenings(where, before, after),
    ...weakenedRollout(where, before, after),
  ];
  if (before.protected === true && after.protected !== true) weaker.push(`deleting in ${where} needs no confirmation any more`);
  weaker.push(...restrictedOnlyBy(before, after).map((pattern) => `${pattern} is no longer restricted by the policy of ${where}`));
  weaker.push(...unmaskedPatterns(before, after).map((pattern) => `${pattern} is no longer masked by the policy of ${where}`));
  const promotable = (before.own ?? []).filter((pattern) => after.own?.includes(pattern) !== true);
  weaker.push(...promotable.map((pattern) => `the policy of ${where} no longer keeps promotions from overwriting ${pattern}`));
  const optionalKeys = (before.required ?? []).filter((key) => after.required?.includes(key) !== true);
  weaker.push(...optionalKeys.map((key) => `${key} is no longer required by the policy of ${where}`));
  const sharedPatterns = newlyShared(before, after);
  weaker.push(
    ...sharedPatterns.map((pattern) => `${where} is shared with ${pattern}, whose administrators can let their readers see its values`),
  );
  const oldExceptions = before.except ?? [];
  const exemptedRules = exemptableRules(before).filter((rule) => exemptableRules(after).includes(rule));
  const excepted =
    exemptedRules.length === 0 ? [] : (after.except ?? []).filter((one) => !oldExceptions.some((exempt) => isWithin(one, exempt)));
  const hint = exemptedRules.length > 1 && exemptedRules.includes('review') ? '; review.except exempts a path from review alone' : '';
  return [
    ...weaker,
    ...excepted.map((one) => `${one} is exempt from ${LIST_FORMAT.format(exemptedRules)} in the policy of ${where}${hint}`),
  ];
}

/** Patterns of `sharedWith` that reach further than before. */
export function newlyShared(before: PolicyContent, after: PolicyContent): readonly string[] {
  return (after.sharedWith ?? []).filter((pattern) => !covers(before.sharedWith ?? [], pattern));
}

/** Secret patterns that a change removes, or newly exempts. */
function unmaskedPatterns({ secret: before = [] }: PolicyContent, { secret: after = [] }: PolicyContent): readonly string[] {
  const exempted = after.filter((one) => one.startsWith('!') && !before.includes(one)).map((one) => one.slice(1));
  return [...before.filter((one) => !one.startsWith('!') && !after.includes(one)), ...exempted];
}

/** Names the rules of a policy that `except` exempts from. */
function exemptableRules(policy: PolicyContent): readonly string[] {
  const rules = {
    review: policy.review !== undefined,
    schemas: (policy.schemas ?? []).length > 0,
    'required keys': (policy.required ?? []).length > 0,
    'the required rollout': policy.rollout?.required === true,
    'the health checks of rollouts': policy.rollout?.requireHealthCheck === true,
    'the metrics of rollouts': (policy.rollout?.metrics ?? []).length > 0,
    'the minimum of instances': (policy.rollout?.minInstances ?? 1) > 1,
    'the pacing of direct writes': policy.rollout?.paceWrites === true,
    'the ban on emergency publications': policy.emergency === false,
    'the confirmation of deletions': policy.protected === true,
  };
  return Object.entries(rules).flatMap(([name, isSet]) => (isSet ? [name] : []));
}
