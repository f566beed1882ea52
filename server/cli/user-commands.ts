import { type Command, Option } from 'commander';
import { ROLES } from '../../lib/contract/model.ts';
import type { Register } from './program.ts';
import { yesOption } from './shared-options.ts';

/** An option that may be repeated or contain commas. */
function listOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text: string, before: string | undefined) =>
    before === undefined ? text : `${before},${text}`,
  );
}

/** Adds the commands that manage local users, and `access remove-user`. */
export function addUserCommands(command: Register, program: Command, access: Command): void {
  command(
    'remove-user <id>',
    'end the sessions of a user and revoke their personal access tokens',
    async () => (await import('./commands/users.ts')).removeAccess,
    [yesOption],
    access,
  );
  const users = program.command('users').description('manage local users, who sign in with a password');
  const profile = (): Option[] => [
    new Option('--name <text>', 'display name'),
    listOption('--group <groups>', 'groups for access rules, separated by commas'),
  ];
  command('list', 'list local users and invitations', async () => (await import('./commands/users.ts')).listUsers, [], users);
  command(
    'add <username>',
    'invite a user; prints a single-use link for setting a password',
    async () => (await import('./commands/users.ts')).addUser,
    [
      ...profile(),
      new Option('--role <role>', 'also create an access rule with this role').choices(ROLES),
      listOption('-n, --namespace <namespaces>', 'limit the role to these namespaces, such as shop or "*/prod"'),
    ],
    users,
  );
  command(
    'reset <username>',
    'revoke password, sessions and tokens, and print a new invitation link',
    async () => (await import('./commands/users.ts')).resetUser,
    [...profile(), yesOption],
    users,
  );
  command(
    'rm <username>',
    'remove a user, with their sessions and tokens',
    async () => (await import('./commands/users.ts')).removeUser,
    [yesOption],
    users,
  );
}
