/** Compares two revisions of a policy. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { finding, findingsOf } from '../../../lib/contract/policy-findings.ts';
import type { PolicyFinding } from '../../../lib/contract/schemas/policies.ts';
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
export function weakeningsOf(path: string, before: PolicyContent, after: PolicyContent): readonly PolicyFinding[] {
  const where = path === '' ? 'the cluster' : path;
  const removed = (field: 'own' | 'required'): readonly string[] =>
    (before[field] ?? []).filter((one) => after[field]?.includes(one) !== true);
  const isUnprotected = before.protected === true && after.protected !== true;
  return [
    ...findingsOf('schema-weakened', weakenedSchemas(before.schemas, after.schemas)),
    ...findingsOf('review-weakened', reviewWeakenings(where, before, after)),
    ...findingsOf('rollout-weakened', weakenedRollout(where, before, after)),
    ...(isUnprotected ? [finding('protection-removed', `deleting in ${where} needs no confirmation any more`)] : []),
    ...restrictedOnlyBy(before, after).map((pattern) =>
      finding('restriction-removed', `${pattern} is no longer restricted by the policy of ${where}`, { pattern }),
    ),
    ...unmaskedPatterns(before, after).map((pattern) =>
      finding('masking-removed', `${pattern} is no longer masked by the policy of ${where}`, { pattern }),
    ),
    ...removed('own').map((pattern) =>
      finding('own-removed', `the policy of ${where} no longer keeps promotions from overwriting ${pattern}`, { pattern }),
    ),
    ...removed('required').map((key) => finding('required-removed', `${key} is no longer required by the policy of ${where}`)),
    ...newlyShared(before, after).map((pattern) =>
      finding('shared', `${where} is shared with ${pattern}, whose administrators can let their readers see its values`, { pattern }),
    ),
    ...exemptions(where, before, after),
  ];
}

function exemptions(where: string, before: PolicyContent, after: PolicyContent): readonly PolicyFinding[] {
  const rules = exemptableRules(before).filter((rule) => exemptableRules(after).includes(rule));
  if (rules.length === 0) return [];
  const advice = rules.length > 1 && rules.includes('review') ? 'review.except exempts a path from review alone' : undefined;
  return (after.except ?? [])
    .filter((one) => before.except?.some((exempt) => isWithin(one, exempt)) !== true)
    .map((one) => finding('path-exempted', `${one} is exempt from ${LIST_FORMAT.format(rules)} in the policy of ${where}`, { advice }));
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
