/** Checks changes to a policy that concern restricted values. */
import { isDeepStrictEqual } from 'node:util';
import { ROOT_NAMESPACE } from '../../../lib/contract/hierarchy.ts';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { grantsReveal } from '../../../lib/contract/restricted.ts';
import { grantOf } from '../../../lib/contract/rule-changes.ts';
import { AccessRule } from '../../../lib/contract/schemas/people.ts';
import { overlap } from '../../../lib/contract/scope.ts';
import { nestedForms } from '../../../lib/contract/shallow-patterns.ts';
import type { Grant } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { canReveal } from '../../services/reveal-permission.ts';

const KEYS_MAX = 10_000;

/** Patterns that only the first policy restricts. The other one may have a pattern in its nested forms, or restrict everything. */
export function restrictedOnlyBy({ restricted = [] }: PolicyContent, other: PolicyContent): readonly string[] {
  const isInOther = (pattern: string): boolean => other.restricted?.includes(pattern) === true;
  if (isInOther('**')) return [];
  return restricted.filter((pattern) => !isInOther(pattern) && !nestedForms(pattern).every(isInOther));
}

/** @throws ServiceError `reveal-required` */
export function requireMayChange(
  { rules }: Pick<Services, 'rules'>,
  call: Call,
  path: string,
  before: PolicyContent,
  after: PolicyContent,
): void {
  if (canReveal(call, path)) return;
  // Whether a proposed value matches a schema of one's choice would disclose it piece by piece.
  const hasRestrictions = rules.restrictions.some((one) => one.path === '' || path === ROOT_NAMESPACE || overlap(one.path, path) !== null);
  if (hasRestrictions && !isDeepStrictEqual(before.schemas ?? [], after.schemas ?? []))
    throw new ServiceError('reveal-required', `${path} has restricted keys: changing its schemas needs the reveal permission`);
  const lifted = restrictedOnlyBy(before, after);
  if (lifted.length === 0) return;
  throw new ServiceError(
    'reveal-required',
    `removing ${lifted.join(', ')} from the restricted keys needs the reveal permission in ${path}`,
  );
}

/** Names the API keys and access rules that read at a path and may not reveal. */
export async function readersWithoutReveal({ reads, sources }: Services, call: Call, path: string): Promise<readonly string[]> {
  const losesAccess = (grant: Grant): boolean =>
    !grantsReveal(grant) && (grant.scope?.some((one) => path === '' || overlap(one, path) !== null) ?? true);
  const keys = await reads.readCluster({ type: 'keys', rowsMax: KEYS_MAX, after: null }, call, 'scan');
  const accessRules = await reads.readCluster({ type: 'documents', kind: 'access-rule' }, call);
  return [
    ...keys.data.rows
      .filter(({ revokedAt, expiresAt }) => revokedAt === null && (expiresAt === null || Date.parse(expiresAt) > sources.wallMs()))
      .filter((key) => key.person === null && losesAccess(key))
      .map(({ name }) => `API key ${name}`),
    ...accessRules.data.rows.flatMap(({ name, content }) => {
      const rule = AccessRule.safeParse(JSON.parse(content ?? 'null')).data;
      return rule !== undefined && losesAccess(grantOf(rule)) ? [`access rule ${name}`] : [];
    }),
  ];
}
