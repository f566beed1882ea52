/** Makes sure that no global option is ignored silently: a command obeys it, or warns that it has no effect. */
import type { Flags } from '../connect.ts';
import type { Io } from '../io.ts';

interface Usage {
  /** Options without an effect. Ignoring them changes neither what is written nor how fresh a read is. */
  readonly ignores: readonly string[];
  readonly reason: string;
}

const CONNECTION_OPTIONS = ['endpoint-order', 'key', 'key-file', 'token-file', 'ca'];
const REQUEST_OPTIONS = [...CONNECTION_OPTIONS, 'timeout', 'node', 'max-wait', 'on-timeout', 'min-version', 'consistency'];
const CLUSTER_OPTIONS = [...REQUEST_OPTIONS, 'endpoint', 'context'];

/** How each kind of command treats the global options. It obeys all that are not listed. */
const USAGES = {
  read: { ignores: [], reason: '' },
  write: { ignores: ['consistency', 'on-timeout'], reason: 'writes always go through the leader' },
  /** Commands that compare with what is stored, and then write. */
  update: { ignores: [], reason: '' },
  text: { ignores: ['output'], reason: 'it has only one output format' },
  membership: { ignores: ['consistency', 'on-timeout', 'min-version'], reason: 'the leader decides on its latest state' },
  watch: { ignores: ['timeout', 'on-timeout'], reason: 'it streams until it is interrupted' },
  download: { ignores: ['timeout'], reason: 'it streams for as long as that takes' },
  token: { ignores: [...REQUEST_OPTIONS, 'output'], reason: 'it only uses the local token file' },
  server: { ignores: [...CLUSTER_OPTIONS, 'output'], reason: 'it is not a client of a cluster' },
  file: { ignores: CLUSTER_OPTIONS, reason: 'it only reads a file' },
  contexts: { ignores: CLUSTER_OPTIONS, reason: 'it only uses the saved contexts' },
  local: { ignores: [...CLUSTER_OPTIONS, 'output', 'config'], reason: 'it is not a client of a cluster' },
  /** Commands with their own parser, which refuses what it does not know. */
  settings: { ignores: [], reason: '' },
} as const satisfies Readonly<Record<string, Usage>>;

export type CommandKind = keyof typeof USAGES;

/** Returns the global options that a kind of command does not obey. */
export function unusedOptions(kind: CommandKind): readonly string[] {
  return USAGES[kind].ignores;
}

/** Checks flags only: variables and settings files hold defaults for all commands. */
export async function checkGlobalOptions(io: Io, command: string, kind: CommandKind, flags: Flags): Promise<void> {
  const { ignores, reason }: Usage = USAGES[kind];
  for (const name of ignores.filter((each) => flags[each] !== undefined))
    await io.stderr.write(`confman: --${name} has no effect on ${command}: ${reason}\n`);
}
