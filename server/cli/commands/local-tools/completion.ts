import { UsageError } from '../../exit.ts';
import type { Command } from 'commander';
import type { Run } from '../../declaration.ts';

interface CompletionSet {
  /** Words of the command line after which these completions are offered, such as `confman` or `confman keys`. */
  readonly after: readonly string[];
  readonly words: readonly { readonly word: string; readonly doc: string }[];
}

/** Prints a completion script for the commands of this build. */
export function completion(program: Command): (run: Run, args: readonly string[]) => Promise<undefined> {
  return async ({ io }, [shell]) => {
    if (shell !== 'bash' && shell !== 'zsh' && shell !== 'fish') throw new UsageError('the shell is bash, zsh or fish');
    const scriptOf = { bash: bashScript, zsh: zshScript, fish: fishScript }[shell];
    await io.stdout.write(scriptOf(completionSetsOf(program, [])));
  };
}

function completionSetsOf(command: Command, path: readonly string[]): readonly CompletionSet[] {
  const global = path.length === 0 ? [] : rootOf(command).options;
  const flags = [...command.options, ...global].flatMap(({ long, description }) =>
    long === undefined || long === null ? [] : [{ word: long, doc: description }],
  );
  const commands = command.commands.map((child) => ({ word: child.name(), doc: child.description() }));
  return [
    { after: path, words: [...commands, ...flags] },
    ...command.commands.flatMap((child) => completionSetsOf(child, [...path, child.name()])),
  ];
}

function rootOf(command: Command): Command {
  return command.parent === null ? command : rootOf(command.parent);
}

/** Returns a text on one line, without characters that are special in shells. */
function shellSafeText(text: string): string {
  return text.replaceAll(/["'`$\\\n[\]:]/g, ' ');
}

function caseLines(sets: readonly CompletionSet[], line: (set: CompletionSet) => string): string {
  // The longest path comes first, because the first matching case is used.
  return sets
    .toSorted((a, b) => b.after.length - a.after.length)
    .map(line)
    .join('\n');
}

function bashScript(sets: readonly CompletionSet[]): string {
  const lines = caseLines(
    sets,
    ({ after, words }) => `    "${after.map((word) => `${word} `).join('')}"*) words="${words.map(({ word }) => word).join(' ')}" ;;`,
  );
  return `# confman completion for bash: source <(confman completion bash)
_confman() {
  local words="" typed="\${COMP_WORDS[*]:1:COMP_CWORD-1} "
  case "\${typed# }" in
${lines}
  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}")
  if [ "\${#COMPREPLY[@]}" -eq 0 ]; then compopt -o default; fi
}
complete -F _confman confman ./confman
`;
}

function zshScript(sets: readonly CompletionSet[]): string {
  const lines = caseLines(
    sets,
    ({ after, words }) =>
      `    "${after.map((word) => `${word} `).join('')}"*) offered=(${words.map(({ word, doc }) => `"${word}:${shellSafeText(doc)}"`).join(' ')}) ;;`,
  );
  return `#compdef confman
# confman completion for zsh: confman completion zsh > "\${fpath[1]}/_confman"
_confman() {
  local -a offered
  local typed="\${(j: :)words[2,CURRENT-1]} "
  case "\${typed# }" in
${lines}
  esac
  _describe 'confman' offered || _files
}
if [ "$funcstack[1]" = "_confman" ]; then _confman "$@"; else compdef _confman confman; fi
`;
}

function fishScript(sets: readonly CompletionSet[]): string {
  const lines = sets.flatMap(({ after, words }) => {
    const condition =
      after.length === 0 ? '__fish_use_subcommand' : after.map((word) => `__fish_seen_subcommand_from ${word}`).join('; and ');
    return words.map(({ word, doc }) => {
      const isFlag = word.startsWith('--');
      return `complete -c confman -n '${condition}' ${isFlag ? `-l ${word.slice(2)}` : `-f -a ${word}`} -d '${shellSafeText(doc)}'`;
    });
  });
  return `# confman completion for fish: confman completion fish | source\n${lines.join('\n')}\n`;
}
