/** Applies the commands of `types.ts`. Hashes appear neither in results nor in audit events. */
import { LOCAL_ISSUER, LOCAL_USERS_MAX, NO_CLAIMS } from '../../../../lib/contract/users.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { changeRules } from '../apply/documents.ts';
import { personLabel, signIn } from '../apply/people.ts';
import type { Commands } from '../../commands/declaration.ts';
import { IDENTITY_LEVEL } from '../../levels.ts';
import type { CommandResult } from '../../types.ts';
import {
  INVITE_FIELDS,
  LOCAL_SIGN_IN_FIELDS,
  REMOVE_FIELDS,
  REVOKE_INVITATION_FIELDS,
  UPDATE_FIELDS,
  type UserCommandBody,
} from './types.ts';

type Body<T extends UserCommandBody['type']> = Extract<UserCommandBody, { type: T }>;

const NOT_FOUND = { kind: 'refused', code: 'person-not-found' } as const;

function claimsOf({ username, groups }: { readonly username: string; readonly groups: string }): string {
  return JSON.stringify({ sub: username, groups: JSON.parse(groups) as unknown });
}

/** The row in `people` stays, so that old sessions remain ended if the user returns. */
function withdrawAccess(context: ApplyContext, person: string): void {
  const { statements, position, timeMs } = context;
  statements.clearPerson.run({ person, index: position.index, claims: NO_CLAIMS });
  statements.revokeKeysOf.run({ person, timeMs });
  changeRules(context);
}

function invite(context: ApplyContext, body: Body<'invite-user'>): CommandResult {
  const { statements, position, timeMs } = context;
  const { person, username, reset } = body;
  const knownUser = statements.localUser.get({ person });
  if (reset && knownUser === undefined) return NOT_FOUND;
  if (!reset && knownUser !== undefined) return { kind: 'refused', code: 'user-exists' };
  if (!reset && (statements.countLocalUsers.get()?.count ?? 0) >= LOCAL_USERS_MAX) return { kind: 'refused', code: 'too-many-people' };
  const name = body.name ?? knownUser?.name ?? username;
  const groups = body.groups === null ? (knownUser?.groups ?? '[]') : JSON.stringify(body.groups);
  statements.putLocalUser.run({
    person,
    username,
    name,
    groups,
    secretHash: body.tokenHash,
    invitedMs: timeMs,
    secretIndex: position.index,
    invitedBy: context.progress.level >= IDENTITY_LEVEL ? context.actor.keyId : null,
  });
  if (reset) withdrawAccess(context, person);
  context.audit({
    action: reset ? 'user.reset' : 'user.invited',
    subject: username,
    message: groups === '[]' ? username : `${username}: groups ${groups}`,
  });
  return { kind: 'done' };
}

function localSignIn(context: ApplyContext, { person, secretIndex, passwordHash, endsSessions }: Body<'local-sign-in'>): CommandResult {
  const { statements, position } = context;
  const user = statements.localUser.get({ person });
  if (user?.secretIndex !== secretIndex) return NOT_FOUND;
  const { username, name } = user;
  const claims = claimsOf(user);
  if (endsSessions === true) {
    statements.endSessions.run({ id: person, index: position.index });
    changeRules(context);
  }
  const result = signIn(context, { type: 'sign-in', id: person, issuer: LOCAL_ISSUER, subject: username, name, email: null, claims });
  if (passwordHash !== null && result.kind !== 'refused') {
    statements.putLocalUser.run({ ...user, secretHash: passwordHash, invitedMs: null, secretIndex: position.index });
    context.audit({ action: 'user.password-set', subject: username, message: username });
  }
  return result;
}

function update(context: ApplyContext, { person, ...change }: Body<'update-user'>): CommandResult {
  const { statements } = context;
  const knownUser = statements.localUser.get({ person });
  if (knownUser === undefined) return NOT_FOUND;
  const user = {
    ...knownUser,
    name: change.name ?? knownUser.name,
    groups: change.groups === null ? knownUser.groups : JSON.stringify(change.groups),
  };
  statements.putLocalUser.run(user);
  // An invited user gets claims only by signing in.
  if (user.invitedMs === null) statements.updatePerson.run({ person, name: user.name, claims: claimsOf(user) });
  changeRules(context);
  context.audit({
    action: 'user.changed',
    subject: user.username,
    message: `${user.username}: name ${JSON.stringify(user.name)}, groups ${user.groups}`,
  });
  return { kind: 'done' };
}

function revokeInvitation(context: ApplyContext, { person }: Body<'revoke-invitation'>): CommandResult {
  const user = context.statements.localUser.get({ person });
  if (user === undefined || user.invitedMs === null) return NOT_FOUND;
  context.statements.putLocalUser.run({ ...user, secretHash: '', invitedMs: 0, secretIndex: context.position.index });
  context.audit({ action: 'user.invitation-revoked', subject: user.username, message: user.username });
  return { kind: 'done' };
}

function remove(context: ApplyContext, { person }: Body<'remove-user'>): CommandResult {
  const { statements } = context;
  const knownPerson = statements.person.get({ id: person });
  const username = statements.localUser.get({ person })?.username;
  const message = username ?? (knownPerson === undefined || knownPerson.issuer === LOCAL_ISSUER ? null : personLabel(knownPerson));
  if (message === null) return NOT_FOUND;
  if (context.progress.level >= IDENTITY_LEVEL) {
    const { issuer, subject } = knownPerson ?? { issuer: LOCAL_ISSUER, subject: username };
    statements.putRemoval.run({ issuer, subject, index: context.position.index, timeMs: context.timeMs });
  }
  statements.dropLocalUser.run({ person });
  withdrawAccess(context, person);
  context.audit({ action: 'user.removed', subject: message, message });
  return { kind: 'done' };
}

export const USER_COMMANDS: Commands<UserCommandBody['type']> = {
  'invite-user': { level: 4, scope: 'group', fields: INVITE_FIELDS, apply: invite },
  'local-sign-in': { level: 4, scope: 'group', fields: LOCAL_SIGN_IN_FIELDS, apply: localSignIn },
  'update-user': { level: 6, scope: 'group', fields: UPDATE_FIELDS, apply: update },
  'revoke-invitation': { level: 6, scope: 'group', fields: REVOKE_INVITATION_FIELDS, apply: revokeInvitation },
  'remove-user': { level: 4, scope: 'group', fields: REMOVE_FIELDS, apply: remove },
};
