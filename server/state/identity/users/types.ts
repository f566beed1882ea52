/** Commands and queries about local users, and the removal of any user. They exist from command level 4 on, in `default` only. */
import { type InferShape, addedAtLevel, count, flag, list, nullable, text } from '../../commands/fields.ts';
import type { localUsers } from './schema.ts';

/** Creates a user, or with `reset` replaces the password by a new invitation. A null name or list of groups stays as it is. */
export const INVITE_FIELDS = {
  person: text,
  username: text,
  name: nullable(text),
  groups: nullable(list(text)),
  tokenHash: text,
  reset: flag,
};
/** Signs a user in, unless the secret that the proposer verified has changed since. `passwordHash` replaces that secret. */
export const LOCAL_SIGN_IN_FIELDS = { person: text, secretIndex: count, passwordHash: nullable(text), endsSessions: addedAtLevel(6, flag) };
/** Changes a local user, whose password, sessions and tokens stay. Null keeps a field. */
export const UPDATE_FIELDS = { person: text, name: nullable(text), groups: nullable(list(text)) };
/** Makes the pending invitation of a user expire. */
export const REVOKE_INVITATION_FIELDS = { person: text };
/** Ends the sessions of a user of any issuer, revokes their tokens, and deletes their claims and local account. */
export const REMOVE_FIELDS = { person: text };

export type UserCommandBody =
  | ({ readonly type: 'invite-user' } & InferShape<typeof INVITE_FIELDS>)
  | ({ readonly type: 'local-sign-in' } & InferShape<typeof LOCAL_SIGN_IN_FIELDS>)
  | ({ readonly type: 'update-user' } & InferShape<typeof UPDATE_FIELDS>)
  | ({ readonly type: 'revoke-invitation' } & InferShape<typeof REVOKE_INVITATION_FIELDS>)
  | ({ readonly type: 'remove-user' } & InferShape<typeof REMOVE_FIELDS>);

export type LocalUserRow = Readonly<typeof localUsers.$inferSelect>;

export interface UserQueries {
  /** The last removal of a user, with its log index; null if none is known. */
  userRemoval: {
    readonly q: { readonly issuer: string; readonly subject: string };
    readonly a: { readonly index: number; readonly timeMs: number } | null;
  };
  /** Who created each API key. The id is null if it is not known. */
  keyCreators: { readonly q: object; readonly a: readonly { readonly keyId: string; readonly creatorId: string | null }[] };
  localUser: { readonly q: { readonly person: string }; readonly a: LocalUserRow | null };
  localUsers: { readonly q: object; readonly a: readonly LocalUserRow[] };
}
