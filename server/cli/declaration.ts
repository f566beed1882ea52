/** Defines the commands with their names, arguments and help. Their code is loaded only when they are run. */
import { COMMAND } from '../config/command-name.ts';
import { Option } from 'commander';
import type { Command, CommandOptions } from 'commander';
import { ENTRY_TYPES, ROLES } from '../../lib/contract/model.ts';
import { clientTable } from '../config/client-table.ts';
import { upTable } from '../config/up-table.ts';
import { addBackupCommands } from './commands/cluster/commands.ts';
import { CliCommand } from './cli-command.ts';
import { confirmOption, limitOption, messageOption, optionText, revealOption, settingOption, yesOption } from './shared-options.ts';
import { addEnvironmentCommands } from './commands/policies/commands.ts';
import { addHelp } from './help/add-help.ts';
import { addLogCommands } from './log-commands.ts';
import { addWebhookCommands } from './commands/webhooks/commands.ts';
import { addTreeCommands } from './commands/import-export/commands.ts';
import { UsageError } from './exit.ts';
import { addFollowingCommands } from './commands/applications/commands.ts';
import { unhideValue } from './hidden-values.ts';
import type { Flags } from './connect.ts';
import type { Io } from './io.ts';
import { addRequestCommands, proposeOptions } from './commands/change-requests/commands.ts';
import { addUserCommands } from './commands/identity/commands.ts';
import { addEncryptionCommands } from './commands/encryption/commands.ts';
import { addMemberCommands, addShardCommands } from './commands/shards/commands.ts';

/** Everything that a command gets besides its arguments. */
export interface Run {
  readonly io: Io;
  /** Global flags by the names of their settings. */
  readonly flags: Flags;
  /** The command's own options, in camel case. */
  readonly options: Readonly<Record<string, string | boolean | readonly string[] | undefined>>;
  /** Whether an option was given explicitly, not by its default. */
  readonly explicit: (option: string) => boolean;
}

/** Runs a command. @returns the exit code; undefined means 0 */
type Action = (run: Run, args: readonly string[]) => Promise<number | undefined>;

export function createProgram(io: Io, outcome: { exitCode: number }): Command {
  const program = new CliCommand(COMMAND).description('Distributed configuration with version tokens that every node honours.');
  program.exitOverride().configureOutput({
    writeOut: (text) => void io.stdout.write(text),
    writeErr: (text) => void io.stderr.write(text),
  });
  addGlobalOptions(program);

  const command = (
    usage: string,
    description: string,
    load: () => Promise<Action>,
    options: readonly (readonly [string, string] | Option)[] = [],
    parent: Command = program,
    settings: CommandOptions = {},
  ): void => {
    const created = parent.command(usage, settings).description(description);
    for (const option of options) {
      if (option instanceof Option) created.addOption(option);
      else created.option(...option);
    }
    created.action(async () => {
      const args = created.args.map(unhideValue);
      if (args.length > created.registeredArguments.length && created.registeredArguments.at(-1)?.variadic !== true)
        throw new UsageError('too many arguments');
      const run = await load();
      outcome.exitCode =
        (await run(
          {
            io,
            flags: flagsOf(program),
            options: shown(created.opts()),
            explicit: (option) => created.getOptionValueSource(option) === 'cli',
          },
          args,
        )) ?? 0;
    });
  };

  addEntryCommands(command);
  addEnvironmentCommands(command, program);
  addRequestCommands(command, program);
  addTreeCommands(command);
  addFollowingCommands(command);
  addWebhookCommands(command, program);
  addOperationCommands(command, program);
  addHelp(program, io, () => flagsOf(program));
  return program;
}

/** Adds a command to the program. */
export type Register = (
  usage: string,
  description: string,
  load: () => Promise<Action>,
  options?: readonly (readonly [string, string] | Option)[],
  parent?: Command,
  settings?: CommandOptions,
) => void;

function addGlobalOptions(program: Command): void {
  // `--version` is handled before the command line is parsed. It is declared here for the help text.
  program.option('--version', 'print the version');
  program.option('--config <file>', 'settings as YAML or JSON; flags and CONFMAN_ variables take precedence');
  for (const [name, setting] of Object.entries(clientTable)) {
    const short = name === 'output' ? '-o, ' : '';
    const option = new Option(`${short}--${name} <${setting.placeholder.toLowerCase()}>`, optionText(setting.doc));
    if (setting.shape === 'list')
      option.argParser((text: string, before: string | undefined) => (before === undefined ? text : `${before},${text}`));
    program.addOption(option);
    if (setting.secret) program.addOption(new Option(`--${name}-file <file>`, `read --${name} from a file`));
  }
}

function shown(options: Run['options']): Run['options'] {
  const unhide = (given: Run['options'][string]): Run['options'][string] =>
    typeof given === 'string' ? unhideValue(given) : typeof given === 'object' ? given.map(unhideValue) : given;
  return Object.fromEntries(Object.entries(options).map(([name, given]) => [name, unhide(given)]));
}

function flagsOf(program: Command): Flags {
  const flags: Record<string, string> = {};
  for (const option of program.options) {
    const given: unknown = program.getOptionValue(option.attributeName());
    if (typeof given === 'string') flags[option.name()] = unhideValue(given);
  }
  return flags;
}

function addEntryCommands(command: Register): void {
  const type = new Option('--type <type>', 'type of the value; without it an entry keeps its type').choices(ENTRY_TYPES);
  const ifMatch = ['--if-match <version>', 'only if the entry is at this version'] as const;
  command('get <namespace> <key>', 'print a value exactly as it is stored', async () => (await import('./commands/entries/get.ts')).get, [
    ['--revision <n>', 'an old revision'],
    new Option('--description', 'print the description instead of the value').conflicts('revision'),
  ]);
  command(
    'put <namespace> <key> [value]',
    'store a value; "-" reads it from standard input; an equal value makes no revision',
    async () => (await import('./commands/entries/put.ts')).put,
    [
      ['--file <file>', 'read the value from a file'],
      type,
      ['--description <text>', 'what the key is for; without a value only this is changed, and no client restarts'],
      messageOption,
      ifMatch,
      ['--create', 'only if there is no such entry'],
      ['--dry-run', 'only validate'],
      ...proposeOptions(),
    ],
  );
  command(
    'rm <namespace> [keys...]',
    'delete entries atomically, or with --recursive a namespace with all of them',
    async () => (await import('./commands/entries/rm.ts')).rm,
    [messageOption, ifMatch, ['--recursive', 'delete the namespace and its entries'], confirmOption(), yesOption, ...proposeOptions()],
  );
  command('ls [namespace]', 'list namespaces, or the entries of one', async () => (await import('./commands/entries/ls.ts')).ls, [
    ['--prefix <text>', 'only names that start with this'],
    ['--values', 'with the values'],
    limitOption,
  ]);
  command(
    'edit <namespace> <key>',
    'change a value in $EDITOR; fails, and keeps your text, if the entry changed meanwhile',
    async () => (await import('./commands/entries/edit.ts')).edit,
    [type, messageOption, ...proposeOptions()],
  );
  command(
    'history <namespace> <key>',
    'list the revisions of an entry, newest first',
    async () => (await import('./commands/entries/history.ts')).history,
    [limitOption, revealOption],
  );
  command(
    'diff <namespace> <key> [from] [to]',
    'compare two revisions of an entry; by default the last two',
    async () => (await import('./commands/entries/diff.ts')).diff,
    [['--file <file>', 'compare with a file instead'], revealOption],
  );
  command(
    'restore <namespace> <key> <revision>',
    'roll back an entry: write an old value as a new revision',
    async () => (await import('./commands/entries/history.ts')).restore,
    [messageOption, ifMatch, ...proposeOptions()],
  );
  command(
    'deleted <namespace>',
    'list deleted keys with the revision that deleted them; restore the one before',
    async () => (await import('./commands/entries/deleted.ts')).deleted,
    [['--prefix <text>', 'only keys that start with this'], limitOption],
  );
  command('watch [namespace]', 'print changes as they happen', async () => (await import('./commands/entries/watch.ts')).watch, [
    ['--subtree', 'the namespaces below it, too'],
    ['--prefix <text>', 'only keys that start with this'],
    ['--since <version>', 'continue after this version'],
    ['--values', 'with the values'],
  ]);
  command('audit [namespace] [key]', 'show the audit log, newest first', async () => (await import('./commands/audit/audit.ts')).audit, [
    ['--subtree', 'the namespaces below it, too'],
    ['--actor <name>', 'only changes by this user or API key'],
    ['--action <action>', 'only this action, such as config.updated'],
    ['--from <time>', 'not before this time (RFC 3339)'],
    ['--to <time>', 'not after this time (RFC 3339)'],
    ['--search <text>', 'only events that mention this in action, actor, namespace, key, message or request id'],
    limitOption,
  ]);
  command('search <text>', 'find entries by key or value', async () => (await import('./commands/entries/search.ts')).search, [
    ['--in <where>', 'key, value, or key,value'],
    ['--prefix <text>', 'only keys that start with this'],
    limitOption,
    revealOption,
  ]);
}

function addOperationCommands(command: Register, program: Command): void {
  command(
    'up',
    'run a cluster on this machine',
    async () => (await import('./commands/cluster/up/up.ts')).up,
    Object.entries(upTable)
      .filter(([, setting]) => !setting.secret)
      .map(settingOption),
  );
  command(
    'node',
    `run one node; see ${COMMAND} node --help for its settings`,
    async () => (await import('./commands/cluster/node.ts')).misplacedFlags,
  );
  command('status', 'show the cluster and its health', async () => (await import('./commands/cluster/status.ts')).status, [
    ['--check', 'exit with 1 if the cluster is degraded, and with 5 if it is unavailable'],
  ]);
  command(
    'transfer-leader <node>',
    'transfer leadership to a node',
    async () => (await import('./commands/cluster/members.ts')).transferLeader,
    [['--group <group>', 'the Raft group, if not "default"']],
  );
  addMemberCommands(command, program);
  addShardCommands(command, program);

  addBackupCommands(command);
  addEncryptionCommands(command, program);
  addLogCommands(command, program);

  const keys = program.command('keys').description('manage API keys');
  command('list', 'list API keys', async () => (await import('./commands/identity/keys.ts')).listKeys, [], keys);
  command(
    'create <name>',
    'create an API key; its secret is shown once',
    async () => (await import('./commands/identity/keys.ts')).createKey,
    [
      new Option('--role <role>', 'role of the key').choices(ROLES),
      new Option('--backup-only', 'allow nothing but downloading backups').conflicts(['role', 'scope']),
      ['--scope <namespaces>', 'only these namespaces and those below them, separated by commas'],
      ['--reveal', 'allow reading restricted values'],
      ['--expires <time>', 'when it expires (RFC 3339)'],
    ],
    keys,
  );
  command(
    'recover <name>',
    'create an admin key when all others are lost; needs the cluster secret',
    async () => (await import('./commands/identity/recover-key.ts')).recoverKey,
    [['--cluster-secret-file <file>', 'file with the cluster secret; by default CONFMAN_CLUSTER_SECRET is used']],
    keys,
  );
  command('revoke <id>', 'revoke an API key', async () => (await import('./commands/identity/keys.ts')).revokeKey, [yesOption], keys);

  const access = program.command('access').description('manage access rules (RBAC) for SSO users and workloads');
  command('list', 'list the access rules', async () => (await import('./commands/identity/access.ts')).listRules, [], access);
  command(
    'rm <name>',
    'remove an access rule',
    async () => (await import('./commands/identity/access.ts')).deleteRule,
    [yesOption],
    access,
  );
  command(
    'people',
    'list the users who have signed in',
    async () => (await import('./commands/identity/access.ts')).listPeople,
    [],
    access,
  );
  command(
    'end-sessions <id>',
    'end all sessions of a user',
    async () => (await import('./commands/identity/access.ts')).endSessions,
    [],
    access,
  );
  addUserCommands(command, program, access);

  const token = program.command('token').description('manage the version token that is saved between commands');
  command(
    'show',
    'print the saved version token, to pass it to another process',
    async () => (await import('./commands/local-tools/token.ts')).showToken,
    [],
    token,
  );
  command(
    'set <version>',
    'make later commands require this version as well',
    async () => (await import('./commands/local-tools/token.ts')).setToken,
    [],
    token,
  );
  command('clear', 'delete the saved version token', async () => (await import('./commands/local-tools/token.ts')).clearToken, [], token);

  const config = program.command('config').description('check settings');
  command(
    'check',
    'print the settings of a node (or, with --client, of commands) and where each comes from',
    async () => (await import('./commands/local-tools/config-check.ts')).misplacedFlags,
    [['--client', 'the settings of commands instead']],
    config,
  );
  command('completion <shell>', 'print a completion script for bash, zsh or fish', async () =>
    (await import('./commands/local-tools/completion.ts')).completion(program),
  );
}
