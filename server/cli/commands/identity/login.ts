/** Signs a local user in and out, and changes their password. */
import { must } from '../../../../lib/kernel/assert.ts';
import { type Connection, resolveClientSettings } from '../../connect.ts';
import { NO_CONTEXT } from '../../../libraries/config/context-name.ts';
import { describeOrigin } from '../../../libraries/config/sources.ts';
import { overrideOf } from '../../choose-target.ts';
import { currentContextName, findContext, hasCurrentContext, readContext, saveContext } from '../../saved-contexts.ts';
import { surroundingsOf } from '../../surroundings.ts';
import { UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../../declaration.ts';
import { deleteLogin, saveLogin } from '../../saved-logins.ts';
import { loginToContext, signedInText } from './login-to-context.ts';
import { CURRENT_PROMPT, type LoginArguments, NEW_PROMPT, readArguments, readSecrets } from './login-input.ts';
import { withClient } from '../../with-client.ts';

function saveSession({ env }: Io, { endpoints, jar }: Connection): void {
  deleteLogin(env, endpoints);
  saveLogin(env, endpoints, must(jar.cookie, 'a sign-in sets a cookie'));
}

const withoutContext = (run: Run): Run => ({ ...run, flags: { ...run.flags, context: NO_CONTEXT } });

/** Whether other commands with these settings would use a context that the command line does not name. */
async function impliesContext({ flags, io }: Run): Promise<boolean> {
  const settings = await resolveClientSettings(flags, io);
  if (settings.values.context !== null) return settings.values.context !== NO_CONTEXT && flags['endpoint'] === undefined;
  return hasCurrentContext(io.env) && overrideOf(settings, surroundingsOf(io)) === null;
}

/** Only the command line makes `login` and `logout` change a context, so that no script signs its user in or out by accident. */
export async function login(run: Run, args: readonly string[]): Promise<undefined> {
  const given = readArguments(args);
  const { url, username } = given;
  if (url !== null || (run.flags['context'] ?? NO_CONTEXT) !== NO_CONTEXT) return loginToContext(run, given);
  if (username === null) throw new UsageError('give a username, an invitation link, or the URL of a cluster');
  if (await impliesContext(run)) {
    const { values, origins } = await resolveClientSettings(run.flags, run.io);
    if (values.context !== null)
      throw new UsageError(
        `the ${describeOrigin(origins.context)} selects a context, so commands would not use this session: add --context ${values.context}, or unset it`,
      );
    await run.io.stderr.write(
      'confman: this login is not for the current context, and takes precedence over it until logout; to sign in there, add --context NAME\n',
    );
  }
  return loginWithoutContext(withoutContext(run), username, given);
}

async function loginWithoutContext(run: Run, username: string, { link }: LoginArguments): Promise<undefined> {
  const { io } = run;
  const { values } = await resolveClientSettings(run.flags, io);
  const configuredEndpoints = await withClient(run, ({ endpoints }) => Promise.resolve(endpoints));
  const [password = ''] = await readSecrets(io, [link === null ? CURRENT_PROMPT : NEW_PROMPT]);
  const endpoint = link === null || values.endpoint.length > 0 || configuredEndpoints.includes(link.endpoint) ? null : link.endpoint;
  await withClient(endpoint === null ? run : { ...run, flags: { ...run.flags, endpoint } }, async (connection) => {
    const { client, write, print } = connection;
    const { data } = await client.users.signIn({ username, password, invitation: link?.invitation }, write);
    saveSession(io, connection);
    await print(data, () => signedInText(data));
  });
  if (endpoint !== null) await io.stderr.write(`confman: to use this session, set CONFMAN_ENDPOINT=${endpoint}\n`);
  if (values.key !== null || values['token-file'] !== null)
    await io.stderr.write('confman: an API key or token file is set, which commands use instead of this session: unset it\n');
}

export async function logout(run: Run): Promise<undefined> {
  const { env, stdout, stderr } = run.io;
  const keepsContext = await impliesContext(run);
  const name = run.flags['context'] ?? NO_CONTEXT;
  if (name !== NO_CONTEXT) {
    const context = readContext(env, name);
    saveContext(env, name, { ...context, credential: null });
    const text = context.credential === null ? 'had no credential' : 'has no credential any more';
    await stdout.write(`the context ${name} ${text}; it keeps its endpoints for the next login\n`);
    return;
  }
  const { endpoints } = await withoutContext(run).connect();
  const text = deleteLogin(env, endpoints) ? 'deleted the saved session for' : 'no session was saved for';
  await stdout.write(`${text} ${endpoints.join(', ')}\n`);
  if (!keepsContext) return;
  const kept = (await resolveClientSettings(run.flags, run.io)).values.context ?? currentContextName(env);
  await stderr.write(`confman: you are not signed out of the context ${kept}: for that, add --context ${kept}\n`);
}

export async function changePassword(run: Run): Promise<undefined> {
  const { io } = run;
  const connection = await run.connect();
  const { client, write, print, target, jar } = connection;
  const [password = '', newPassword = ''] = await readSecrets(io, [CURRENT_PROMPT, NEW_PROMPT]);
  const { data } = await client.users.changePassword({ password, newPassword }, write);
  if (target.credential?.kind === 'session') {
    if (target.context === null) saveSession(io, connection);
    else {
      const context = findContext(io.env, target.context);
      // Another command may have replaced the context meanwhile.
      if (context?.credential?.value === target.credential.value)
        saveContext(io.env, target.context, { ...context, credential: { kind: 'session', value: must(jar.cookie, 'it had a cookie') } });
    }
  }
  await print(data, () => `${data.actor.name}: password changed; other sessions have ended, personal access tokens stay valid\n`);
}
