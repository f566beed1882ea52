/** What the services of local users share: ids, states and grants. */
import type { LocalUser } from '../../../lib/contract/schemas/users.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import type { Claims } from '../../auth/access-rules.ts';
import type { Grant } from '../../auth/principal.ts';
import { subjectId } from '../../auth/subject-id.ts';
import type { WallMs } from '../../clock/clock.ts';
import type { LocalUserRow } from '../../state/identity/users/types.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';

const INVITATION_MS = 24 * 3_600_000;

export const localUserId = (username: string): string => subjectId('person', LOCAL_ISSUER, username);

export function requireLocalUsers({ accessRules }: Services): void {
  if (!accessRules.localUsers) throw new ServiceError('forbidden', 'local users are disabled: set local-users to true on every node');
}

export function userStateOf({ invitedMs, secretHash }: LocalUserRow, wallMs: WallMs): LocalUser['state'] {
  if (invitedMs === null) return 'active';
  if (secretHash === '') return 'invitation-revoked';
  return wallMs < invitedMs + INVITATION_MS ? 'invited' : 'invitation-expired';
}

type UserWithGroups = Pick<LocalUserRow, 'username' | 'groups'>;

const claimsOf = ({ username, groups }: UserWithGroups): Claims => ({ sub: username, groups: JSON.parse(groups) as unknown });

export function grantsOfUser({ accessRules }: Services, user: UserWithGroups): readonly Grant[] {
  return accessRules.grants(LOCAL_ISSUER, claimsOf(user));
}

/** Like `grantsOfUser`, by the rules at an index that this node may not have applied. If no node can tell, this node's rules apply. */
export async function grantsOfUserAt(services: Services, call: Call, user: UserWithGroups, index: number): Promise<readonly Grant[]> {
  return (await services.lateCredentials.grantsAt(LOCAL_ISSUER, claimsOf(user), index, call)) ?? grantsOfUser(services, user);
}
