/**
 * Some commands take their namespace as the first argument, and others as `-n`. This lets the former accept `-n` too, by rewriting the
 * command line before Commander parses it: `get db/pool -n shop` becomes `get shop db/pool`.
 */
import type { Command, Option } from 'commander';

/** Where the parts of a command line are, as indexes into `argv`. Words after `--` are ignored. */
interface Layout {
  /** The innermost command: `approve` in `requests approve 1`. */
  readonly command: Command;
  /** Index after the command's name. */
  readonly afterCommand: number;
  /** Indexes of the command's positional arguments. */
  readonly operands: readonly number[];
  /** Indexes of `-n` and `--namespace`. */
  readonly namespaceFlags: readonly number[];
}

/** Turns `-n NAMESPACE` into the first argument. A command with a `-n` of its own keeps it: `run -n shop node`. */
export function placeNamespace(root: Command, argv: readonly string[]): readonly string[] {
  const layout = layoutOf(root, argv);
  const hasOwnFlag = layout.command.options.some(({ short }) => short === '-n');
  return hasOwnFlag ? argv : moveToFirstArgument(layout, argv);
}

function layoutOf(root: Command, argv: readonly string[]): Layout {
  let command = root;
  let afterCommand = 0;
  const operands: number[] = [];
  const namespaceFlags: number[] = [];
  for (let at = 0; at < argv.length && argv[at] !== '--'; at++) {
    const word = argv[at] ?? '';
    const subcommand = command.commands.find((known) => known.name() === word || known.aliases().includes(word));
    if (/^(?:-n$|--namespace(?:=|$))/.test(word)) {
      namespaceFlags.push(at);
      if (!word.includes('=')) at++;
    } else if (/^-./.test(word)) {
      // The value of an option is skipped: in `-m -n`, the `-n` is a message.
      if (takesNextWord([...root.options, ...command.options], word)) at++;
    } else if (subcommand !== undefined && operands.length === 0) {
      command = subcommand;
      afterCommand = at + 1;
    } else operands.push(at);
  }
  return { command, afterCommand, operands, namespaceFlags };
}

/**
 * Whether the word after an option is its value. Among short options in one word, the first that takes a value must come last: `-ym why`
 * has the message `why`, but `-ymm` has the message `m`.
 */
function takesNextWord(options: readonly Option[], word: string): boolean {
  const takesValue = (flag: string): boolean => options.some(({ long, short, required }) => required && [long, short].includes(flag));
  return word.startsWith('--') ? takesValue(word) : word.split('').findIndex((letter) => takesValue(`-${letter}`)) === word.length - 1;
}

function moveToFirstArgument({ command, afterCommand, operands, namespaceFlags }: Layout, argv: readonly string[]): readonly string[] {
  // A group of commands stands for its `list`: `requests -n shop` becomes `requests list shop`.
  const impliedList = operands.length === 0 ? command.commands.find((known) => known.name() === 'list') : undefined;
  const firstArgument = (impliedList ?? command).registeredArguments[0]?.name();
  // The path of a policy counts as a namespace: `policy set protected=true -n shop`.
  const takesNamespace = firstArgument === 'namespace' || (firstArgument === 'path' && command.parent?.name() === 'policy');
  const [flagAt] = namespaceFlags;
  if (flagAt === undefined || !takesNamespace) return argv;
  const [, inlineValue] = /=([^]*)/.exec(argv[flagAt] ?? '') ?? [];
  const namespace = inlineValue ?? argv[flagAt + 1];
  // A `-n` without a namespace is left to Commander: `put shop flag -n`.
  if (namespace === undefined || namespace.startsWith('-')) return argv;
  // The namespace is given twice: `rm -n a -n b k`, or `rm shop k -n shop`.
  if (namespaceFlags.length > 1 || argv[operands[0] ?? -1] === namespace)
    command.error('error: give one namespace, as the first argument or with -n');
  const flagWords = inlineValue === undefined ? 2 : 1;
  // Removing a flag before the command, as in `-n shop ls`, shifts the command to the left.
  const insertAt = flagAt < afterCommand ? afterCommand - flagWords : afterCommand;
  const inserted = impliedList === undefined ? [namespace] : ['list', namespace];
  return argv.toSpliced(flagAt, flagWords).toSpliced(insertAt, 0, ...inserted);
}
