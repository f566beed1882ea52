import { Command, type ErrorOptions, type ParseOptions } from 'commander';
import { guessHint, removedOptionHint, secretOptionHint } from './guesses.ts';
import { withoutValues } from './hidden-values.ts';
import { placeNamespace } from './namespace-place.ts';
import { optionHint, pathOf } from './option-hint.ts';
import { separateProgram } from './run-arguments.ts';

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
  readonly #deferred: (() => void)[] = [];

  /** Leaves the definition of a subcommand to `complete`. Defining all takes longer than a request. */
  defer(define: () => void): void {
    this.#deferred.push(define);
  }

  /** Defines the whole program, for code that looks at other commands than the running one. */
  complete(): this {
    if (this.parent instanceof CliCommand) this.parent.complete();
    for (const define of this.#deferred.splice(0)) define();
    return this;
  }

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
    if (message.startsWith("error: unknown option '-n'")) return optionHint(this, 'namespace');
    if (option === undefined) return null;
    return (this.#takesValue() ? secretOptionHint(option) : null) ?? optionHint(this, option);
  }

  #takesValue(): boolean {
    return this.registeredArguments.some((argument) => ['value', 'key=value'].includes(argument.name()));
  }

  #path(): readonly string[] {
    return pathOf(this).split(' ').slice(1);
  }

  /** Looks up an unknown command, or a known one with the wrong number of arguments. */
  #guess(message: string): string | null {
    const path = this.#path();
    // The name of a group may mean something else in another tool, unless the next word resembles one of its commands.
    const wordsMin = path.length === 0 || message.includes('Did you mean') ? path.length + 1 : path.length;
    if (message.startsWith('error: unknown command')) return guessHint([...path, ...this.args], wordsMin);
    return /^error: (?:missing required argument|too many arguments)/.test(message) ? guessHint(path, path.length) : null;
  }

  override error(message: string, options?: ErrorOptions): never {
    this.complete();
    if (this.parent !== null && this.#isMistypedSubcommand()) refuseSubcommand(this.parent);
    const removed = message.startsWith('error: unknown option') ? removedOptionHint(this.#path(), this.args) : null;
    const hint = this.#hint(message);
    const advice = removed ?? (hint === null ? this.#guess(message) : `(${hint})`);
    const shown = withoutValues(message, this.#takesValue());
    const text = advice === null ? shown : `${shown.split('\n')[0]}\n${advice}`;
    return super.error(`${text}\n${usageText(this)}`, options);
  }
}
