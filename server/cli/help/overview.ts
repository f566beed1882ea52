/** The text of `confman --help`. */
import { COMMAND } from '../../libraries/config/command-name.ts';
import { DAILY_COMMANDS, SECTIONS } from './sections.ts';
import type { Command, Help } from 'commander';
import type { CommandInfo } from './list-commands.ts';

export function overviewText(program: Command, help: Help, commands: readonly CommandInfo[]): string {
  const list = (title: string, rows: readonly (readonly [term: string, text: string])[]): string => {
    const width = Math.max(...rows.map(([term]) => term.length));
    return [`${title}:`, ...rows.map(([term, text]) => help.formatItem(term, width, text, help))].join('\n');
  };
  const sections = SECTIONS.map((section) => {
    const names = commands.filter((command) => command.section === section).map(({ name }) => name.split(' ')[0]);
    return [section, [...new Set(names)].join(', ')] as const;
  });
  const options = help.visibleOptions(program).map((option) => [help.optionTerm(option), help.optionDescription(option)] as const);
  return [
    `Usage: ${help.commandUsage(program)}`,
    program.description(),
    list('Daily commands', DAILY_COMMANDS),
    list('All commands', sections),
    list('Global options', options),
    `${COMMAND} COMMAND --help shows the options and examples of a command.\n`,
  ].join('\n\n');
}
