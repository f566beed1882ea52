/** Invites, lists, changes, resets and removes users. For cluster administrators. */
import { hash } from 'node:crypto';
import type { AccessRule } from '../../../lib/contract/schemas/people.ts';
import type {
  ChangedUser,
  Invitation,
  InviteUserRequest,
  LocalUser,
  LocalUserList,
  RemovedUser,
  ResetUserRequest,
} from '../../../lib/contract/schemas/users.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { namedUsers } from '../../auth/access-rules.ts';
import { hashSecret, mintSecret } from '../../auth/secret.ts';
import type { LocalUserRow, UserCommandBody } from '../../state/identity/users/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { requireMayGrant, requireMayIssue } from '../../services/credential-guards.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { AppliedWrite, CommandInput } from '../../services/write/write-command.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import { checkRuleUnused } from '../change-requests/review-policy.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, asServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { requireStillAuthorized } from '../../services/reauthorize.ts';
import { mutableGrant, listAccessRules, putAccessRule } from './access-rules.ts';
import { propagateEpoch } from '../../services/rules/documents.ts';
import { listOwnedResources } from './owned-resources.ts';
import { grantsOfUser, grantsOfUserAt, localUserId, requireLocalUsers, userStateOf } from './local-users.ts';
import { pendingNodes } from './pending-nodes.ts';

function etagOf({ name, groups }: Pick<LocalUser, 'name' | 'groups'>): string {
  return hash('sha256', JSON.stringify([name, groups])).slice(0, 16);
}

function describeUser(services: Services, row: LocalUserRow): LocalUser {
  const { person: id, username, name } = row;
  const [groups, grants] = [JSON.parse(row.groups) as string[], grantsOfUser(services, row).map(mutableGrant)];
  return { id, username, name, groups, etag: etagOf({ name, groups }), state: userStateOf(row, services.sources.wallMs()), grants };
}

async function readUser({ reads }: Services, call: Call, username: string): Promise<LocalUserRow | null> {
  return (await reads.readCluster({ type: 'localUser', person: localUserId(username) }, linearizable(call))).data;
}

async function findUser(services: Services, call: Call, username: string): Promise<LocalUser> {
  const data = await readUser(services, call, username);
  if (data === null) throw new ServiceError('person-not-found', `there is no local user ${username}`);
  return describeUser(services, data);
}

/** Reads details for the response to a write that has succeeded, which a failure of this read must not hide. */
async function ifReadable<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => {
    if (asServiceError(error) === null) throw error;
    return undefined;
  });
}

export async function listUsers(services: Services, call: Call): Promise<ReadResult<LocalUserList>> {
  requireCluster(call.principal);
  const read = await services.reads.readCluster({ type: 'localUsers' }, call, 'scan');
  const items = read.data.toSorted((a, b) => (a.username < b.username ? -1 : 1)).map((row) => describeUser(services, row));
  return { ...read, data: { items, enabled: services.accessRules.localUsers } };
}

/** @param beginsEpoch whether the command begins a new epoch of the rules, which every group has to learn */
async function writeUserCommand(
  services: Services,
  call: WriteCall,
  body: UserCommandBody,
  beginsEpoch: boolean,
  check?: CommandInput['check'],
): Promise<AppliedWrite> {
  const written = await writeOrThrow(services, call, { namespace: null, body, frees: beginsEpoch, check });
  if (beginsEpoch) await propagateEpoch(services, call, written.position.index, written.deadlineMs);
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
  const written = await writeUserCommand(services, call, { type: 'invite-user', ...fields }, reset);
  const isStored = !written.replayed || (await ifReadable(readUser(services, call, username)))?.secretHash === fields.tokenHash;
  // The token is in the fragment, which reaches no server log.
  const url = isStored ? `${origin}/sign-in/invitation#user=${username}&token=${token}` : null;
  return { ...written, data: { id: person, username, url, version: formatVersion(CLUSTER_GROUP, written.position) } };
}

/**
 * Changes the display name or the groups of a user, whose password, sessions and tokens stay.
 *
 * @param expectedTag the `etag` that the user must have; null for no condition
 */
export async function updateUser(
  services: Services,
  call: WriteCall,
  username: string,
  { name, groups }: ResetUserRequest,
  expectedTag: string | null,
): Promise<WriteResult<ChangedUser>> {
  requireCluster(call.principal);
  let changed: LocalUser | undefined;
  const check = async (): Promise<void> => {
    const before = await findUser(services, call, username);
    const profile = { name: name ?? before.name, groups: groups ?? before.groups };
    changed = { ...before, ...profile, etag: etagOf(profile) };
    // A retry finds the result of its first attempt.
    if (expectedTag !== null && expectedTag !== before.etag && changed.etag !== before.etag)
      throw new ServiceError('version-conflict', `the name or the groups of ${username} have changed meanwhile`);
    const joinedGroup = groups?.find((group) => !before.groups.includes(group));
    if (joinedGroup !== undefined) requireMayGrant(services, call.principal, `${username} joins the group ${joinedGroup}`);
  };
  const body = { type: 'update-user', person: localUserId(username), name: name ?? null, groups: groups ?? null } as const;
  const written = await writeUserCommand(services, call, body, true, check);
  const user = must(changed, 'the check has run');
  const grants = grantsOfUser(services, { username, groups: JSON.stringify(user.groups) }).map(mutableGrant);
  return { ...written, data: { ...user, grants, version: formatVersion(CLUSTER_GROUP, written.position) } };
}

/** Revokes the pending invitation of a user. The account stays. */
export async function revokeInvitation(services: Services, call: WriteCall, username: string): Promise<WriteResult<ChangedUser>> {
  requireCluster(call.principal);
  const user = await findUser(services, call, username);
  if (user.state === 'active')
    throw new ServiceError('version-conflict', `${username} has already accepted the invitation: reset or remove the user`);
  const written = await writeUserCommand(services, call, { type: 'revoke-invitation', person: user.id }, false);
  return { ...written, data: { ...user, state: 'invitation-revoked', version: formatVersion(CLUSTER_GROUP, written.position) } };
}

/** A further command of a request needs its own idempotency scope. */
function withIdempotencyScope(call: WriteCall, scope: string): WriteCall {
  return { ...call, write: { ...call.write, resource: `${call.write.resource} ${scope}` } };
}

function putUserRule(services: Services, call: WriteCall, name: string, body: AccessRule | null): ReturnType<typeof putAccessRule> {
  return putAccessRule(services, withIdempotencyScope(call, 'rule'), { name, body, expected: null, confirmed: true });
}

/** Whether an earlier request has created this user, and failed before it saved the rule. Nobody has used such an account. */
async function isInvitationUnfinished(
  services: Services,
  call: Call,
  { username, name = username, groups = [] }: InviteUserRequest,
): Promise<boolean> {
  const user = await readUser(services, call, username);
  if (user === null || user.invitedMs === null || user.name !== name || user.groups !== JSON.stringify(groups)) return false;
  const person = services.engine.read(CLUSTER_GROUP, { type: 'person', id: user.person }).data;
  return grantsOfUser(services, user).length === 0 && person === null;
}

export async function inviteUser(
  services: Services,
  call: WriteCall,
  body: InviteUserRequest,
  origin: string,
): Promise<WriteResult<Invitation>> {
  const { username, role, namespaces, reveal } = body;
  requireCluster(call.principal);
  const name = `user-${username}`;
  const existingRule =
    role === undefined ? undefined : (await listAccessRules(services, linearizable(call))).data.items.find((one) => one.name === name);
  if (existingRule !== undefined && !namedUsers(existingRule.rule).includes(username))
    throw new ServiceError(
      'version-conflict',
      `the access rule ${name} exists for somebody else: invite without a role, and add a rule yourself`,
    );
  // Saving this rule again would make the new user an approver in place of the removed one.
  if (existingRule?.removedUser !== undefined) checkRuleUnused(services, name);
  const isResuming = role !== undefined && existingRule === undefined && (await isInvitationUnfinished(services, call, body));
  // A reset changes the rules, which this node would have to apply before it can save one.
  if (isResuming) services.lag.forward(call);
  const invited = await issueInvitation(services, isResuming ? withIdempotencyScope(call, 'resume') : call, {
    ...body,
    reset: isResuming,
    origin,
  });
  const grantsAt = async ({ position }: WriteResult<unknown>): Promise<Invitation['grants']> =>
    (await grantsOfUserAt(services, call, { username, groups: JSON.stringify(body.groups ?? []) }, position.index)).map(mutableGrant);
  if (role === undefined) return { ...invited, data: { ...invited.data, grants: await grantsAt(invited) } };
  try {
    const savedRule = await putUserRule(services, call, name, {
      issuer: LOCAL_ISSUER,
      when: [{ claim: 'sub', is: username }],
      role,
      namespaces,
      reveal,
    });
    return { ...savedRule, data: { ...invited.data, grants: await grantsAt(savedRule), version: savedRule.data.version } };
  } catch (cause) {
    if (!(cause instanceof ServiceError)) throw cause;
    const detail = `${username} was created, but saving the access rule failed (${cause.message}): send the same invitation again to finish it, or add the rule yourself`;
    throw new ServiceError(cause.code, detail, cause.extras, { cause });
  }
}

/** Removes the access of an SSO user, or a local user together with the rule that the invitation created. */
export async function removeUser(services: Services, call: WriteCall, id: string): Promise<WriteResult<RemovedUser>> {
  requireCluster(call.principal);
  if (id === call.principal.keyId) throw new ServiceError('forbidden', 'you cannot remove yourself: ask another administrator');
  // The removal changes the rules, which this node would have to apply before it can delete one.
  await requireStillAuthorized(services, call);
  services.lag.forward(call);
  let lastWrite: WriteResult<unknown> = await writeUserCommand(services, call, { type: 'remove-user', person: id }, true);
  const removedIndex = lastWrite.position.index;
  const remainingRules: string[] = [];
  for (const document of (await listAccessRules(services, linearizable(call))).data.items) {
    const username = namedUsers(document.rule).find((name) => localUserId(name) === id);
    if (username === undefined) continue;
    // The removal stands even if the rule cannot be deleted, for example because a policy names it.
    const deleted =
      document.name === `user-${username}` && !lastWrite.replayed
        ? await putUserRule(services, call, document.name, null).catch(() => null)
        : null;
    if (deleted === null) remainingRules.push(document.name);
    else lastWrite = deleted;
  }
  const leftovers = (await ifReadable(listOwnedResources(services, call, id)))?.data;
  const version = formatVersion(CLUSTER_GROUP, lastWrite.position);
  return { ...lastWrite, data: { id, version, remainingRules, leftovers, pendingNodes: await pendingNodes(services, removedIndex) } };
}
