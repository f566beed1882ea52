import { Command } from 'commander';
import type { ErrorOptions, ParseOptions } from 'commander';
import { withoutValues } from './hidden-values.ts';
import { optionHint } from './option-hint.ts';
import { separateProgram } from './run-arguments.ts';

/** Reports the first argument of a group as an unknown command, with the parser's suggestions. Its method for that has no types. */
export function refuseSubcommand(group: Command): never {
  return (group as Command & { unknownCommand(): never }).unknownCommand();
}

/** A command whose messages repeat no value, and tell where an option belongs that it does not have. */
export class CliCommand extends Command {
  override createCommand(name?: string): CliCommand {
    return new CliCommand(name);
  }

  override async parseAsync(given: readonly string[], options?: ParseOptions): Promise<this> {
    const { argv, notice } = separateProgram(this, given);
    if (notice !== null) this.configureOutput().writeErr?.(`confman: ${notice}\n`);
    return super.parseAsync(argv, options);
  }

  /** Whether this is the default command of a group, and has got more words than it takes: then the first is a mistyped command. */
  #standsInForUnknown(): boolean {
    const group = this.parent?.args ?? [];
    const words = group.findIndex((word) => word.startsWith('-'));
    return group[0] !== this.name() && (words < 0 ? group.length : words) > this.registeredArguments.length;
  }

  override error(message: string, options?: ErrorOptions): never {
    if (this.parent !== null && this.#standsInForUnknown()) refuseSubcommand(this.parent);
    const [, option] = /^error: unknown option '--([a-z-]+)/.exec(message) ?? [];
    const hint = option === undefined ? null : optionHint(this, option);
    const takesValue = this.registeredArguments.some((argument) => argument.name() === 'value');
    const shown = withoutValues(message, takesValue);
    return super.error(hint === null ? shown : `${shown.split('\n')[0]}\n(${hint})`, options);
  }
}
