/** Makes sure that no global option is ignored silently: a command obeys it, warns that it has no effect, or refuses it. */
import { UsageError } from '../exit.ts';
import type { Flags } from '../connect.ts';
import type { Io } from '../io.ts';

interface Usage {
  /** Options without an effect. Ignoring them changes neither what is written nor how fresh a read is. */
  readonly ignores: readonly string[];
  /** Options that ask for a guarantee which the command cannot give. */
  readonly refuses?: readonly string[];
  readonly reason: string;
}

const REQUEST = ['key', 'key-file', 'token-file', 'ca', 'timeout', 'node', 'max-wait', 'on-timeout', 'min-version', 'consistency'];

/** How each kind of command treats the global options. It obeys all that are not listed. */
const USAGES = {
  read: { ignores: [], reason: '' },
  write: { ignores: ['consistency', 'on-timeout'], reason: 'writes always go through the leader' },
  text: { ignores: ['output'], reason: 'it has only one output format' },
  status: {
    ignores: ['max-wait', 'on-timeout'],
    refuses: ['consistency', 'min-version'],
    reason: 'it reports the current view of one node',
  },
  membership: { ignores: ['consistency', 'on-timeout', 'min-version'], reason: 'the leader decides on its latest state' },
  watch: { ignores: ['timeout', 'on-timeout'], refuses: ['node'], reason: 'it streams from --endpoint until it is interrupted' },
  download: { ignores: ['timeout'], refuses: ['node'], reason: 'it streams from --endpoint for as long as that takes' },
  token: { ignores: [...REQUEST, 'output'], reason: 'it only uses the local token file' },
  server: { ignores: [...REQUEST, 'output', 'endpoint'], reason: 'it is not a client of a cluster' },
  file: { ignores: [...REQUEST, 'endpoint'], reason: 'it only reads a file' },
  local: { ignores: [...REQUEST, 'output', 'endpoint', 'config'], reason: 'it is not a client of a cluster' },
  /** Commands with their own parser, which refuses what it does not know. */
  settings: { ignores: [], reason: '' },
} as const satisfies Readonly<Record<string, Usage>>;

export type CommandKind = keyof typeof USAGES;

/** Returns the global options that a kind of command does not obey. */
export function unusedOptions(kind: CommandKind): readonly string[] {
  const { ignores, refuses = [] }: Usage = USAGES[kind];
  return [...refuses, ...ignores];
}

/** Checks flags only: variables and settings files hold defaults for all commands. @throws UsageError */
export async function checkGlobalOptions(io: Io, command: string, kind: CommandKind, flags: Flags): Promise<void> {
  const { refuses = [], reason }: Usage = USAGES[kind];
  for (const name of unusedOptions(kind).filter((each) => flags[each] !== undefined)) {
    const demandsNothing = name === 'consistency' && flags[name] === 'eventual';
    if (refuses.includes(name) && !demandsNothing) throw new UsageError(`--${name} does not work with ${command}: ${reason}`);
    await io.stderr.write(`confman: --${name} has no effect on ${command}: ${reason}\n`);
  }
}
