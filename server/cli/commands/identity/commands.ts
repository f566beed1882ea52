import { Option } from 'commander';
import { ROLES } from '../../../../lib/contract/model.ts';
import { commaSeparated, yesOption } from '../../shared-options.ts';
import type { Declaration } from '../../declaration.ts';

const revokeOption = commaSeparated(
  '--revoke <kinds>',
  'revoke what the user leaves behind: all, or some of keys,invitations,rules,webhooks,requests',
);
const revealSourcesOption = commaSeparated(
  '--reveal-sources <namespaces>',
  'with --reveal, also the restricted values that the scope inherits from these sources',
);
const profileOptions = [
  ['--name <text>', 'display name'],
  commaSeparated('--group <groups>', 'groups for access rules, separated by commas'),
] as const;

export const identityCommands: readonly Declaration[] = [
  {
    usage: 'keys',
    description: 'manage API keys',
    section: 'Access control',
    commands: [
      {
        usage: 'list',
        description: 'list API keys',
        kind: 'read',
        examples: ['keys list'],
        load: async () => (await import('./keys.ts')).listKeys,
      },
      {
        usage: 'create <name>',
        description: 'create an API key; its secret is shown once',
        kind: 'write',
        options: [
          new Option('--role <role>', 'role of the key').choices(ROLES),
          new Option('--backup-only', 'allow nothing but downloading backups').conflicts(['role', 'scope']),
          ['--scope <namespaces>', 'only these namespaces and those below them, separated by commas'],
          ['--reveal', 'allow reading restricted values'],
          revealSourcesOption,
          ['--expires <time>', 'when it expires (RFC 3339)'],
        ],
        examples: [
          'keys create deploy --role editor --scope shop',
          'keys create shop-dev --role viewer --scope shop/dev --reveal --reveal-sources shared',
          'keys create nightly --backup-only',
        ],
        load: async () => (await import('./keys.ts')).createKey,
      },
      {
        usage: 'recover <name>',
        description: 'create an admin key when all others are lost; needs the cluster secret',
        documentedAfter: 'revoke',
        kind: 'membership',
        options: [['--cluster-secret-file <file>', 'file with the cluster secret; by default CONFMAN_CLUSTER_SECRET is used']],
        examples: ['keys recover rescue --cluster-secret-file cluster-secret'],
        load: async () => (await import('./recover-key.ts')).recoverKey,
      },
      {
        usage: 'revoke <id>',
        description: 'revoke an API key',
        kind: 'write',
        options: [yesOption],
        examples: ['keys revoke key_4f2a9c'],
        load: async () => (await import('./keys.ts')).revokeKey,
      },
    ],
  },
  {
    usage: 'access',
    description: 'manage access rules (RBAC) for SSO users and workloads',
    section: 'Access control',
    commands: [
      {
        usage: 'list',
        description: 'list the access rules',
        kind: 'read',
        examples: ['access list'],
        load: async () => (await import('./access.ts')).listRules,
      },
      {
        usage: 'rm <name>',
        description: 'remove an access rule',
        kind: 'write',
        options: [yesOption],
        examples: ['access rm platform'],
        load: async () => (await import('./access.ts')).deleteRule,
      },
      {
        usage: 'people',
        description: 'list the users who have signed in',
        kind: 'read',
        examples: ['access people'],
        load: async () => (await import('./access.ts')).listPeople,
      },
      {
        usage: 'end-sessions <id>',
        description: 'end all sessions of a user',
        kind: 'write',
        examples: ['access end-sessions person_4f2a9c'],
        load: async () => (await import('./access.ts')).endSessions,
      },
      {
        usage: 'put <name>',
        description: 'create an access rule, or change one and keep the settings that are omitted',
        documentedAfter: 'list',
        kind: 'write',
        options: [
          ['--issuer <url>', 'issuer of the tokens, as in their iss claim'],
          [
            '--when <conditions>',
            'such as "groups = platform-team", "repository_owner_id = 65" or "sub starts with system:serviceaccount:shop:"; several are separated by ";" and all must match',
          ],
          new Option('--role <role>', 'role that the rule grants').choices(ROLES),
          ['--scope <namespaces>', 'only in these namespaces and those below them, separated by commas'],
          ['--all-namespaces', 'remove the scope'],
          ['--reveal', 'allow reading restricted values'],
          revealSourcesOption,
          ['--no-reveal', 'withdraw --reveal and its sources'],
          ['--manage-rules', 'let workloads create and widen access rules although their tokens expire'],
          ['--no-manage-rules', 'withdraw --manage-rules'],
          ['--dry-run', 'show what the rule would grant and how that widens access, and save nothing'],
          yesOption,
        ],
        examples: [
          "access put platform --issuer https://id.example.com --when 'groups = platform' --role admin",
          'access put platform --reveal --dry-run',
        ],
        load: async () => (await import('./access.ts')).putRule,
      },
      {
        usage: 'remove-user <id>',
        description: 'end the sessions of a user and revoke their personal access tokens',
        kind: 'write',
        options: [revokeOption, yesOption],
        examples: ['access remove-user person_4f2a9c'],
        load: async () => (await import('./users.ts')).removeAccess,
      },
    ],
  },
  {
    usage: 'users',
    description: 'manage local users, who sign in with a password',
    section: 'Access control',
    commands: [
      {
        usage: 'list',
        description: 'list local users and invitations',
        kind: 'read',
        examples: ['users list'],
        load: async () => (await import('./users.ts')).listUsers,
      },
      {
        usage: 'add <username>',
        description: 'invite a user; prints a single-use link for setting a password',
        kind: 'write',
        options: [
          ...profileOptions,
          new Option('--role <role>', 'also create an access rule with this role').choices(ROLES),
          commaSeparated('--scope <namespaces>', 'limit the role to these namespaces, such as shop or "*/prod"'),
          ['--reveal', 'let the role read restricted values'],
        ],
        examples: ['users add ana --role editor --scope shop', "users add bo --name 'Bo Lund' --group leads"],
        load: async () => (await import('./users.ts')).addUser,
      },
      {
        usage: 'set <username>',
        description: 'change the display name or groups of a user',
        kind: 'write',
        options: profileOptions,
        examples: ['users set ana --group leads,on-call'],
        load: async () => (await import('./users.ts')).setUser,
      },
      {
        usage: 'password',
        description: 'change your own password',
        documentedAfter: 'leftovers',
        kind: 'write',
        examples: ['users password'],
        load: async () => (await import('./login.ts')).changePassword,
      },
      {
        usage: 'reset <username>',
        description: 'revoke password, sessions and tokens, and print a new invitation link',
        documentedAfter: 'add',
        kind: 'write',
        options: [...profileOptions, yesOption],
        examples: ['users reset ana'],
        load: async () => (await import('./users.ts')).resetUser,
      },
      {
        usage: 'rm <username>',
        description: 'remove a user, with their sessions and tokens, and list what they leave behind',
        kind: 'write',
        options: [revokeOption, yesOption],
        examples: ['users rm ana', 'users rm ana --revoke keys,invitations'],
        load: async () => (await import('./users.ts')).removeUser,
      },
      {
        usage: 'leftovers <user>',
        description: 'list the keys, invitations, rules, webhooks and change requests of a user, by username or id',
        kind: 'write',
        options: [revokeOption],
        examples: ['users leftovers ana', 'users leftovers ana --revoke all'],
        load: async () => (await import('./leftovers.ts')).showLeftovers,
      },
    ],
  },
  {
    usage: 'login [url] [user]',
    description: 'sign in with a username, an invitation link or an API key; with a URL or --context, save that as a context',
    section: 'Access control',
    kind: 'write',
    details:
      'Without a username, it takes an API key from --key-file or CONFMAN_KEY, or else reads it from the terminal or standard input.\n' +
      'Without a URL or --context, it renews the context that other commands use.',
    examples: [
      'login ana',
      'login https://n1.example.com:6100,https://n2.example.com:6100 ana --ca ca.pem --context prod',
      'login https://staging.example.com --context staging',
      'login https://staging.example.com --context staging --key-file staging.key',
      'login ana --context prod',
      "login 'https://config.example.com/sign-in/invitation#user=ana&token=…'",
    ],
    load: async () => (await import('./login.ts')).login,
  },
  {
    usage: 'logout',
    description: 'delete the session that login has saved, or with --context the credential of that context',
    section: 'Access control',
    kind: 'token',
    examples: ['logout', 'logout --context prod'],
    load: async () => (await import('./login.ts')).logout,
  },
  {
    usage: 'whoami',
    description: 'show who you are, on which cluster, and with which roles',
    section: 'Access control',
    kind: 'read',
    examples: ['whoami', 'whoami --context prod'],
    load: async () => (await import('./whoami.ts')).whoami,
  },
  {
    usage: 'context',
    description: 'list and switch the clusters that login has saved',
    section: 'Access control',
    commands: [
      {
        usage: 'list',
        description: 'list the contexts',
        kind: 'contexts',
        examples: ['context list'],
        load: async () => (await import('./contexts.ts')).listContexts,
      },
      {
        usage: 'use [name]',
        description:
          'make a context the current one, or none; "use" may be left out; without a name it lists them, and "current" prints the current one',
        isDefault: true,
        kind: 'contexts',
        examples: ['context use prod', 'context use none'],
        load: async () => (await import('./contexts.ts')).useContext,
      },
      {
        usage: 'rm <name>',
        description: 'remove a context with its saved credential',
        kind: 'local',
        examples: ['context rm staging'],
        load: async () => (await import('./contexts.ts')).removeContext,
      },
    ],
  },
];
