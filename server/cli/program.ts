/** Composes the program from the declarations of all features. */
import { type Command, Option } from 'commander';
import { clientTable } from '../libraries/config/client-table.ts';
import { COMMAND } from '../libraries/config/command-name.ts';
import { CliCommand, refuseSubcommand } from './cli-command.ts';
import { applicationCommands } from './commands/applications/commands.ts';
import { auditCommands } from './commands/audit/commands.ts';
import { changeRequestCommands } from './commands/change-requests/commands.ts';
import { backupCommands, clusterCommands, externalLogCommands } from './commands/cluster/commands.ts';
import { encryptionCommands } from './commands/encryption/commands.ts';
import { entryCommands, environmentCommands, searchCommands } from './commands/entries/commands.ts';
import { identityCommands } from './commands/identity/commands.ts';
import { importExportCommands } from './commands/import-export/commands.ts';
import { localToolCommands } from './commands/local-tools/commands.ts';
import { policyCommands } from './commands/policies/commands.ts';
import { rolloutCommands } from './commands/rollouts/commands.ts';
import { shardCommands } from './commands/shards/commands.ts';
import { webhookCommands } from './commands/webhooks/commands.ts';
import { type Connection, type Flags, connect } from './connect.ts';
import { UsageError } from './exit.ts';
import { addCommandHelp, addOverview } from './help/add-help.ts';
import { type CommandInfo, listCommands } from './help/list-commands.ts';
import { unescapeValue } from './hidden-values.ts';
import { commaSeparated, optionText } from './shared-options.ts';
import type { CommandDeclaration, Declaration, GroupDeclaration, Run } from './declaration.ts';
import type { CommandKind } from './help/global-options.ts';
import type { Io } from './io.ts';
import { parsePublishing } from './publishing.ts';

/** In the order of the completion scripts, and of each section of the help. */
const DECLARATIONS: readonly Declaration[] = [
  ...entryCommands,
  ...auditCommands,
  ...searchCommands,
  ...environmentCommands,
  ...policyCommands,
  ...changeRequestCommands,
  ...rolloutCommands,
  ...importExportCommands,
  ...applicationCommands,
  ...webhookCommands,
  ...clusterCommands,
  ...shardCommands,
  ...backupCommands,
  ...encryptionCommands,
  ...externalLogCommands,
  ...identityCommands,
  ...localToolCommands,
];

export const COMMANDS: readonly CommandInfo[] = listCommands(DECLARATIONS);

export interface Outcome {
  exitCode: number;
  /** The command whose action has started. */
  command?: Command;
  kind?: CommandKind;
}

/** @param words of the command line. Commands that they do not name get their options and subcommands only on demand */
export function createProgram(io: Io, outcome: Outcome, words?: readonly string[]): CliCommand {
  const program = new CliCommand(COMMAND).description('Distributed configuration with version tokens that every node honours.');
  program.exitOverride().configureOutput({
    writeOut: (text) => void io.stdout.write(text),
    writeErr: (text) => void io.stderr.write(text),
  });
  addGlobalOptions(program);

  const defineCommand = (subcommand: Command, { kind, options = [], load }: CommandDeclaration): void => {
    for (const option of options) {
      if (option instanceof Option) subcommand.addOption(option);
      else subcommand.option(...option);
    }
    subcommand.action(async () => {
      outcome.command = subcommand;
      outcome.kind = kind;
      const args = subcommand.args.map(unescapeValue);
      if (args.length > subcommand.registeredArguments.length && subcommand.registeredArguments.at(-1)?.variadic !== true)
        throw new UsageError('too many arguments');
      const action = await load(() => program.complete());
      const connections: Connection[] = [];
      const given = unhideOptions(subcommand.opts());
      const run: Run = {
        io,
        flags: flagsOf(program),
        kind,
        options: given,
        publishing: parsePublishing(given),
        explicit: (option) => subcommand.getOptionValueSource(option) === 'cli',
        async connect() {
          const connection = await connect(this);
          connections.push(connection);
          return connection;
        },
      };
      try {
        outcome.exitCode = (await action(run, args)) ?? 0;
      } finally {
        for (const connection of connections) await connection.close();
      }
    });
  };

  for (const declaration of DECLARATIONS) {
    const command = addName(program, declaration);
    const define = (): void => {
      if ('commands' in declaration) {
        checkSubcommand(command, declaration);
        for (const member of declaration.commands) defineCommand(addName(command, member), member);
      } else defineCommand(command, declaration);
      addCommandHelp(program, command, COMMANDS, io, () => flagsOf(program));
    };
    if (words?.some((word) => word === command.name() || command.aliases().includes(word)) === false) program.defer(define);
    else define();
  }
  addOverview(program, COMMANDS);
  return program;
}

function addName(parent: Command, declaration: CommandDeclaration | GroupDeclaration): Command {
  const { alias, isDefault = false } = 'commands' in declaration ? {} : declaration;
  const command = parent.command(declaration.usage, { isDefault }).description(declaration.description);
  return alias === undefined ? command : command.alias(alias);
}

function checkSubcommand(group: Command, { isCommandName }: GroupDeclaration): void {
  group.hook('preSubcommand', (_, chosen) => {
    const [word = '', next = ''] = group.args;
    if (word !== chosen.name() && isCommandName?.(word, next) === true) refuseSubcommand(group);
  });
}

function addGlobalOptions(program: Command): void {
  // `--version` is handled before the command line is parsed. It is declared here for the help text.
  program.option('--version', 'print the version');
  program.option('--config <file>', 'settings as YAML or JSON; flags and CONFMAN_ variables take precedence');
  for (const [name, setting] of Object.entries(clientTable)) {
    const short = name === 'output' ? '-o, ' : '';
    const [flags, text] = [`${short}--${name} <${setting.placeholder.toLowerCase()}>`, optionText(setting.doc)];
    program.addOption(setting.shape === 'list' ? commaSeparated(flags, text) : new Option(flags, text));
    if (setting.secret) program.addOption(new Option(`--${name}-file <file>`, `read --${name} from a file`));
  }
}

function unhideOptions(options: Run['options']): Run['options'] {
  const unhide = (value: Run['options'][string]): Run['options'][string] =>
    typeof value === 'string' ? unescapeValue(value) : typeof value === 'object' ? value.map(unescapeValue) : value;
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [name, unhide(value)]));
}

export function flagsOf(program: Command): Flags {
  const flags: Record<string, string> = {};
  for (const option of program.options) {
    const value: unknown = program.getOptionValue(option.attributeName());
    if (typeof value === 'string') flags[option.name()] = unescapeValue(value);
  }
  return flags;
}
