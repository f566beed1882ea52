import type { Role } from '../../../../lib/contract/model.ts';
import type { Invitation, RemovedUser, ResetUserRequest } from '../../../../lib/contract/schemas/users.ts';
import { pendingNodesText } from '../../../../lib/contract/pending-nodes.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, UsageError } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { grantsText } from './grant-text.ts';
import { revokeOption, handleLeftovers } from './leftovers.ts';
import { hint } from '../../hints.ts';
import { listOption } from './options.ts';

function profileOf(run: Run): ResetUserRequest {
  return { name: textOption(run, 'name'), groups: listOption(run, 'group') };
}

/** A script is not refused: if it failed to take access away, somebody would stay in. */
async function askOnTerminal(run: Run, prompt: string): Promise<void> {
  if (!flagOption(run, 'yes') && run.io.stdin.isTerminal && !(await confirm(run, prompt))) throw new CommandError('nothing was changed');
}

/** The link names one node and no CA, so the invited user needs the rest of the inviter's context. */
function loginCommand({ context, endpoints, ca }: Connection['target']): string {
  const saved = context === null ? '' : ` --context ${context} --endpoint ${shellWord(endpoints.join(','))}`;
  return hint(`login 'LINK'${saved}${ca === null ? '' : ' --ca FILE'}`);
}

async function printInvitation({ io }: Run, { output, print, target }: Connection, invitation: Invitation): Promise<void> {
  const { url, username } = invitation;
  if (url === null)
    throw new CommandError(
      `${username} is invited, but the response with the link was lost: get a new one with ${hint('users reset', username)}`,
    );
  await print(invitation, () => `${url}\n`);
  if (output !== null && output !== 'table') return;
  if (invitation.grants !== undefined) await io.stderr.write(`confman: permissions of ${username}: ${grantsText(invitation.grants)}\n`);
  await io.stderr.write(
    `confman: send this link to ${username}; it works once, for 24 hours, in a browser or with ${loginCommand(target)}\n`,
  );
}

async function remove(
  run: Run,
  user: string,
  prompt: string,
  send: (connection: Connection) => Promise<{ readonly data: RemovedUser }>,
): Promise<void> {
  const kinds = revokeOption(run);
  await askOnTerminal(run, prompt);
  const connection = await run.connect();
  const { data } = await send(connection);
  const warning = pendingNodesText(data);
  if (warning !== null) await run.io.stderr.write(`confman: ${warning}\n`);
  // If the leftovers could not be read, only the rules are known.
  const rules =
    data.leftovers === undefined && data.remainingRules.length > 0
      ? `; these access rules still name the user: ${data.remainingRules.join(', ')}`
      : '';
  const heading = `${user}: removed, with their sessions and personal access tokens${rules}`;
  await handleLeftovers(run, connection, { user, leftovers: data.leftovers, kinds }, (leftovers) => ({
    data: { ...data, leftovers },
    heading,
  }));
}

export async function listUsers(run: Run): Promise<undefined> {
  const { client, read, print } = await run.connect();
  const { items } = (await client.users.list(read)).data;
  await print(items, () => ({
    header: ['USERNAME', 'NAME', 'GROUPS', 'STATE', 'PERMISSIONS'],
    rows: items.map(({ username, name, groups, state, grants }) => [username, name, groups.join(',') || '-', state, grantsText(grants)]),
  }));
}

export async function addUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  const [role, namespaces] = [textOption(run, 'role') as Role | undefined, listOption(run, 'scope')];
  if (role === undefined && namespaces !== undefined) throw new UsageError('--scope needs a --role');
  const reveal = flagOption(run, 'reveal') || undefined;
  if (role === undefined && reveal) throw new UsageError('--reveal needs a --role');
  const connection = await run.connect();
  const { data } = await connection.client.users.invite({ username, ...profileOf(run), role, namespaces, reveal }, connection.write);
  await printInvitation(run, connection, data);
}

export async function resetUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  await askOnTerminal(run, `Reset the password of ${username}, and revoke their sessions and tokens?`);
  const connection = await run.connect();
  await printInvitation(run, connection, (await connection.client.users.reset(username, profileOf(run), connection.write)).data);
}

export async function setUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  const profile = profileOf(run);
  if (profile.name === undefined && profile.groups === undefined) throw new UsageError('give --name or --group');
  const { client, write, print } = await run.connect();
  const { data } = await client.users.update(username, profile, write);
  const groups = data.groups.length === 0 ? 'no groups' : `groups ${data.groups.join(',')}`;
  await print(data, () => `${data.name}: ${groups}; ${grantsText(data.grants)}\n`);
}

export async function removeUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  await remove(run, username, `Remove the user ${username}?`, async ({ client, write }) => client.users.remove(username, write));
}

export async function removeAccess(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  await remove(run, id, `Remove the access of ${id}?`, async ({ client, write }) => client.people.remove(id, write));
}
