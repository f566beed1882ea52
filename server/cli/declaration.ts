/** The form in which a feature declares its commands, in `commands/FEATURE/commands.ts`. */
import type { Command, Option } from 'commander';
import type { Connection, Flags } from './connect.ts';
import type { CommandKind } from './help/global-options.ts';
import type { Section } from './help/sections.ts';
import type { Io } from './io.ts';
import type { Publishing } from './publishing.ts';

/** Everything that a command gets besides its arguments. */
export interface Run {
  readonly io: Io;
  /** Global flags by the names of their settings. */
  readonly flags: Flags;
  readonly kind: CommandKind;
  /** The command's own options, in camel case. */
  readonly options: Readonly<Record<string, string | boolean | readonly string[] | undefined>>;
  /** Of a command that has the publishing options. */
  readonly publishing: Publishing;
  /** Whether an option was given explicitly, not by its default. */
  readonly explicit: (option: string) => boolean;
  /** Connects with the fields of this object, which may be a changed copy. The connection is closed when the command ends or fails. */
  connect(this: Run): Promise<Connection>;
}

/** Runs a command. @returns the exit code; undefined means 0 */
type Action = (run: Run, args: readonly string[]) => Promise<number | void>;

export interface DocumentedCommand {
  /** The name, followed by the arguments: `get <namespace> <key>`. */
  readonly usage: string;
  readonly description: string;
  /** Name of the sibling that it follows in the reference and among examples. By default these have the order of the declarations. */
  readonly documentedAfter?: string;
}

export interface CommandDeclaration extends DocumentedCommand {
  /** Another name under which it runs. */
  readonly alias?: string;
  /** Whether it runs when the command line names only its group. */
  readonly isDefault?: boolean;
  /** Decides which global options it obeys. */
  readonly kind: CommandKind;
  readonly options?: readonly (readonly [flags: string, description: string] | Option)[];
  /** Text that the help and the reference show after the options, with its lines as they are. */
  readonly details?: string;
  /** Command lines without the name of the program. Tests run the first one. */
  readonly examples: readonly [string, ...string[]];
  /** Imports the action, so that a command loads only its own code. `program` defines all commands. */
  readonly load: (program: () => Command) => Promise<Action>;
}

export interface GroupDeclaration extends DocumentedCommand {
  /** Whether a first word is meant as a subcommand, although the default command could take it as an argument. */
  readonly isCommandName?: (word: string, next: string) => boolean;
  readonly commands: readonly CommandDeclaration[];
}

/** A command or a group at the top level, with its section of the help. */
export type Declaration = (CommandDeclaration | GroupDeclaration) & { readonly section: Section };
