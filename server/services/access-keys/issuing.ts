/** Checks before a credential or a grant is issued. */
import type { Principal } from '../../auth/principal.ts';
import { CLUSTER_GROUP } from '../access/place.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { timeOf } from '../rows.ts';
import { hasWildcard } from '../../../lib/contract/scope.ts';
import type { Call } from '../call.ts';
import { REVIEW_LEVEL } from '../levels.ts';
import { requireDocuments } from '../rules/documents.ts';

const INSTEAD = 'sign in as a user, or use an admin API key without expiry';

/**
 * Checks that an administrator may create an independent credential. A user's session always may: it stands for the user.
 *
 * @param expiresAtMs expiry of the new credential; null for never
 */
export function requireMayIssue({ engine }: Services, principal: Principal, expiresAtMs: number | null): void {
  const { by, via, keyId } = principal;
  if (by !== undefined) {
    if ('signedInIndex' in by) return;
    throw new ServiceError(
      'forbidden',
      `a personal access token cannot create credentials, which would outlive its owner's access: ${INSTEAD}`,
    );
  }
  // A session that began with an API key can be renewed as long as the key lasts.
  const key = via === 'cookie' ? engine.read(CLUSTER_GROUP, { type: 'keyById', id: keyId }).data : null;
  const limitMs = key === null ? principal.expiresAtMs : key.expiresAt === null ? null : Date.parse(key.expiresAt);
  if (limitMs === null || (expiresAtMs !== null && expiresAtMs <= limitMs)) return;
  throw new ServiceError('forbidden', `your credential expires at ${timeOf(limitMs)} and cannot create one that lasts longer: ${INSTEAD}`);
}

/** @throws ServiceError `level-too-low` for a scope with wildcards, or the reveal permission, while a member cannot evaluate them */
export async function requireScopeLevel(
  services: Services,
  call: Call,
  scope: readonly string[] | null | undefined,
  reveal?: boolean,
): Promise<void> {
  if (reveal === true || scope?.some(hasWildcard) === true) await requireDocuments(services, call, REVIEW_LEVEL);
}
