/** Checks before a credential or a grant is issued. */
import { matchesRule } from '../auth/access-rules.ts';
import type { Principal } from '../auth/principal.ts';
import { CLUSTER_GROUP } from './routing/placement.ts';
import type { Services } from './context.ts';
import { ServiceError } from './errors.ts';
import { timeOf } from './rows.ts';

const ADVICE = 'sign in as a user, or use an admin API key without expiry';

/** Time at which the caller's credential ends; null for never. A user's session stands for the user, and one begun with a key for that key. */
function expiryOf({ engine }: Services, { by, via, keyId, expiresAtMs }: Principal): number | null {
  if (by !== undefined && 'signedInIndex' in by) return null;
  const key = via === 'cookie' ? engine.read(CLUSTER_GROUP, { type: 'keyById', id: by?.key ?? keyId }).data : null;
  return key === null ? expiresAtMs : key.expiresAt === null ? null : Date.parse(key.expiresAt);
}

/**
 * Checks that an administrator may create an independent credential. A user's session always may: it stands for the user.
 *
 * @param expiresAtMs expiry of the new credential; null for never
 */
export function requireMayIssue(services: Services, principal: Principal, expiresAtMs: number | null): void {
  if (principal.by !== undefined && 'key' in principal.by)
    throw new ServiceError(
      'forbidden',
      `a personal access token cannot create credentials, which would outlive its owner's access: ${ADVICE}`,
    );
  const limitMs = expiryOf(services, principal);
  if (limitMs === null || (expiresAtMs !== null && expiresAtMs <= limitMs)) return;
  throw new ServiceError('forbidden', `your credential expires at ${timeOf(limitMs)} and cannot create one that lasts longer: ${ADVICE}`);
}

/**
 * Checks that an administrator may grant access by a rule or a group, neither of which expires.
 *
 * @param how the way in which the change grants access
 */
export function requireMayGrant(services: Services, principal: Principal, how: string): void {
  const { vouched } = principal;
  const limitMs = expiryOf(services, principal);
  if (limitMs === null) return;
  if (
    vouched !== undefined &&
    services.accessRules.inForce().some((rule) => rule.manageRules === true && matchesRule(rule, vouched.issuer, vouched.claims))
  )
    return;
  const advice = vouched === undefined ? ADVICE : "an administrator can allow it with manageRules (--manage-rules) in this workload's rule";
  throw new ServiceError(
    'forbidden',
    `your credential expires at ${timeOf(limitMs)} and cannot grant access that lasts longer (${how}): ${advice}`,
  );
}
