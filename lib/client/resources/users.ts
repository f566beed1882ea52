import type { Session } from '../../contract/schemas/access.ts';
import type {
  ChangePasswordRequest,
  ChangedUser,
  Invitation,
  InvitationCheck,
  InvitationValidity,
  InviteUserRequest,
  Leftovers,
  LocalUserList,
  PasswordSignInRequest,
  RemovedUser,
  ResetUserRequest,
} from '../../contract/schemas/users.ts';
import type { Answer, ConditionalWriteOptions, ReadOptions, WriteOptions } from '../types.ts';
import { Resource } from './resource.ts';

const USERS = '/api/v1/users';

/** Methods of `/users`: local users. All but `signIn`, `checkInvitation` and `changePassword` are for cluster administrators. */
export class Users extends Resource {
  async list(options: ReadOptions = {}): Promise<Answer<LocalUserList>> {
    return this.read(USERS, { options, expects: 'items' });
  }

  async invite(body: InviteUserRequest, options: WriteOptions = {}): Promise<Answer<Invitation>> {
    return this.write('POST', USERS, { body, options, expects: 'username', repeatable: 'key' });
  }

  /** Replaces the password by a new invitation, ends the user's sessions and revokes their tokens. */
  async reset(username: string, body: ResetUserRequest = {}, options: WriteOptions = {}): Promise<Answer<Invitation>> {
    const path = `${USERS}/${encodeURIComponent(username)}/reset`;
    return this.write('POST', path, { body, options, expects: 'username', repeatable: 'key' });
  }

  /** Changes the display name or the groups, and keeps what is omitted. `ifMatch` takes the user's `etag`. */
  async update(username: string, body: ResetUserRequest, options: ConditionalWriteOptions = {}): Promise<Answer<ChangedUser>> {
    const path = `${USERS}/${encodeURIComponent(username)}`;
    return this.write('PUT', path, { body, options, expects: 'username', repeatable: 'key' });
  }

  async revokeInvitation(username: string, options: WriteOptions = {}): Promise<Answer<ChangedUser>> {
    const path = `${USERS}/${encodeURIComponent(username)}/invitation`;
    return this.write('DELETE', path, { options, expects: 'username', repeatable: 'key' });
  }

  /** @param user a username, or the id of an SSO user */
  async leftovers(user: string, options: ReadOptions = {}): Promise<Answer<Leftovers>> {
    return this.read(`${USERS}/${encodeURIComponent(user)}/leftovers`, { options, expects: 'items' });
  }

  /** Changes the caller's password. All their sessions end, and the response begins a new one. */
  async changePassword(body: ChangePasswordRequest, options: WriteOptions = {}): Promise<Answer<Session>> {
    return this.write('PUT', '/api/v1/session/password', { body, options, expects: 'role', repeatable: 'never' });
  }

  async remove(username: string, options: WriteOptions = {}): Promise<Answer<RemovedUser>> {
    return this.write('DELETE', `${USERS}/${encodeURIComponent(username)}`, { options, expects: 'remainingRules', repeatable: 'key' });
  }

  async checkInvitation(body: InvitationCheck, options: WriteOptions = {}): Promise<Answer<InvitationValidity>> {
    return this.write('POST', '/api/v1/session/invitation', { body, options, expects: 'valid', repeatable: 'never' });
  }

  /** Begins a browser session with a password, or accepts an invitation. */
  async signIn(body: PasswordSignInRequest, options: WriteOptions = {}): Promise<Answer<Session>> {
    return this.write('POST', '/api/v1/session/password', { body, options, expects: 'role', repeatable: 'never' });
  }
}
