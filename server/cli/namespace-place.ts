/** Some commands take their namespace as the first argument, and others as `-n`. This deals with a namespace in the other place. */
import { namespaceError } from '../../lib/contract/names.ts';
import { shellWord } from '../../lib/kernel/shell-word.ts';
import { COMMAND } from '../libraries/config/command-name.ts';
import { unescapeValue } from './hidden-values.ts';
import type { Command, Option } from 'commander';

/** The positions of the words of a command line, up to `--`. */
interface Line {
  readonly command: Command;
  /** Position after the name of the command. */
  readonly start: number;
  readonly end: number;
  readonly operands: readonly number[];
  /** Where `-n` or `--namespace` stands. */
  readonly flags: readonly number[];
  /** Whether all options are declared ones, each in a word of its own. Otherwise an operand may be the value of an option. */
  readonly isPlain: boolean;
}

/**
 * Turns `-n NAMESPACE` into the first argument of a command that expects it there. The reverse would be a guess, so a namespace that lacks
 * its `-n` ends the command with the right command line.
 */
export function placeNamespace(root: Command, argv: readonly string[]): readonly string[] {
  const line = scan(root, argv);
  if (!line.command.options.some(({ short, hidden }) => short === '-n' && !hidden)) return asArgument(line, argv);
  const at = line.isPlain && line.flags.length === 0 ? strayNamespace(line, argv) : undefined;
  if (at !== undefined) line.command.error(`error: the namespace needs -n: ${lineText(argv.toSpliced(at, 0, '-n'))}`);
  return argv;
}

function scan(root: Command, argv: readonly string[]): Line {
  let [command, start, at, isPlain] = [root, 0, 0, true];
  const [operands, flags]: [number[], number[]] = [[], []];
  for (; at < argv.length && argv[at] !== '--'; at++) {
    const word = argv[at] ?? '';
    const subcommand = command.commands.find((known) => known.name() === word || known.aliases().includes(word));
    if (/^(?:-n$|--namespace(?:=|$))/.test(word)) flags.push(word.includes('=') ? at : at++);
    else if (/^-./.test(word)) {
      const options = [...root.options, ...command.options];
      isPlain &&= options.some(({ long, short }) => long === word.split('=')[0] || short === word);
      if (takesNextWord(options, word)) at++;
    } else if (subcommand !== undefined && operands.length === 0) [command, start] = [subcommand, at + 1];
    else operands.push(at);
  }
  return { command, start, end: at, operands, flags, isPlain };
}

/** In short options that share a word, such as `-ym`, the first that takes a value gets the rest of the word, or else the next one. */
function takesNextWord(options: readonly Option[], word: string): boolean {
  const takesValue = (flag: string): boolean => options.some(({ long, short, required }) => required && [long, short].includes(flag));
  return word.startsWith('--') ? takesValue(word) : word.split('').findIndex((letter) => takesValue(`-${letter}`)) === word.length - 1;
}

function asArgument({ command, start, operands, flags }: Line, argv: readonly string[]): readonly string[] {
  const list = operands.length === 0 ? command.commands.find((known) => known.name() === 'list') : undefined;
  const name = (list ?? command).registeredArguments[0]?.name();
  const [at] = flags;
  if (at === undefined || !(name === 'namespace' || (name === 'path' && command.parent?.name() === 'policy'))) return argv;
  const [, attached] = /=([^]*)/.exec(argv[at] ?? '') ?? [];
  const namespace = attached ?? argv[at + 1];
  if (namespace === undefined || namespace.startsWith('-')) return argv;
  if (flags.length > 1 || argv[operands[0] ?? -1] === namespace)
    command.error('error: give one namespace, as the first argument or with -n');
  const length = attached === undefined ? 2 : 1;
  return argv.toSpliced(at, length).toSpliced(at < start ? start - length : start, 0, ...(list === undefined ? [] : ['list']), namespace);
}

/** Returns the position of an argument that the command cannot take, and that looks like a namespace. */
function strayNamespace({ command, end, operands }: Line, argv: readonly string[]): number | undefined {
  const names = operands.filter((at) => namespaceError(argv[at] ?? '') === null);
  const nested = names.filter((at) => /^[^.]+\/[^.]+$/.test(argv[at] ?? ''));
  const argument = command.registeredArguments[0]?.name() ?? '';
  if (argument === 'program') return operands.length === 1 && end < argv.length - 1 ? nested[0] : undefined;
  if (argument.startsWith('template')) return names.length === 1 && !/\.\w+$/.test(argv[names[0] ?? -1] ?? '') ? names[0] : undefined;
  return operands.length === 2 && nested.length === 1 ? nested[0] : undefined;
}

/** Formats a command line without its API key, and without the arguments of a program, which may be secret too. */
function lineText(argv: readonly string[]): string {
  const quoted = (word: string): string => (/^[\w./:=,@%+-]+$/.test(word) ? word : shellWord(word));
  const end = argv.includes('--') ? argv.indexOf('--') + 2 : argv.length;
  const words = argv
    .slice(0, end)
    .map((word, at) => (argv[at - 1] === '--key' ? 'KEY' : word.startsWith('--key=') ? '--key=KEY' : quoted(unescapeValue(word))));
  return [COMMAND, ...words, ...(end < argv.length ? ['…'] : [])].join(' ');
}
