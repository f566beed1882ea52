/** Decides which arguments of `run` belong to its program. */
import type { Command, Option } from 'commander';

export interface RunArguments {
  readonly argv: readonly string[];
  /** Says who gets options of Confman that follow the program's name; null if that is not in doubt. */
  readonly notice: string | null;
}

/**
 * Inserts `--` before the program's name. A command line that has a `--` already, or names its first namespace only after the program,
 * stays as it is: there, options of Confman may follow the name.
 */
export function separateProgram(root: Command, argv: readonly string[]): RunArguments {
  const options = [...root.options, ...(root.commands.find((command) => command.name() === 'run')?.options ?? [])];
  const optionOf = (word: string): Option | undefined =>
    options.find(({ long, short }) => word.split('=')[0] === long || word.slice(0, 2) === short);
  let [isRun, hasNamespace] = [false, false];
  for (let at = 0; at < argv.length && argv[at] !== '--'; at++) {
    const word = argv[at] ?? '';
    if (word.startsWith('-')) {
      const option = optionOf(word);
      hasNamespace ||= option?.long === '--namespace';
      if (option?.required === true && (word === option.long || word === option.short)) at++;
    } else if (isRun) {
      const end = argv.indexOf('--', at);
      const confmanFlags = argv.slice(at, end < 0 ? undefined : end).flatMap((later) => optionOf(later)?.long ?? []);
      const isSeparated = hasNamespace && end < 0;
      const ambiguousFlags = [...new Set(confmanFlags)].filter((name) => hasNamespace || name !== '--namespace').join(', ');
      const owner = isSeparated ? 'passed to the program, not read by confman' : 'read by confman, not passed to the program';
      const notice = ambiguousFlags === '' ? null : `${ambiguousFlags}: ${owner}; to be explicit, write: run OPTIONS -- PROGRAM ARGUMENTS`;
      return { argv: isSeparated ? argv.toSpliced(at, 0, '--') : argv, notice };
    } else if (word === 'run') isRun = true;
    else break;
  }
  return { argv, notice: null };
}
