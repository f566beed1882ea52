import type { Role } from '../../../lib/contract/model.ts';
import type { Invitation, RemovedUser, ResetUserRequest } from '../../../lib/contract/schemas/users.ts';
import { COMMAND } from '../../config/command-name.ts';
import { flagOption, textOption } from '../arguments.ts';
import { CommandError, UsageError } from '../exit.ts';
import { confirm, print } from '../print.ts';
import type { Run } from '../program.ts';
import { grantsText } from './access.ts';
import { withClient } from './with-client.ts';

type Output = Parameters<typeof print>[1];

const listOf = (run: Run, name: string): string[] | undefined =>
  textOption(run, name)
    ?.split(',')
    .map((one) => one.trim());

function profileOf(run: Run): ResetUserRequest {
  return { name: textOption(run, 'name'), groups: listOf(run, 'group')?.filter((group) => group !== '') };
}

async function requireConsent(run: Run, question: string): Promise<void> {
  if (!flagOption(run, 'yes') && run.io.stdin.isTerminal && !(await confirm(run.io, question)))
    throw new CommandError('nothing was changed');
}

async function printInvitation({ io }: Run, output: Output, invitation: Invitation): Promise<void> {
  const { url, username } = invitation;
  if (url === null) throw new CommandError(`the response with the link was lost: get a new one with ${COMMAND} users reset ${username}`);
  await print(io, output, invitation, () => `${url}\n`);
  if (output === null || output === 'table') await io.stderr.write(`confman: send this link to ${username}; it works once, for 24 hours\n`);
}

async function printRemoval({ io }: Run, output: Output, name: string, removed: RemovedUser): Promise<void> {
  const rules = removed.remainingRules.length === 0 ? '' : `; these access rules still name the user: ${removed.remainingRules.join(', ')}`;
  await print(io, output, removed, () => `${name}: access removed${rules}\n`);
}

export async function listUsers(run: Run): Promise<undefined> {
  await withClient(run, async ({ client, read, output }) => {
    const { items } = (await client.users.list(read)).data;
    await print(run.io, output, items, () => ({
      header: ['USERNAME', 'NAME', 'GROUPS', 'STATE', 'PERMISSIONS'],
      rows: items.map(({ username, name, groups, state, grants }) => [username, name, groups.join(',') || '-', state, grantsText(grants)]),
    }));
  });
}

export async function addUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  const [role, namespaces] = [textOption(run, 'role') as Role | undefined, listOf(run, 'namespace')];
  if (role === undefined && namespaces !== undefined) throw new UsageError('--namespace needs a --role');
  await withClient(run, async ({ client, write, output }) => {
    await printInvitation(run, output, (await client.users.invite({ username, ...profileOf(run), role, namespaces }, write)).data);
  });
}

export async function resetUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  await requireConsent(run, `Reset the password of ${username}, and revoke their sessions and tokens?`);
  await withClient(run, async ({ client, write, output }) => {
    await printInvitation(run, output, (await client.users.reset(username, profileOf(run), write)).data);
  });
}

export async function removeUser(run: Run, [username = '']: readonly string[]): Promise<undefined> {
  await requireConsent(run, `Remove the user ${username}?`);
  await withClient(run, async ({ client, write, output }) => {
    await printRemoval(run, output, username, (await client.users.remove(username, write)).data);
  });
}

export async function removeAccess(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  await requireConsent(run, `Remove the access of ${id}?`);
  await withClient(run, async ({ client, write, output }) => {
    await printRemoval(run, output, id, (await client.people.remove(id, write)).data);
  });
}
