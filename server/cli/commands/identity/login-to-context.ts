/** Signs in, and saves the endpoints, the CA and the credential as a context. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Session } from '../../../../lib/contract/schemas/access.ts';
import { SECRET_PREFIX } from '../../../../lib/contract/headers.ts';
import { isKeySecret, isToken } from '../../../auth/secret.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { RESERVED_CONTEXT_NAMES } from '../../../libraries/config/context-name.ts';
import {
  type ClientSettings,
  DEFAULT_ENDPOINT,
  type Target,
  chosenContext,
  credentialOrigin,
  givenCredential,
  isCredentialOfEndpoint,
  namedTarget,
} from '../../target/choose-target.ts';
import { resolveClientSettings } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import {
  type Context,
  type Credential,
  currentContextName,
  findContext,
  readContext,
  saveContext,
  setCurrentContext,
} from '../../target/saved-contexts.ts';
import { surroundingsOf } from '../../target/surroundings.ts';
import { printable } from '../../text-table.ts';
import { withClient } from '../../with-client.ts';
import { grantsText } from './grant-text.ts';
import { warnIfOverridden } from './contexts.ts';
import { afterSignIn, probeCluster } from './login-checks.ts';
import { CURRENT_PROMPT, KEY_PROMPT, type Link, type LoginArguments, NEW_PROMPT, readSecrets } from './login-input.ts';
import { hint } from '../../hints.ts';

export const signedInText = ({ actor, grants, expiresAt }: Session): string =>
  `signed in as ${printable(actor.name)}${expiresAt === null ? '' : ` until ${expiresAt}`}: ${grantsText(grants)}\n`;

/** @param inUse the context that other commands use, if the command line names neither a context nor a URL */
export async function loginToContext(run: Run, args: LoginArguments, inUse: string | null): Promise<undefined> {
  const { io } = run;
  const { url, link, username } = args;
  if (url !== null && run.flags['endpoint'] !== undefined) throw new UsageError('give the URL either as an argument or with --endpoint');
  const flags = url === null ? run.flags : { ...run.flags, endpoint: url };
  const settings = await resolveClientSettings(flags, io);
  const name =
    inUse === null
      ? (flags['context'] ?? nameOfHost(must(settings.values.endpoint[0], 'a login without a name has a URL')))
      : impliedName(run, args, inUse);
  if (RESERVED_CONTEXT_NAMES.has(name)) throw new UsageError(`a context cannot be named ${name}: give another name with --context`);
  const before = findContext(io.env, name);
  // An invitation names one node and no CA. The context in use has the others, if it is for the same cluster.
  const known = before ?? (inUse === null || link === null ? null : contextWith(run, inUse, link));
  const given = givenTarget(run, settings, name, known, link);
  const { endpoints } = given;
  const ca = given.ca === null ? null : lastingPath(run, given.ca);

  if (io.stdin.isTerminal) await io.stderr.write(`Signing in at ${endpoints.join(', ')}\n`);
  const anonymous: Target = { endpoints, ca, credential: null, context: name, ownEndpoints: endpoints, chosenBy: 'login' };
  if (io.stdin.isTerminal || (link !== null && before !== null))
    requireSameCluster(name, before, await probeCluster({ ...run, flags }, anonymous));
  const key = username === null ? await keyOrToken(run, endpoints, name, given.credential) : null;
  const [password = ''] = username === null ? [] : await readSecrets(io, [link === null ? CURRENT_PROMPT : NEW_PROMPT]);
  const target = { ...anonymous, credential: key };
  const isRenewal = before !== null && flags['endpoint'] === undefined && (inUse === null || inUse === name);
  await withClient({ ...run, flags, target }, async ({ client, write, jar, print }) => {
    const { data } = await (username === null
      ? client.signIn.whoAmI(write)
      : client.users.signIn({ username, password, invitation: link?.invitation }, write));
    afterSignIn(link, target, () => {
      requireSameCluster(name, before, data.cluster);
      const credential = key ?? { kind: 'session', value: must(jar.cookie, 'a sign-in sets a cookie') };
      saveContext(io.env, name, { endpoints, ca, credential, cluster: data.cluster, user: data.actor.name });
      if (!isRenewal) setCurrentContext(io.env, name);
    });
    const saved = `${before === null ? 'saved' : 'updated'} the context ${name} for ${endpoints.join(', ')}${isRenewal ? unchangedText(run, name) : '; it is now the current one'}\n`;
    await print({ ...data, context: name }, () => signedInText(data) + saved);
  });
  if (!isRenewal) await warnIfOverridden(run, name);
}

function requireSameCluster(name: string, before: Context | null, cluster: string | null): void {
  if (before === null || before.cluster === null || cluster === null || before.cluster === cluster) return;
  throw new CommandError(
    `the context ${name} is for the cluster ${before.cluster}, but this is ${cluster}: give another name with --context, or first run ${hint('context rm', name)}`,
    EXIT.conflict,
  );
}

function unchangedText({ io }: Run, name: string): string {
  // A damaged file must not fail a sign-in that is saved already.
  try {
    const current = currentContextName(io.env);
    return current === name ? '' : `; ${current === null ? 'no context is current' : `the current context is still ${current}`}`;
  } catch {
    return '';
  }
}

function contextWith({ io }: Run, name: string, { endpoint }: Link): Context | null {
  const context = findContext(io.env, name);
  return context?.endpoints.includes(endpoint) === true ? context : null;
}

/** A login that names no context renews the one in use, unless it is an invitation for somebody else. It never drops a saved key. */
function impliedName(run: Run, { link, username }: LoginArguments, inUse: string): string {
  const { env } = run.io;
  const hasKey = (context: Context | null): boolean => (context?.credential?.kind ?? 'session') !== 'session';
  if (link !== null) {
    const host = nameOfHost(link.endpoint);
    const isOwn = (name: string): boolean => {
      const context = contextWith(run, name, link);
      return context?.user === link.username && !hasKey(context);
    };
    return [inUse, host].find(isOwn) ?? (findContext(env, host) === null ? host : nameOfHost(link.endpoint, link.username));
  }
  if (username !== null && hasKey(readContext(env, inUse)))
    throw new UsageError(
      `the context ${inUse} has an API key or a token file; to replace that with a session, run ${hint('login', username, '--context', inUse)}`,
    );
  return inUse;
}

/** Whether the credential comes from a variable or a settings file, and these name other endpoints than those of this login. */
async function isForOtherCluster({ flags, io }: Run, endpoints: readonly string[]): Promise<boolean> {
  const { endpoint: _endpoint, context: _context, ...others } = flags;
  const settings = await resolveClientSettings(others, io);
  if (['flag', 'default'].includes(credentialOrigin(settings).kind)) return false;
  const context = isCredentialOfEndpoint(settings) ? null : chosenContext(settings, surroundingsOf(io));
  const meant = context === null ? settings.values.endpoint : (findContext(io.env, context)?.endpoints ?? []);
  return meant.length > 0 && !endpoints.some((endpoint) => meant.includes(endpoint));
}

function nameOfHost(endpoint: string, username = ''): string {
  const words = `${new URL(endpoint).host} ${username.toLowerCase()}`.match(/[a-z0-9][a-z0-9.]*/g) ?? ['default'];
  return words.join('-').slice(0, 100);
}

/** Only the command line changes the endpoints of a context: a variable may be left over from work on another cluster. */
function givenTarget(
  { io }: Run,
  settings: ClientSettings,
  name: string,
  before: Context | null,
  link: Link | null,
): Pick<Target, 'endpoints' | 'ca' | 'credential'> {
  const { values, origins } = settings;
  if (before !== null && origins.endpoint.kind !== 'flag' && (link === null || before.endpoints.includes(link.endpoint)))
    return namedTarget(settings, name, { ...before, credential: null });
  const named = origins.endpoint.kind === 'flag' || link === null ? values.endpoint : [link.endpoint];
  const local = named.length > 0 ? [] : surroundingsOf(io).localEndpoints();
  if (local === null) throw new UsageError(`there is no context ${name} yet, so give its endpoints: ${hint('login URL --context', name)}`);
  const endpoints = [named, local].find((list) => list.length > 0) ?? [DEFAULT_ENDPOINT];
  return { endpoints: [...new Set(endpoints)], ca: values.ca ?? before?.ca ?? null, credential: givenCredential(values) };
}

/** A key is copied into the context. A token is not, because its platform replaces it. */
async function keyOrToken(run: Run, endpoints: readonly string[], name: string, configured: Credential | null): Promise<Credential> {
  const given = (await isForOtherCluster(run, endpoints)) ? null : configured;
  if (given?.kind === 'token-file') return { ...given, value: lastingPath(run, given.value) };
  if (given !== null) return given;
  if (run.io.stdin.isTerminal) await run.io.stderr.write('To use a password instead of a key, add your username to the command.\n');
  const [key = ''] = await readSecrets(run.io, [KEY_PROMPT]);
  const value = key.trim();
  if (isKeySecret(value) || isToken(value)) return { kind: 'key', value };
  const ca = run.flags['ca'] ?? null;
  const command = hint('login', endpoints.join(','), 'USERNAME', '--context', name, ...(ca === null ? [] : ['--ca', ca]));
  throw new CommandError(
    `this is not an API key, which begins with ${SECRET_PREFIX}; to sign in with a password, run ${command}`,
    EXIT.denied,
  );
}

/** Returns a path that later commands can read from any directory. */
function lastingPath({ io }: Run, file: string): string {
  const path = resolve(io.cwd, file);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(`${path} is not a file; a context saves its path, and reads it for every command`);
  return path;
}
