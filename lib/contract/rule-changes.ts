/** Describes access rules and their changes, in the same words for the API, the CLI and the console. */
import { conditionText } from './conditions.ts';
import { type Grant, ROLES } from './model.ts';
import { grantsReveal, mayReveal, revealFields } from './restricted.ts';
import type { AccessRule, AccessRuleDocument } from './schemas/people.ts';
import { covers } from './scope.ts';

const conditionsText = ({ when }: AccessRule): string => when.map(conditionText).join('; ');
const allowsReveal = (rule: AccessRule): boolean => grantsReveal(grantOf(rule));

export function grantOf({ role, namespaces, ...rule }: AccessRule): Grant {
  return { role, scope: namespaces ?? null, ...revealFields(rule) };
}

/** What a rule grants, and to whom. */
export function ruleEffect(rule: AccessRule): string {
  const where = rule.namespaces === undefined ? 'in all namespaces' : `in ${rule.namespaces.join(', ')}`;
  const inherited = rule.revealSources === undefined ? '' : `, also those inherited from ${rule.revealSources.join(', ')}`;
  const extras = `${allowsReveal(rule) ? `, may read restricted values${inherited}` : ''}${rule.manageRules === true ? ', may grant access' : ''}`;
  return `${rule.role} ${where}${extras}, for ${conditionsText(rule)} (issuer ${rule.issuer})`;
}

/** The ways in which a change gives somebody access that the rule did not give before. Empty if it gives none. */
export function widenings({ rule: before, removedUser }: Pick<AccessRuleDocument, 'rule' | 'removedUser'>, after: AccessRule): string[] {
  const reasons: string[] = [];
  const conditions = new Set(after.when.map(conditionText));
  if (after.issuer !== before.issuer) reasons.push(`it trusts the issuer ${after.issuer} instead of ${before.issuer}`);
  if (!before.when.every((one) => conditions.has(conditionText(one))))
    reasons.push(`it applies to ${conditionsText(after)} instead of ${conditionsText(before)}`);
  else if (removedUser !== undefined) reasons.push(`it was for the removed user ${removedUser}, and applies to any new user of that name`);
  if (ROLES.indexOf(after.role) > ROLES.indexOf(before.role)) reasons.push(`it grants ${after.role} instead of ${before.role}`);
  if (before.namespaces !== undefined) {
    const scope = before.namespaces;
    const added = after.namespaces?.filter((pattern) => !covers(scope, pattern));
    if (added === undefined) reasons.push(`it applies to all namespaces instead of only ${scope.join(', ')}`);
    else if (added.length > 0) reasons.push(`it also applies to ${added.join(', ')}`);
  }
  if (allowsReveal(after) && !allowsReveal(before)) reasons.push('it allows reading restricted values');
  const sources = (after.revealSources ?? []).filter(
    (one) => before.revealSources?.includes(one) !== true && !mayReveal([grantOf(before)], one),
  );
  if (sources.length > 0) reasons.push(`it allows reading the restricted values inherited from ${sources.join(', ')}`);
  if (after.manageRules === true && before.manageRules !== true) reasons.push('it lets workloads grant lasting access');
  return reasons;
}
