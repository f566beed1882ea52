/** Routes of local users, and the removal of any user. */
import { Session } from '../../../lib/contract/schemas/access.ts';
import * as users from '../../../lib/contract/schemas/users.ts';
import { setCookie } from '../../auth/session-cookie.ts';
import { ServiceError } from '../../services/errors.ts';
import type { CookieChange } from './oidc-sign-in.ts';
import { inviteUser, issueInvitation, listUsers, removeUser, revokeInvitation, updateUser } from './accounts.ts';
import { findOwnedResources } from './owned-resources.ts';
import { localUserId } from './local-users.ts';
import { plainResponse, readResponse, writeResponse } from '../../http/response.ts';
import { expectedTag } from '../../http/preconditions.ts';
import { publicUrlOf } from '../../http/public-url.ts';
import { checkOrigin, isSecure } from './key-routes.ts';
import { identityRoute } from './runtime.ts';

const USERS = '/api/v1/users';
const REMOVAL_RESPONSES = { 200: { description: 'Removed', schema: users.RemovedUser } };

function cookieHeaders({ name, value, maxAgeSeconds }: CookieChange, secure: boolean): Record<string, string> {
  return { 'set-cookie': setCookie(name, value, maxAgeSeconds, secure), 'cache-control': 'private, no-store' };
}

export const userRoutes = [
  identityRoute({
    id: 'listUsers',
    method: 'GET',
    path: USERS,
    right: 'admin',
    kind: 'read',
    summary: 'List local users',
    description: 'Includes users who have not accepted their invitation yet. `/people` lists everybody who has signed in.',
    responses: { 200: { description: 'All local users', schema: users.LocalUserList } },
    handle: async ({ api, call }) => readResponse(await listUsers(api.services, call)),
  }),
  identityRoute<Record<string, never>, users.InviteUserRequest>({
    id: 'inviteUser',
    method: 'POST',
    path: USERS,
    right: 'admin',
    kind: 'write',
    summary: 'Invite a local user',
    description: 'Returns a single-use link at which the user sets a password. With `role`, also creates an access rule for the user.',
    body: users.InviteUserRequest,
    responses: { 201: { description: 'Invited', schema: users.Invitation } },
    handle: async ({ api, writeCall, body, request }) =>
      writeResponse(await inviteUser(api.services, writeCall(), body, publicUrlOf(api.settings, request)), 201),
  }),
  identityRoute<Record<string, never>, users.ResetUserRequest>({
    id: 'resetUser',
    method: 'POST',
    path: `${USERS}/:id/reset`,
    right: 'admin',
    kind: 'write',
    summary: 'Reset the password of a local user',
    description: '`id` is the username. Ends all sessions, revokes all personal access tokens, and returns a new invitation link.',
    body: users.ResetUserRequest,
    responses: { 200: { description: 'Reset', schema: users.Invitation } },
    handle: async ({ api, writeCall, body, params, request }) =>
      writeResponse(
        await issueInvitation(api.services, writeCall(), {
          ...body,
          username: params.id,
          reset: true,
          origin: publicUrlOf(api.settings, request),
        }),
      ),
  }),
  identityRoute<Record<string, never>, users.ResetUserRequest>({
    id: 'updateUser',
    method: 'PUT',
    path: `${USERS}/:id`,
    right: 'admin',
    kind: 'write',
    summary: 'Change the name or groups of a local user',
    description: '`id` is the username. Omitted fields are kept. Applies at once to sessions and tokens, which stay valid.',
    headers: { 'If-Match': 'Only if the user has this `etag`' },
    body: users.UpdateUserRequest,
    responses: { 200: { description: 'Changed', schema: users.ChangedUser } },
    handle: async ({ api, writeCall, body, params, request }) =>
      writeResponse(await updateUser(api.services, writeCall(), params.id, body, expectedTag(request))),
  }),
  identityRoute({
    id: 'revokeInvitation',
    method: 'DELETE',
    path: `${USERS}/:id/invitation`,
    right: 'admin',
    kind: 'write',
    summary: 'Revoke a pending invitation',
    description: '`id` is the username. The link stops working. The account stays, and a reset issues a new link.',
    responses: { 200: { description: 'Revoked', schema: users.ChangedUser } },
    handle: async ({ api, writeCall, params }) => writeResponse(await revokeInvitation(api.services, writeCall(), params.id)),
  }),
  identityRoute({
    id: 'listLeftovers',
    method: 'GET',
    path: `${USERS}/:id/leftovers`,
    right: 'admin',
    kind: 'read',
    whenBehind: 'forward',
    summary: 'List what a user leaves behind',
    description: '`id` is a username, or the id of an SSO user. Works before and after the removal, and always reads the latest state.',
    responses: { 200: { description: 'API keys, invitations, rules, webhooks and change requests', schema: users.Leftovers } },
    handle: async ({ api, call, params }) => readResponse(await findOwnedResources(api.services, call, params.id)),
  }),
  identityRoute({
    id: 'removeUser',
    method: 'DELETE',
    path: `${USERS}/:id`,
    right: 'admin',
    kind: 'write',
    summary: 'Remove a local user',
    description:
      '`id` is the username. Ends all sessions, revokes all personal access tokens, voids approvals, and deletes the rule `user-USERNAME`. `leftovers` lists what stays.',
    responses: REMOVAL_RESPONSES,
    handle: async ({ api, writeCall, params }) => writeResponse(await removeUser(api.services, writeCall(), localUserId(params.id))),
  }),
  identityRoute({
    id: 'removeAccess',
    method: 'DELETE',
    path: '/api/v1/people/:id',
    right: 'admin',
    kind: 'write',
    summary: 'Remove the access of a user',
    description: 'Ends all sessions and revokes all personal access tokens. An SSO user can sign in again as long as a rule matches.',
    responses: REMOVAL_RESPONSES,
    handle: async ({ api, writeCall, params }) => writeResponse(await removeUser(api.services, writeCall(), params.id)),
  }),
  identityRoute<Record<string, never>, users.PasswordSignInRequest>({
    id: 'signInWithPassword',
    method: 'POST',
    path: '/api/v1/session/password',
    right: 'open',
    kind: 'node',
    whenBehind: 'read-remotely',
    summary: 'Sign in with a password, or accept an invitation',
    description: 'Sets the session cookie. Failed attempts are rate-limited per account and per address.',
    body: users.PasswordSignInRequest,
    responses: { 200: { description: 'Signed in', schema: Session } },
    handle: async (context) => {
      const { api, writeCall, body, request } = context;
      checkOrigin(context as never);
      try {
        const { session, cookie } = await api.passwords.signIn(api.people, writeCall(), body, request.ip);
        api.metrics.signIn('accepted');
        return plainResponse(session, 200, cookieHeaders(cookie, isSecure(context as never)));
      } catch (error) {
        if (error instanceof ServiceError) {
          api.metrics.signIn(error.code === 'rate-limited' ? 'limited' : 'refused');
          api.signIns.recordRefusal(`by password, ${error.code}`);
        }
        throw error;
      }
    },
  }),
  identityRoute<Record<string, never>, users.InvitationCheck>({
    id: 'checkInvitation',
    method: 'POST',
    path: '/api/v1/session/invitation',
    right: 'open',
    kind: 'node',
    whenBehind: 'read-remotely',
    summary: 'Check an invitation',
    description: 'Does not use it up. Invalid invitations count towards the rate limits of signing in.',
    body: users.InvitationCheck,
    responses: { 200: { description: 'Whether it can be accepted', schema: users.InvitationValidity } },
    handle: async (context) => {
      const { api, call, body, request } = context;
      checkOrigin(context as never);
      return plainResponse({ valid: await api.passwords.isInvited(call, body, request.ip) });
    },
  }),
  identityRoute<Record<string, never>, users.ChangePasswordRequest>({
    id: 'changePassword',
    method: 'PUT',
    path: '/api/v1/session/password',
    right: 'read',
    kind: 'node',
    whenBehind: 'read-remotely',
    summary: 'Change your password',
    description: 'For local users. Ends all your sessions and sets a new session cookie. Personal access tokens stay valid.',
    body: users.ChangePasswordRequest,
    responses: { 200: { description: 'Changed', schema: Session } },
    handle: async (context) => {
      const { api, writeCall, body, request } = context;
      const { session, cookie } = await api.passwords.change(api.people, writeCall(), body, request.ip);
      return plainResponse(session, 200, cookieHeaders(cookie, isSecure(context as never)));
    },
  }),
];
