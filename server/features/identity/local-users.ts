/** What the services of local users share: ids, states and grants. */
import type { LocalUser } from '../../../lib/contract/schemas/users.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import type { Grant } from '../../auth/principal.ts';
import { subjectId } from '../../auth/subject-id.ts';
import type { LocalUserRow } from '../../state/users/types.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';

const INVITATION_MS = 24 * 3_600_000;

export const localUserId = (username: string): string => subjectId('person', LOCAL_ISSUER, username);

export function requireLocalUsers({ accessRules }: Services): void {
  if (!accessRules.localUsers) throw new ServiceError('forbidden', 'local users are disabled: set local-users to true on every node');
}

export function stateOf({ invitedMs }: LocalUserRow, nowMs: number): LocalUser['state'] {
  if (invitedMs === null) return 'active';
  return nowMs < invitedMs + INVITATION_MS ? 'invited' : 'invitation-expired';
}

export function grantsOfUser({ accessRules }: Services, { username, groups }: Pick<LocalUserRow, 'username' | 'groups'>): readonly Grant[] {
  return accessRules.grants(LOCAL_ISSUER, { sub: username, groups: JSON.parse(groups) as unknown });
}
