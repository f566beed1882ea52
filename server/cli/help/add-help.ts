/** Adds the overview, examples and the check of global options to the program. */
import { type Command, Help } from 'commander';
import { COMMAND } from '../../libraries/config/command-name.ts';
import { ROLLOUT_OPTIONS } from '../shared-options.ts';
import { checkGlobalOptions, unusedOptions } from './global-options.ts';
import { overviewText } from './overview.ts';
import type { Flags } from '../connect.ts';
import type { Io } from '../io.ts';
import type { CommandInfo } from './list-commands.ts';

/** Returns the commands below one, by their full names. */
export function commandsByName(parent: Command, prefix = ''): ReadonlyMap<string, Command> {
  return new Map(
    parent.commands.flatMap((command) => [[prefix + command.name(), command], ...commandsByName(command, `${prefix}${command.name()} `)]),
  );
}

/** Returns a test for the rows of a command, or those of its subcommands. */
function isRowOf(name: string): (row: CommandInfo) => boolean {
  const prefix = `${name} `;
  return (row) => row.name === name || row.name.startsWith(prefix);
}

export function examplesText(commands: readonly CommandInfo[], name: string): string {
  return `\nExamples:\n${commands
    .filter(isRowOf(name))
    .flatMap(({ examples }) => examples.map((line) => `  ${COMMAND} ${line}`))
    .join('\n')}`;
}

function globalsText(unused: readonly string[]): string {
  const examples = ['endpoint', 'key', 'output', 'config'].filter((option) => !unused.includes(option)).slice(0, 3);
  return examples.length === 0 ? '' : `\nGlobal options (${examples.map((option) => `--${option}`).join(', ')}, …): see ${COMMAND} --help`;
}

const defaultHelp = new Help();
const listItems: Help['formatItemList'] = (heading, items, help) => defaultHelp.formatItemList(heading, items, help);

const referToRolloutOptions: Help['formatItemList'] = (heading, items, help) =>
  heading === `${ROLLOUT_OPTIONS}:` && items.length > 0
    ? [`${ROLLOUT_OPTIONS} (--stages, --bake, --detach, …): see ${COMMAND} rollout start --help`, '']
    : listItems(heading, items, help);

const ownOptionsFirst: Help['groupItems'] = (all, visible, groupOf) =>
  new Map([['Options:', []], ...defaultHelp.groupItems(all, visible, groupOf)]);

export function addOverview(program: Command, commands: readonly CommandInfo[]): void {
  program.helpCommand('help [command]').configureHelp({ formatHelp: (_, help) => overviewText(program, help, commands) });
}

/** @param top a command of the program, with all its subcommands */
export function addCommandHelp(program: Command, top: Command, commands: readonly CommandInfo[], io: Io, flags: () => Flags): void {
  for (const [name, command] of [[top.name(), top] as const, ...commandsByName(top, `${top.name()} `)]) {
    const row = commands.find(isRowOf(name));
    if (row === undefined) continue;
    command.configureHelp({ formatItemList: name === 'rollout start' ? listItems : referToRolloutOptions, groupItems: ownOptionsFirst });
    if (row.name === name && row.details !== undefined) command.addHelpText('after', `\n${row.details}`);
    command.addHelpText('after', () => `${examplesText(commands, name)}\n${globalsText(row.name === name ? unusedOptions(row.kind) : [])}`);
    if (row.name !== name) continue;
    command.hook('preAction', async () => {
      if (program.getOptionValue('version') === true) await io.stderr.write(`confman: --version has no effect on ${name}\n`);
      await checkGlobalOptions(io, name, row.kind, flags());
    });
  }
}
