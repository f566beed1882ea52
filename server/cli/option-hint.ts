/** Says what to type in place of an option that a command does not have, but other commands do. */
import { COMMAND } from '../libraries/config/command-name.ts';
import { nodeTable } from '../libraries/config/node-table.ts';
import type { Command } from 'commander';

/** What options are called in other commands. */
const synonyms: Readonly<Record<string, string>> = {
  namespace: 'scope',
  namespaces: 'scope',
  scope: 'namespace',
  recursive: 'subtree',
  delete: 'prune',
  since: 'from',
  from: 'since',
  force: 'yes',
  yes: 'force',
  json: 'output json',
  yaml: 'output yaml',
};

const NAMES_SHOWN_MAX = 3;

/**
 * @param command the command to which the option was given
 * @param option its name without the dashes
 * @returns null if no command has such an option: it is misspelt
 */
export function optionHint(command: Command, option: string): string | null {
  const synonym = synonyms[option];
  const argument = command.registeredArguments.find((known) => [option, synonym].includes(known.name()));
  if (argument !== undefined) return `The ${argument.name()} is an argument: ${command.createHelp().commandUsage(command)}`;
  if (synonym !== undefined && withParents(command).some((owner) => hasOption(owner, synonym.split(' ')[0])))
    return `Did you mean --${synonym}?`;
  const owners = commandsBelow(withParents(command).at(-1) ?? command).filter((owner) => hasOption(owner, option));
  const names = [...owners.map(pathOf), ...(option in nodeTable ? [`${COMMAND} node`] : [])];
  if (names.length === 0) return null;
  return `--${option} belongs to ${names.length > NAMES_SHOWN_MAX ? 'other commands, such as ' : ''}${names.slice(0, NAMES_SHOWN_MAX).join(', ')}`;
}

function hasOption(command: Command, name: string | undefined): boolean {
  return command.options.some((option) => option.long === `--${name}`);
}

/** Returns the command, the one that it belongs to, and so on up to the program. */
function withParents(command: Command): readonly Command[] {
  return command.parent === null ? [command] : [command, ...withParents(command.parent)];
}

function commandsBelow(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => [child, ...commandsBelow(child)]);
}

/** Returns the name of a command as it is typed, beginning with the program. */
export function pathOf(command: Command): string {
  return withParents(command)
    .map((part) => part.name())
    .toReversed()
    .join(' ');
}
