/** Applies the commands of `types.ts`. Hashes appear neither in results nor in audit events. */
import { LOCAL_ISSUER, LOCAL_USERS_MAX, NO_CLAIMS } from '../../../lib/contract/users.ts';
import type { ApplyContext } from '../apply/context.ts';
import { changeRules } from '../apply/documents.ts';
import { personLabel, signIn } from '../apply/people.ts';
import type { Commands } from '../commands/declaration.ts';
import type { CommandResult } from '../types.ts';
import { INVITE_FIELDS, LOCAL_SIGN_IN_FIELDS, REMOVE_FIELDS, type UserCommandBody } from './types.ts';

type Body<T extends UserCommandBody['type']> = Extract<UserCommandBody, { type: T }>;

const NOT_FOUND = { kind: 'refused', code: 'person-not-found' } as const;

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
  const known = statements.localUser.get({ person });
  if (reset && known === undefined) return NOT_FOUND;
  if (!reset && known !== undefined) return { kind: 'refused', code: 'user-exists' };
  if (!reset && (statements.countLocalUsers.get()?.count ?? 0) >= LOCAL_USERS_MAX) return { kind: 'refused', code: 'too-many-people' };
  const name = body.name ?? known?.name ?? username;
  const groups = body.groups === null ? (known?.groups ?? '[]') : JSON.stringify(body.groups);
  statements.putLocalUser.run({
    person,
    username,
    name,
    groups,
    secretHash: body.tokenHash,
    invitedMs: timeMs,
    secretIndex: position.index,
  });
  if (reset) withdrawAccess(context, person);
  context.audit({ action: reset ? 'user.reset' : 'user.invited', message: groups === '[]' ? username : `${username}: groups ${groups}` });
  return { kind: 'done' };
}

function localSignIn(context: ApplyContext, { person, secretIndex, passwordHash }: Body<'local-sign-in'>): CommandResult {
  const { statements, position } = context;
  const user = statements.localUser.get({ person });
  if (user?.secretIndex !== secretIndex) return NOT_FOUND;
  const { username, name } = user;
  const claims = JSON.stringify({ sub: username, groups: JSON.parse(user.groups) as unknown });
  const result = signIn(context, { type: 'sign-in', id: person, issuer: LOCAL_ISSUER, subject: username, name, email: null, claims });
  if (passwordHash !== null && result.kind !== 'refused') {
    statements.putLocalUser.run({ ...user, secretHash: passwordHash, invitedMs: null, secretIndex: position.index });
    context.audit({ action: 'user.password-set', message: username });
  }
  return result;
}

function remove(context: ApplyContext, { person }: Body<'remove-user'>): CommandResult {
  const { statements } = context;
  const known = statements.person.get({ id: person });
  const message =
    statements.localUser.get({ person })?.username ?? (known === undefined || known.issuer === LOCAL_ISSUER ? null : personLabel(known));
  if (message === null) return NOT_FOUND;
  statements.dropLocalUser.run({ person });
  withdrawAccess(context, person);
  context.audit({ action: 'user.removed', message });
  return { kind: 'done' };
}

export const USER_COMMANDS: Commands<UserCommandBody['type']> = {
  'invite-user': { level: 4, scope: 'group', fields: INVITE_FIELDS, apply: invite },
  'local-sign-in': { level: 4, scope: 'group', fields: LOCAL_SIGN_IN_FIELDS, apply: localSignIn },
  'remove-user': { level: 4, scope: 'group', fields: REMOVE_FIELDS, apply: remove },
};
