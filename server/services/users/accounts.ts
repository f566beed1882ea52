/** Invites, lists, resets and removes users. For cluster administrators. */
import type { AccessRule, AccessRuleDocument } from '../../../lib/contract/schemas/people.ts';
import type {
  Invitation,
  InviteUserRequest,
  LocalUser,
  LocalUserList,
  RemovedUser,
  ResetUserRequest,
} from '../../../lib/contract/schemas/users.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import type { Grant } from '../../auth/principal.ts';
import { hashSecret, mintSecret } from '../../auth/secret.ts';
import { subjectId } from '../../auth/subject-id.ts';
import type { LocalUserRow, UserCommandBody } from '../../state/users/types.ts';
import { linearizable } from '../access/linearizable.ts';
import { requireMayIssue } from '../access-keys/issuing.ts';
import { CLUSTER_GROUP } from '../access/place.ts';
import { refusalOf } from '../access/refusals.ts';
import { type Written, writeCommand } from '../access/write.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { requireCluster } from '../guards.ts';
import { REVIEW_LEVEL } from '../levels.ts';
import { copyOf, listAccessRules, putAccessRule } from '../rules/access-rules.ts';
import { requireDocuments, tellEpoch } from '../rules/documents.ts';

const INVITATION_MS = 24 * 3_600_000;

export const localUserId = (username: string): string => subjectId('person', LOCAL_ISSUER, username);

export function requireLocalUsers({ accessRules }: Services): void {
  if (!accessRules.localUsers) throw new ServiceError('forbidden', 'local users are disabled: set local-users to true on every node');
}

export function stateOf({ invitedMs }: LocalUserRow, nowMs: number): LocalUser['state'] {
  if (invitedMs === null) return 'active';
  return nowMs < invitedMs + INVITATION_MS ? 'invited' : 'invitation-expired';
}

export function grantsOfUser({ accessRules }: Services, { username, groups }: LocalUserRow): readonly Grant[] {
  return accessRules.grants(LOCAL_ISSUER, { sub: username, groups: JSON.parse(groups) as unknown });
}

export async function listUsers(services: Services, call: Call): Promise<ReadResult<LocalUserList>> {
  requireCluster(call.principal);
  const read = await services.reads.ofCluster({ type: 'localUsers' }, call, 'scan');
  const items = read.data
    .toSorted((a, b) => (a.username < b.username ? -1 : 1))
    .map((row) => ({
      id: row.person,
      username: row.username,
      name: row.name,
      groups: JSON.parse(row.groups) as string[],
      state: stateOf(row, services.sources.nowMs()),
      grants: grantsOfUser(services, row).map(copyOf),
    }));
  return { ...read, data: { items, enabled: services.accessRules.localUsers } };
}

/** @param withdraws whether the command begins a new epoch of the rules, which every group has to learn */
async function write(services: Services, call: WriteCall, body: UserCommandBody, withdraws: boolean): Promise<Written> {
  await requireDocuments(services, call, REVIEW_LEVEL);
  const written = await writeCommand(services, call, { namespace: null, body, frees: withdraws });
  if (written.data.kind === 'refused') throw await refusalOf(services, call, written, written.data, { namespace: '', keys: [] });
  if (withdraws) await tellEpoch(services, call, written.position.index, written.deadlineMs);
  return written;
}

/** Issues an invitation: for a new user, or with `reset` in place of a user's password. */
export async function issueInvitation(
  services: Services,
  call: WriteCall,
  {
    username,
    name,
    groups,
    reset,
    origin,
  }: ResetUserRequest & { readonly username: string; readonly reset: boolean; readonly origin: string },
): Promise<WriteResult<Invitation>> {
  requireCluster(call.principal);
  requireLocalUsers(services);
  requireMayIssue(services, call.principal, null);
  const [person, token] = [localUserId(username), mintSecret(services.sources.randomBytes, '')];
  const fields = { person, username, name: name ?? null, groups: groups ?? null, tokenHash: hashSecret(token), reset };
  const written = await write(services, call, { type: 'invite-user', ...fields }, reset);
  // The token is in the fragment, which reaches no server log.
  const url = written.replayed ? null : `${origin}/sign-in/invitation#user=${username}&token=${token}`;
  return { ...written, data: { id: person, username, url, version: formatVersion(CLUSTER_GROUP, written.position) } };
}

/** The username if the rule applies only to the local user with this id; null otherwise. */
function namedUser({ rule }: AccessRuleDocument, id: string): string | null {
  const names = rule.when.flatMap((condition) => (condition.claim === 'sub' && 'is' in condition ? [String(condition.is)] : []));
  return rule.issuer === LOCAL_ISSUER ? (names.find((name) => localUserId(name) === id) ?? null) : null;
}

/** Writes the rule of a user. As the second command of a request, it needs its own idempotency scope. */
async function putOwnRule(services: Services, call: WriteCall, name: string, body: AccessRule | null): ReturnType<typeof putAccessRule> {
  const second = { ...call, write: { ...call.write, resource: `${call.write.resource} rule` } };
  return putAccessRule(services, second, { name, body, expected: null, confirmed: true });
}

export async function inviteUser(
  services: Services,
  call: WriteCall,
  body: InviteUserRequest,
  origin: string,
): Promise<WriteResult<Invitation>> {
  const { username, role, namespaces } = body;
  const name = `user-${username}`;
  const taken =
    role === undefined ? undefined : (await listAccessRules(services, linearizable(call))).data.items.find((one) => one.name === name);
  if (taken !== undefined && namedUser(taken, localUserId(username)) === null)
    throw new ServiceError(
      'version-conflict',
      `the access rule ${name} exists for somebody else: invite without a role, and add a rule yourself`,
    );
  const invited = await issueInvitation(services, call, { ...body, reset: false, origin });
  if (role === undefined) return invited;
  try {
    const ruled = await putOwnRule(services, call, name, {
      issuer: LOCAL_ISSUER,
      when: [{ claim: 'sub', is: username }],
      role,
      namespaces,
    });
    return { ...ruled, data: { ...invited.data, version: ruled.data.version } };
  } catch (cause) {
    if (!(cause instanceof ServiceError)) throw cause;
    const detail = `${username} was created, but saving the access rule failed (${cause.message}): remove the user and invite again`;
    throw new ServiceError(cause.code, detail, cause.extras, { cause });
  }
}

/** Removes the access of an SSO user, or a local user together with the rule that the invitation created. */
export async function removeUser(services: Services, call: WriteCall, id: string): Promise<WriteResult<RemovedUser>> {
  requireCluster(call.principal);
  if (id === call.principal.keyId) throw new ServiceError('forbidden', 'you cannot remove yourself: ask another administrator');
  let last: WriteResult<unknown> = await write(services, call, { type: 'remove-user', person: id }, true);
  const remainingRules: string[] = [];
  for (const document of (await listAccessRules(services, linearizable(call))).data.items) {
    const username = namedUser(document, id);
    if (username === null) continue;
    // The removal stands even if the rule cannot be deleted, for example because a policy names it.
    const deleted =
      document.name === `user-${username}` && !last.replayed
        ? await putOwnRule(services, call, document.name, null).catch(() => null)
        : null;
    if (deleted === null) remainingRules.push(document.name);
    else last = deleted;
  }
  return { ...last, data: { id, version: formatVersion(CLUSTER_GROUP, last.position), remainingRules } };
}
