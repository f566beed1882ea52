/** Signs in, and saves the endpoints, the CA and the credential as the current context. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Session } from '../../../../lib/contract/schemas/access.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { RESERVED_CONTEXT_NAMES } from '../../../libraries/config/context-name.ts';
import { type ClientSettings, DEFAULT_ENDPOINT, type Target, givenCredential, namedTarget } from '../../choose-target.ts';
import { resolveClientSettings } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { type Context, type Credential, findContext, saveContext, setCurrentContext } from '../../saved-contexts.ts';
import { surroundingsOf } from '../../surroundings.ts';
import { printable } from '../../text-table.ts';
import { withClient } from '../../with-client.ts';
import { grantsText } from './access.ts';
import { warnIfOverridden } from './contexts.ts';
import { CURRENT_PROMPT, KEY_PROMPT, type Link, type LoginArguments, NEW_PROMPT, readSecrets } from './login-input.ts';

export const signedInText = ({ actor, grants, expiresAt }: Session): string =>
  `signed in as ${printable(actor.name)}${expiresAt === null ? '' : ` until ${expiresAt}`}: ${grantsText(grants)}\n`;

export async function loginToContext(run: Run, { url, link, username }: LoginArguments): Promise<undefined> {
  const { io } = run;
  if (url !== null && run.flags['endpoint'] !== undefined) throw new UsageError('give the URL either as an argument or with --endpoint');
  const flags = url === null ? run.flags : { ...run.flags, endpoint: url };
  const settings = await resolveClientSettings(flags, io);
  const name = flags['context'] ?? nameOfHost(must(settings.values.endpoint[0], 'a login without a name has a URL'));
  if (RESERVED_CONTEXT_NAMES.has(name)) throw new UsageError(`a context cannot be named ${name}: give another name with --context`);
  const before = findContext(io.env, name);
  const given = givenTarget(run, settings, name, before, link);
  const { endpoints } = given;
  const ca = given.ca === null ? null : lastingPath(run, given.ca);

  if (io.stdin.isTerminal) await io.stderr.write(`Signing in at ${endpoints.join(', ')}\n`);
  let credential = username === null ? await keyOrToken(run, given.credential) : null;
  const [password = ''] = username === null ? [] : await readSecrets(io, [link === null ? CURRENT_PROMPT : NEW_PROMPT]);
  const target: Target = { endpoints, ca, credential, context: name, ownEndpoints: endpoints, chosenBy: 'login' };
  await withClient({ ...run, flags, target }, async ({ client, write, jar, print }) => {
    const { data } = await (username === null
      ? client.signIn.whoAmI(write)
      : client.users.signIn({ username, password, invitation: link?.invitation }, write));
    if (before !== null && before.cluster !== null && before.cluster !== data.cluster)
      throw new CommandError(
        `the context ${name} is for the cluster ${before.cluster}, but this is ${data.cluster}: give another name with --context, or first run confman context rm ${name}`,
        EXIT.conflict,
      );
    credential ??= { kind: 'session', value: must(jar.cookie, 'a sign-in sets a cookie') };
    saveContext(io.env, name, { endpoints, ca, credential, cluster: data.cluster, user: data.actor.name });
    setCurrentContext(io.env, name);
    const saved = `${before === null ? 'saved' : 'updated'} the context ${name} for ${endpoints.join(', ')}; it is now the current one\n`;
    await print({ ...data, context: name }, () => signedInText(data) + saved);
  });
  await warnIfOverridden(run, name);
}

function nameOfHost(endpoint: string): string {
  const words = new URL(endpoint).host.match(/[a-z0-9][a-z0-9.]*/g) ?? ['default'];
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
  if (local === null) throw new UsageError(`there is no context ${name} yet, so give its endpoints: confman login URL --context ${name}`);
  const endpoints = [named, local].find((list) => list.length > 0) ?? [DEFAULT_ENDPOINT];
  return { endpoints: [...new Set(endpoints)], ca: values.ca ?? before?.ca ?? null, credential: givenCredential(values) };
}

/** A key is copied into the context. A token is not, because its platform replaces it. */
async function keyOrToken(run: Run, given: Credential | null): Promise<Credential> {
  if (given?.kind === 'token-file') return { ...given, value: lastingPath(run, given.value) };
  if (given !== null) return given;
  if (run.io.stdin.isTerminal) await run.io.stderr.write('To use a password instead of a key, add your username to the command.\n');
  const [key = ''] = await readSecrets(run.io, [KEY_PROMPT]);
  return { kind: 'key', value: key.trim() };
}

/** Returns a path that later commands can read from any directory. */
function lastingPath({ io }: Run, file: string): string {
  const path = resolve(io.cwd, file);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(`${path} is not a file; a context saves its path, and reads it for every command`);
  return path;
}
