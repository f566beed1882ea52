/** Schemas of local users, invitations and sign-in links. */
import * as z from 'zod';
import { LEFTOVER_KINDS, PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN, usernameError } from '../users.ts';
import { PendingNodes } from './access.ts';
import { KeyLabel, Reveal, Role, Time, Version, validated } from './common.ts';
import { AccessRule, Grant } from './people.ts';

const GROUPS_MAX = 50;

export const ResetUserRequest = z
  .strictObject({
    name: KeyLabel.optional().meta({ description: 'Display name' }),
    groups: z.array(KeyLabel).max(GROUPS_MAX).optional().meta({ description: 'The claim `groups`, for access rules' }),
  })
  .meta({ id: 'ResetUserRequest' });
export type ResetUserRequest = z.infer<typeof ResetUserRequest>;

export const InviteUserRequest = ResetUserRequest.extend({
  username: validated(usernameError, { description: 'Name for signing in, and the claim `sub`', examples: ['ana'] }),
  role: Role.optional().meta({ description: 'Also creates the access rule `user-USERNAME` with this role' }),
  namespaces: AccessRule.shape.namespaces,
  reveal: Reveal,
})
  .refine(({ role, namespaces }) => role !== undefined || namespaces === undefined, { path: ['role'], error: 'namespaces need a role' })
  .refine(({ role, reveal }) => role !== undefined || reveal !== true, { path: ['role'], error: 'reveal needs a role' })
  .meta({ id: 'InviteUserRequest' });
export type InviteUserRequest = z.infer<typeof InviteUserRequest>;

export const Invitation = z
  .object({
    id: z.string(),
    username: z.string(),
    url: z
      .string()
      .nullable()
      .meta({ description: 'Single-use link, valid for 24 hours. Shown once; null when this response is a replay' }),
    grants: z.array(Grant).optional().meta({ description: 'What all rules together grant the user' }),
    version: Version,
  })
  .meta({ id: 'Invitation' });
export type Invitation = z.infer<typeof Invitation>;

export const LocalUser = z
  .object({
    id: z.string(),
    username: z.string(),
    name: z.string(),
    groups: z.array(z.string()),
    etag: z.string().meta({ description: 'Changes with the name and the groups. For `If-Match`' }),
    state: z.enum(['invited', 'invitation-expired', 'invitation-revoked', 'active']),
    grants: z.array(Grant),
  })
  .meta({ id: 'LocalUser' });
export type LocalUser = z.infer<typeof LocalUser>;

export const LocalUserList = z
  .object({ items: z.array(LocalUser), enabled: z.boolean().meta({ description: 'The setting `local-users` of this node' }) })
  .meta({ id: 'LocalUserList' });
export type LocalUserList = z.infer<typeof LocalUserList>;

export const UpdateUserRequest = ResetUserRequest.extend({})
  .refine(({ name, groups }) => name !== undefined || groups !== undefined, { error: 'give a name or groups' })
  .meta({ id: 'UpdateUserRequest' });

export const ChangedUser = LocalUser.extend({ version: Version }).meta({ id: 'ChangedUser' });
export type ChangedUser = z.infer<typeof ChangedUser>;

const Leftover = z
  .object({
    kind: z.enum(LEFTOVER_KINDS),
    id: z.string().meta({ description: 'Id of the key, invited username, name of the rule or webhook, or number of the change request' }),
    namespace: z.string().optional().meta({ description: 'Of a change request' }),
    text: z.string(),
    revocable: z.boolean().meta({ description: 'False for a draft, a rule for others, and whatever may not be by this user' }),
  })
  .meta({ id: 'Leftover' });
export type Leftover = z.infer<typeof Leftover>;

export const Leftovers = z
  .object({
    items: z.array(Leftover),
    complete: z.boolean().meta({ description: 'False if change requests may be missing, for example because a group was unavailable' }),
  })
  .meta({ id: 'Leftovers', description: 'What a user, or an API key that they created, has created. It outlives their removal' });
export type Leftovers = z.infer<typeof Leftovers>;

export const RemovedUser = z
  .object({
    id: z.string(),
    version: Version,
    remainingRules: z.array(z.string()).meta({ description: 'Access rules that still name this local user' }),
    leftovers: Leftovers.optional().meta({ description: 'Absent if they could not be read' }),
    pendingNodes: PendingNodes,
  })
  .meta({ id: 'RemovedUser' });
export type RemovedUser = z.infer<typeof RemovedUser>;

export const PasswordSignInRequest = z
  .strictObject({
    username: z.string().min(1).max(200),
    password: z.string().min(1).max(PASSWORD_CHARS_MAX),
    invitation: z
      .string()
      .max(200)
      .optional()
      .meta({ description: 'Token of an invitation link. With it, `password` is the new password' }),
  })
  .refine(({ password, invitation }) => invitation === undefined || Array.from(password).length >= PASSWORD_CHARS_MIN, {
    path: ['password'],
    error: `a password has at least ${PASSWORD_CHARS_MIN} characters`,
  })
  .meta({ id: 'PasswordSignInRequest' });
export type PasswordSignInRequest = z.infer<typeof PasswordSignInRequest>;

export const InvitationCheck = z
  .strictObject({
    username: z.string().min(1).max(200),
    invitation: z.string().max(200).meta({ description: 'Token of an invitation link' }),
  })
  .meta({ id: 'InvitationCheck' });
export type InvitationCheck = z.infer<typeof InvitationCheck>;

export const InvitationValidity = z.object({ valid: z.boolean() }).meta({ id: 'InvitationValidity' });
export type InvitationValidity = z.infer<typeof InvitationValidity>;

export const ChangePasswordRequest = z
  .strictObject({
    password: z.string().min(1).max(PASSWORD_CHARS_MAX).meta({ description: 'The current password' }),
    newPassword: z.string().min(1).max(PASSWORD_CHARS_MAX),
  })
  .meta({ id: 'ChangePasswordRequest' });
export type ChangePasswordRequest = z.infer<typeof ChangePasswordRequest>;

export const SignInLink = z.object({ url: z.string(), expiresAt: Time }).meta({ id: 'SignInLink' });
export type SignInLink = z.infer<typeof SignInLink>;
