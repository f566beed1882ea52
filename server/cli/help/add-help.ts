/** Adds grouped help, examples and the check of global options to the program. */
import { COMMAND } from '../../libraries/config/command-name.ts';
import { checkGlobalOptions, unusedOptions } from './global-options.ts';
import { SECTIONS } from './sections.ts';
import type { Command } from 'commander';
import type { Flags } from '../connect.ts';
import type { Io } from '../io.ts';
import type { CommandInfo } from './list-commands.ts';

/** Returns the commands below one, by their full names. */
export function commandsByName(parent: Command, prefix = ''): ReadonlyMap<string, Command> {
  return new Map(
    parent.commands.flatMap((command) => [[prefix + command.name(), command], ...commandsByName(command, `${prefix}${command.name()} `)]),
  );
}

/** Returns the rows of a command, or those of its subcommands. */
function rowsOf(commands: readonly CommandInfo[], name: string): readonly CommandInfo[] {
  return commands.filter((row) => row.name === name || row.name.startsWith(`${name} `));
}

export function examplesText(commands: readonly CommandInfo[], name: string): string {
  return `\nExamples:\n${rowsOf(commands, name)
    .flatMap(({ examples }) => examples.map((line) => `  ${COMMAND} ${line}`))
    .join('\n')}`;
}

function globalsText(unused: readonly string[]): string {
  const examples = ['endpoint', 'key', 'output', 'config'].filter((option) => !unused.includes(option)).slice(0, 3);
  return examples.length === 0 ? '' : `\nGlobal options (${examples.map((option) => `--${option}`).join(', ')}, …): see ${COMMAND} --help`;
}

export function addHelp(program: Command, commands: readonly CommandInfo[], io: Io, flags: () => Flags): void {
  const sections = SECTIONS.map((section) => `${section}:`);
  program.commandsGroup(sections.at(-1) ?? '').helpCommand('help [command]', 'show the options and examples of a command');
  program.configureHelp({
    subcommandTerm: (command) => command.name(),
    // Commander would order the sections as the commands were registered.
    groupItems: (_, visible, groupOf) =>
      new Map(
        [...new Set([...sections, ...visible.map(groupOf)])].map((group) => [group, visible.filter((item) => groupOf(item) === group)]),
      ),
  });
  for (const [name, command] of commandsByName(program)) {
    const [row] = rowsOf(commands, name);
    if (row === undefined) continue;
    if (command.parent === program) command.helpGroup(`${row.section}:`);
    command.addHelpText('after', () => `${examplesText(commands, name)}\n${globalsText(row.name === name ? unusedOptions(row.kind) : [])}`);
    if (row.name !== name) continue;
    command.hook('preAction', async () => {
      if (program.getOptionValue('version') === true) await io.stderr.write(`confman: --version has no effect on ${name}\n`);
      await checkGlobalOptions(io, name, row.kind, flags());
    });
  }
}
