/** Says which credential a cluster has refused, and what helps. */
import { describeOrigin } from '../../libraries/config/sources.ts';
import { type Flags, resolveClientSettings } from '../connect.ts';
import { hint } from '../hints.ts';
import type { Io } from '../io.ts';
import { chooseTarget, credentialOrigin, givenCredential } from './choose-target.ts';
import { surroundingsOf } from './surroundings.ts';

export async function credentialAdvice(flags: Flags, io: Io): Promise<string> {
  const [settings, around] = [await resolveClientSettings(flags, io), surroundingsOf(io)];
  const { credential, context, ownEndpoints } = chooseTarget(settings, around);
  if (credential !== null && ownEndpoints === null && credential.value === givenCredential(settings.values)?.value) {
    const source = `the ${credential.kind === 'key' ? 'API key' : 'token file'} is from the ${describeOrigin(credentialOrigin(settings))}`;
    return context === null ? source : `${source}, which replaces the credential of the context ${context}: remove it to use that one`;
  }
  if (context !== null) {
    const login = (...user: string[]): string => hint('login', ...user, '--context', context);
    if (credential === null)
      return `the context ${context} is signed out; sign in with an API key by ${login()}, or with a password by ${login('USERNAME')}`;
    if (credential.kind === 'token-file') return `the token is from ${credential.value}, the file of the context ${context}`;
    return credential.kind === 'key'
      ? `the API key is that of the context ${context}; to enter another, run ${login()}`
      : `the session is that of the context ${context}; to sign in again, run ${login(around.context(context).user)}`;
  }
  const options = ['context', 'endpoint', 'config', 'ca'].flatMap((name) => (flags[name] === undefined ? [] : [`--${name}`, flags[name]]));
  const source =
    credential === null ? '' : credential.kind === 'key' ? 'the API key is that of ./.confman; ' : 'the saved session was refused; ';
  return `${source}give an API key with --key, CONFMAN_KEY or CONFMAN_KEY_FILE, or a valid token with --token-file; local users run ${hint('login USERNAME', ...options)}`;
}
