/** Formats every command that a message suggests, so that it reaches the cluster of the running command as the same user. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type RequestOperand, requestWords } from '../../lib/contract/change-requests.ts';
import { hidePasswords } from '../../lib/kernel/hide-passwords.ts';
import { shellWord } from '../../lib/kernel/shell-word.ts';
import { COMMAND } from '../libraries/config/command-name.ts';
import { type CommandKind, unusedOptions } from './help/global-options.ts';

export interface Invocation {
  readonly commands: readonly { readonly name: string; readonly kind: CommandKind }[];
  /** The global flags, once the parser has read them, and the kind of the command, once that runs. */
  readonly given: () => { readonly flags: Readonly<Record<string, string>>; readonly kind?: CommandKind | undefined };
  /** The running command's own options that the named command has too, as words by their names. */
  readonly options?: (command: string) => ReadonlyMap<string, readonly string[]>;
}

/** The options that choose the cluster and the user. */
const TARGET_OPTIONS = ['context', 'endpoint', 'config', 'ca', 'key', 'key-file', 'token-file'];
const NODE_PROGRAM = 'confman ';

const invocations = new AsyncLocalStorage<Invocation>();

/** Runs a command, whose hints then have its options. */
export function withHints<T>(invocation: Invocation, run: () => T): T {
  return invocations.run(invocation, run);
}

/**
 * Returns a command to paste: `hint('history', 'shop')` is `confman --context prod history shop`. Give it the whole command, with
 * placeholders in capitals: `every-hint.long.test.ts` runs what it returns.
 *
 * @param line the name of a command, and any words that need no quotes or have them
 * @param words further words, which are quoted as needed
 */
export function hint(line: string, ...words: readonly (string | number)[]): string {
  return [COMMAND, ...optionsFor(kindOf(line)), line, ...words.map((word) => quoted(String(word)))].join(' ');
}

/** The same for a command about a change request. */
export function requestHint(line: string, request: RequestOperand, ...words: readonly string[]): string {
  return hint(line, ...requestWords(request), ...words);
}

/**
 * Returns the given options for a hint that corrects the running command, so that a dry run stays one.
 *
 * @param command the name of the suggested command, which may lack some of them
 * @param replaced options that the hint replaces, in camel case
 */
export function givenOptions(command: string, ...replaced: readonly string[]): readonly string[] {
  const invocation = invocations.getStore();
  const own = [...(invocation?.options?.(command) ?? [])].flatMap(([name, words]) => (replaced.includes(name) ? [] : words));
  const flags = Object.entries(invocation?.given().flags ?? {}).filter(([name]) => !TARGET_OPTIONS.includes(name));
  return [...own, ...flags.flatMap(([name, value]) => [`--${name}`, value])];
}

/** Returns the running command with one more flag. */
export function repeatedWith(name: string, operands: readonly string[], flag: string): string {
  const options = [...givenOptions(name), flag];
  const words = name === 'run' ? [...options, '--', ...operands] : keyedWords(operands, options);
  return hint(name, ...words.map((word) => hidePasswords(String(word))));
}

/** Orders the last words of a hint, of which one is a key. Unless it follows "--", a key that begins with "-" is taken for an option. */
export function keyedWords(operands: readonly string[], options: readonly (string | number)[] = []): readonly (string | number)[] {
  return operands.some((word) => word.startsWith('-')) ? [...options, '--', ...operands] : [...operands, ...options];
}

/**
 * Formats the commands that a node has stated beside its text, and nothing else in it. Users' names come before the advice, so the last
 * occurrence of a command is meant.
 */
export function nodeText(text: string, commands: readonly string[] = []): string {
  const stated = commands.filter((command) => command.startsWith(NODE_PROGRAM) && text.includes(command));
  const byStart = new Map(stated.map((command) => [text.lastIndexOf(command), command]));
  let result = text;
  for (const [start, command] of [...byStart].toSorted(([a], [b]) => b - a))
    result = result.slice(0, start) + hint(command.slice(NODE_PROGRAM.length)) + result.slice(start + command.length);
  return result;
}

/** Quotes a word if a shell would change it. */
function quoted(word: string): string {
  return /^[\w./:,@%+-][\w./:=,@%+-]*$/.test(word) ? word : shellWord(word);
}

/** Null for an unknown command, and for `login`, whose hints name their cluster themselves. */
function kindOf(line: string): CommandKind | null {
  const commands = invocations.getStore()?.commands ?? [];
  const [first = ''] = line.split(' ');
  const command =
    commands.find(({ name }) => `${line} `.startsWith(`${name} `)) ?? commands.find(({ name }) => name.startsWith(`${first} `));
  return command === undefined || command.name === 'login' ? null : command.kind;
}

function optionsFor(kind: CommandKind | null): readonly string[] {
  const given = invocations.getStore()?.given();
  if (kind === null || kind === 'settings' || given === undefined) return [];
  const unused = [kind, given.kind ?? kind].flatMap(unusedOptions);
  if (unused.includes('context')) return [];
  return TARGET_OPTIONS.flatMap((name) => {
    const value = given.flags[name];
    if (value === undefined || unused.includes(name)) return [];
    // Without a placeholder, the command would send whatever other credential it finds. A pipe cannot be read again.
    return [`--${name}`, name === 'key' ? 'KEY' : /^\/(?:dev\/(?:fd\/|stdin$)|proc\/)/.test(value) ? 'FILE' : quoted(value)];
  });
}
