/** Turns an issuer's claims about somebody into grants, by the access rules of the cluster. */
import type { AccessCondition, AccessRule } from '../../lib/contract/schemas/people.ts';
import { grantOf } from '../../lib/contract/rule-changes.ts';
import type { Grant } from './principal.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { conditionText } from '../../lib/contract/conditions.ts';

/** Claims of a token, as its issuer wrote them. */
export type Claims = Readonly<Record<string, unknown>>;

/** Grants of all rules that match these claims of `issuer`. Without a grant there is no access. */
export function grantsOf(rules: readonly AccessRule[], issuer: string, claims: Claims): readonly Grant[] {
  return rules.filter((rule) => matchesRule(rule, issuer, claims)).map(grantOf);
}

/** Whether every condition of the rule holds. */
export function matchesRule(rule: AccessRule, issuer: string, claims: Claims): boolean {
  return rule.issuer === issuer && rule.when.length > 0 && rule.when.every((condition) => meetsCondition(condition, claims));
}

/** The local users whom a rule names by username. */
export function namedUsers({ issuer, when }: AccessRule): readonly string[] {
  return issuer === LOCAL_ISSUER ? when.flatMap((one) => (/^\/?sub$/.test(one.claim) && 'is' in one ? [String(one.is)] : [])) : [];
}

/** Whether two issuers differ at most in case, scheme or a trailing slash. */
export function isSimilarIssuer(a: string, b: string): boolean {
  const normalize = (issuer: string): string =>
    issuer
      .trim()
      .toLowerCase()
      .replaceAll(/^https?:\/\/|\/$/g, '');
  return normalize(a) === normalize(b);
}

/** Explains why a rule does not match. Null if it does, or if it is plainly meant for another issuer. */
export function mismatchReason(rule: AccessRule, issuer: string, claims: Claims): string | null {
  const unmetCondition = rule.when.find((condition) => !meetsCondition(condition, claims));
  if (rule.issuer !== issuer)
    return unmetCondition === undefined || isSimilarIssuer(rule.issuer, issuer) ? `its issuer is "${rule.issuer}", not "${issuer}"` : null;
  if (unmetCondition === undefined) return null;
  if (unmetCondition.claim.endsWith('email') && meetsCondition(unmetCondition, { ...claims, email_verified: true }))
    return 'the email address matches, but email_verified is not true';
  const value = claimOf(claims, unmetCondition.claim);
  return `it requires ${conditionText(unmetCondition)}, but the claim is ${value === undefined ? 'missing' : JSON.stringify(value).slice(0, 300)}`;
}

function meetsCondition(condition: AccessCondition, claims: Claims): boolean {
  // An unverified email address could be anybody's, so no rule may rely on it.
  if (/^\/?email$/.test(condition.claim) && claims['email_verified'] !== true) return false;
  const value = claimOf(claims, condition.claim);
  const values: readonly unknown[] = Array.isArray(value) ? value : [value];
  if ('is' in condition) return values.some((one) => equalsAsText(one, condition.is));
  return values.some((one) => typeof one === 'string' && one.startsWith(condition.startsWith));
}

/** Compares values as text. Issuers send the same number as 74 or "74", and people write either in a rule. */
export function equalsAsText(value: unknown, expected: string | number | boolean): boolean {
  return (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') && String(value) === String(expected);
}

/** Finds a claim by its name, or by a JSON Pointer (RFC 6901) if the name begins with a slash. */
export function claimOf(claims: Claims, name: string): unknown {
  if (!name.startsWith('/')) return memberOf(claims, name);
  const steps = name.slice(1).split('/');
  return steps.reduce<unknown>((value, step) => memberOf(value, step.replaceAll('~1', '/').replaceAll('~0', '~')), claims);
}

function memberOf(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined;
  return (value as Readonly<Record<string, unknown>>)[name];
}
