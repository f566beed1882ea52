/** Signs a local user in and out, and changes their password. */
import type { Session } from '../../../../lib/contract/schemas/access.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { type Connection, resolveClientSettings } from '../../connect.ts';
import { CommandError, UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../../declaration.ts';
import { deleteLogin, saveLogin, savedLogin } from '../../saved-logins.ts';
import { grantsText } from './access.ts';
import { withClient } from '../../with-client.ts';

const [CURRENT_PROMPT, NEW_PROMPT] = ['Password', 'New password'];

/** Asks for passwords on a terminal, for a new one twice. Otherwise reads one per line of standard input. */
async function readPasswords({ stdin, stderr }: Io, prompts: readonly string[]): Promise<readonly string[]> {
  if (!stdin.isTerminal) {
    const lines = Buffer.from(await stdin.readAll())
      .toString()
      .split(/\r?\n/);
    if (prompts.every((_, at) => (lines[at] ?? '') !== '')) return lines;
    throw new UsageError(`without a terminal, standard input needs a line with the ${prompts.join(', then one with the ').toLowerCase()}`);
  }
  const promptFor = async (prompt: string): Promise<string> => {
    const line = (await stdin.readLine({ prompt: async () => stderr.write(`${prompt}: `) })) ?? '';
    await stderr.write('\n');
    if (line === '') throw new CommandError('no password was entered');
    return line;
  };
  const passwords: string[] = [];
  for (const prompt of prompts) passwords.push(await promptFor(prompt));
  if (prompts.includes(NEW_PROMPT) && (await promptFor('Repeat it')) !== passwords.at(-1))
    throw new CommandError('the passwords do not match');
  return passwords;
}

function readLink(text: string): { readonly username: string; readonly invitation: string; readonly endpoint: string } {
  const url = URL.canParse(text) ? new URL(text) : null;
  const fragment = new URLSearchParams(url?.hash.slice(1));
  const [username, invitation] = [fragment.get('user'), fragment.get('token')];
  if (url === null || username === null || invitation === null)
    throw new UsageError('this invitation link is incomplete: copy all of it, in quotes because it contains "&"');
  return { username, invitation, endpoint: url.origin };
}

function saveSession({ env }: Io, { endpoints, jar }: Connection): void {
  deleteLogin(env, endpoints);
  saveLogin(env, endpoints, must(jar.cookie, 'a sign-in sets a cookie'));
}

const describe = ({ actor, grants, expiresAt }: Session): string =>
  `signed in as ${actor.name} until ${expiresAt}: ${grantsText(grants)}\n`;

export async function login(run: Run, [user = '']: readonly string[]): Promise<undefined> {
  const { io } = run;
  const link = user.includes('/') ? readLink(user) : null;
  const { values } = await resolveClientSettings(run.flags, io);
  const configuredEndpoints = await withClient(run, ({ endpoints }) => Promise.resolve(endpoints));
  const [password = ''] = await readPasswords(io, [link === null ? CURRENT_PROMPT : NEW_PROMPT]);
  const endpoint = link === null || values.endpoint.length > 0 || configuredEndpoints.includes(link.endpoint) ? null : link.endpoint;
  await withClient(endpoint === null ? run : { ...run, flags: { ...run.flags, endpoint } }, async (connection) => {
    const { client, write, print } = connection;
    const { data } = await client.users.signIn({ username: link?.username ?? user, password, invitation: link?.invitation }, write);
    saveSession(io, connection);
    await print(data, () => describe(data));
  });
  if (endpoint !== null) await io.stderr.write(`confman: to use this session, set CONFMAN_ENDPOINT=${endpoint}\n`);
  if (values.key !== null || values['token-file'] !== null)
    await io.stderr.write('confman: an API key or token file is set, which commands use instead of this session: unset it\n');
}

export async function logout(run: Run): Promise<undefined> {
  const { endpoints } = await run.connect();
  const text = deleteLogin(run.io.env, endpoints) ? 'deleted the saved session for' : 'no session was saved for';
  await run.io.stdout.write(`${text} ${endpoints.join(', ')}\n`);
}

export async function changePassword(run: Run): Promise<undefined> {
  const { io } = run;
  const connection = await run.connect();
  const { client, write, print, endpoints } = connection;
  const [password = '', newPassword = ''] = await readPasswords(io, [CURRENT_PROMPT, NEW_PROMPT]);
  const usesLogin = connection.jar.cookie !== null && connection.jar.cookie === savedLogin(io.env, endpoints);
  const { data } = await client.users.changePassword({ password, newPassword }, write);
  if (usesLogin) saveSession(io, connection);
  await print(data, () => `${data.actor.name}: password changed; other sessions have ended, personal access tokens stay valid\n`);
}
