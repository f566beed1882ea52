/** Names and limits of local users and access rules, which the server and the console share. */
import type { NameViolation } from './names.ts';

/** Issuer of local users in access rules. Every other issuer is a URL. */
export const LOCAL_ISSUER = 'local';
export const LOCAL_USERS_MAX = 1_000;
export const PASSWORD_CHARS_MIN = 15;
export const PASSWORD_CHARS_MAX = 256;
/** Kinds of things that outlive the user who created them. */
export const LEFTOVER_KINDS = ['key', 'invitation', 'rule', 'webhook', 'request'] as const;
/** Stored claims of a user whose access was withdrawn. No rule matches them. */
export const NO_CLAIMS = '{}';

export function usernameError(name: string): NameViolation {
  return /^[a-z0-9][a-z0-9._-]{0,49}$/.test(name)
    ? null
    : 'Usernames have 1 to 50 lowercase letters, digits, ".", "_" and "-", and start with a letter or digit';
}

export function ruleNameError(name: string): NameViolation {
  if (/\s/.test(name)) return 'Names cannot contain spaces';
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name)
    ? null
    : 'Names have 1 to 63 letters, digits, ".", "_" and "-", and start with a letter or digit';
}
