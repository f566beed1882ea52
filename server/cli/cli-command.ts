import { Command, type ErrorOptions, type ParseOptions } from 'commander';
import { withoutValues } from './hidden-values.ts';
import { placeNamespace } from './namespace-place.ts';
import { optionHint, pathOf } from './option-hint.ts';
import { separateProgram } from './run-arguments.ts';

/** What other tools call our commands. The parser only suggests names with similar letters. */
const SYNONYMS: ReadonlyMap<string, string> = new Map(Object.entries({ set: 'put', delete: 'rm', del: 'rm', remove: 'rm', list: 'ls' }));

/** Reports the first argument of a group as an unknown command, with the parser's suggestions. Its method for that has no types. */
export function refuseSubcommand(group: Command): never {
  return (group as Command & { unknownCommand(): never }).unknownCommand();
}

/** Returns the lines that follow the message about an invalid command line. */
export function usageText(command: Command): string {
  return `Usage: ${command.createHelp().commandUsage(command)}\nSee ${pathOf(command)} --help`;
}

/** A command whose messages repeat no value, and tell where an option belongs that it does not have. */
export class CliCommand extends Command {
  override createCommand(name?: string): CliCommand {
    return new CliCommand(name);
  }

  override async parseAsync(args: readonly string[], options?: ParseOptions): Promise<this> {
    const { argv, notice } = separateProgram(this, placeNamespace(this, args));
    if (notice !== null) this.configureOutput().writeErr?.(`confman: ${notice}\n`);
    return super.parseAsync(argv, options);
  }

  /** Whether this is the default command of a group, and has got more words than it takes: then the first is a mistyped command. */
  #isMistypedSubcommand(): boolean {
    const groupArgs = this.parent?.args ?? [];
    const firstOptionAt = groupArgs.findIndex((word) => word.startsWith('-'));
    return groupArgs[0] !== this.name() && (firstOptionAt < 0 ? groupArgs.length : firstOptionAt) > this.registeredArguments.length;
  }

  #hint(message: string): string | null {
    const [, option] = /^error: unknown option '--([a-z-]+)/.exec(message) ?? [];
    if (option !== undefined) return optionHint(this, option);
    if (message.startsWith("error: unknown option '-n'")) return optionHint(this, 'namespace');
    const suggestion = this.parent === null ? SYNONYMS.get(/^error: unknown command '(\w+)'/.exec(message)?.[1] ?? '') : undefined;
    return suggestion === undefined ? null : `Did you mean ${suggestion}?`;
  }

  override error(message: string, options?: ErrorOptions): never {
    if (this.parent !== null && this.#isMistypedSubcommand()) refuseSubcommand(this.parent);
    const hint = this.#hint(message);
    const takesValue = this.registeredArguments.some((argument) => argument.name() === 'value');
    const shown = withoutValues(message, takesValue);
    const text = hint === null ? shown : `${shown.split('\n')[0]}\n(${hint})`;
    return super.error(`${text}\n${usageText(this)}`, options);
  }
}
