import { type Command, Option } from 'commander';
import { ROLES } from '../../../../lib/contract/model.ts';
import type { Register } from '../../declaration.ts';
import { yesOption } from '../../shared-options.ts';

/** An option that may be repeated or contain commas. */
function listOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text: string, before: string | undefined) =>
    before === undefined ? text : `${before},${text}`,
  );
}

const revokeOption = (): Option =>
  listOption('--revoke <kinds>', 'revoke what the user leaves behind: all, or some of keys,invitations,rules,webhooks,requests');

/** Adds `access put`, `access remove-user`, and the commands that manage local users and sign them in. */
export function addUserCommands(command: Register, program: Command, access: Command): void {
  command(
    'put <name>',
    'create an access rule, or change one and keep the settings that are omitted',
    async () => (await import('./access.ts')).putRule,
    [
      ['--issuer <url>', 'issuer of the tokens, as in their iss claim'],
      [
        '--when <conditions>',
        'such as "groups = platform-team" or "sub starts with repo:acme/"; several are separated by ";" and all must match',
      ],
      new Option('--role <role>', 'role that the rule grants').choices(ROLES),
      ['--scope <namespaces>', 'only in these namespaces and those below them, separated by commas'],
      ['--all-namespaces', 'remove the scope'],
      ['--reveal', 'allow reading restricted values'],
      ['--no-reveal', 'withdraw --reveal'],
      ['--manage-rules', 'let workloads create and widen access rules although their tokens expire'],
      ['--no-manage-rules', 'withdraw --manage-rules'],
      ['--dry-run', 'show what the rule would grant and how that widens access, and save nothing'],
      yesOption,
    ],
    access,
  );
  command(
    'remove-user <id>',
    'end the sessions of a user and revoke their personal access tokens',
    async () => (await import('./users.ts')).removeAccess,
    [revokeOption(), yesOption],
    access,
  );
  const users = program.command('users').description('manage local users, who sign in with a password');
  const profile = (): Option[] => [
    new Option('--name <text>', 'display name'),
    listOption('--group <groups>', 'groups for access rules, separated by commas'),
  ];
  command('list', 'list local users and invitations', async () => (await import('./users.ts')).listUsers, [], users);
  command(
    'add <username>',
    'invite a user; prints a single-use link for setting a password',
    async () => (await import('./users.ts')).addUser,
    [
      ...profile(),
      new Option('--role <role>', 'also create an access rule with this role').choices(ROLES),
      listOption('-n, --namespace <namespaces>', 'limit the role to these namespaces, such as shop or "*/prod"'),
      ['--reveal', 'let the role read restricted values'],
    ],
    users,
  );
  command(
    'set <username>',
    'change the display name or groups of a user',
    async () => (await import('./users.ts')).setUser,
    profile(),
    users,
  );
  command('password', 'change your own password', async () => (await import('./login.ts')).changePassword, [], users);
  command(
    'reset <username>',
    'revoke password, sessions and tokens, and print a new invitation link',
    async () => (await import('./users.ts')).resetUser,
    [...profile(), yesOption],
    users,
  );
  command(
    'rm <username>',
    'remove a user, with their sessions and tokens, and list what they leave behind',
    async () => (await import('./users.ts')).removeUser,
    [revokeOption(), yesOption],
    users,
  );
  command(
    'leftovers <user>',
    'list the keys, invitations, rules, webhooks and change requests of a user, by username or id',
    async () => (await import('./leftovers.ts')).showLeftovers,
    [revokeOption()],
    users,
  );
  command(
    'login <user>',
    'sign in as a local user, by username or with an invitation link',
    async () => (await import('./login.ts')).login,
  );
  command('logout', 'delete the session that login has saved', async () => (await import('./login.ts')).logout);
}
