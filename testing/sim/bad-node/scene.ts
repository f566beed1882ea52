/** What a caller of the table works with, and how it starts the real client and CLI. */
import assert from 'node:assert/strict';
import { type ConfmanClient, createClient } from '../../../lib/client/create-client.ts';
import type { Fetch } from '../../../lib/client/transport/fetch.ts';
import type { ClientOptions } from '../../../lib/client/types.ts';
import { createOutputs, type Sink } from '../../../server/cli/output.ts';
import { runCli } from '../../../server/cli/run-cli.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { Process, kernel } from '../rollouts/system/kernel.ts';
import { type Container, containers } from '../rollouts/system/modules.ts';

/** The namespace, and that with the suffix `-prod`, have `v=old`. After the fault, the first gets `v=new`. */
export interface Scene {
  readonly namespace: string;
  readonly endpoints: readonly string[];
  /** Returns the connections of a new process. Its first one leads to the bad node. */
  readonly connect: () => Fetch;
  readonly isFrozen: () => boolean;
  /** Returns a client of a healthy node, by default with the admin key. */
  readonly operator: (key?: string) => ConfmanClient['config'];
  /** The value in a namespace, by a linearizable read at a healthy node. */
  readonly published: (namespace: string) => Promise<string>;
}

/** Starts before the fault. @returns a check, which is called after the change */
export type Caller = (scene: Scene) => () => Promise<void>;

export const RECOVERY_MS = 30_000;
/** Until a node counts as stale, a read without a token may be outdated, as on any follower. */
export const STALE_MS = 4100;

/** Delay of a request that arrives late. Its call has long ended by then. */
export const LATE_MS = 4000;

export async function sees(current: () => unknown, value = 'new', withinMs = RECOVERY_MS): Promise<void> {
  const endMs = kernel().nowMs + withinMs;
  while ((await current()) !== value && kernel().nowMs < endMs) await kernel().sleep(500);
  assert.equal(await current(), value);
}

interface Host extends Partial<Container> {
  /** Files that outlast a command. Without them it has no saved token or values, as in a pipeline. */
  readonly disk?: Map<string, string>;
}

/** Starts a command in a new process. Its standard input is `v=new`. */
export function cli(
  scene: Scene,
  line: string,
  { disk, ...container }: Host = {},
): { out: string; err: string; readonly exited: Promise<number> } {
  const process = new Process(kernel().world.random.fork(line), disk);
  containers.set(process, { fetch: scene.connect(), ...container } as Container);
  const to = (stream: 'out' | 'err'): Sink => ({
    isTerminal: false,
    columns: 80,
    write: async (text) => {
      command[stream] += String(text);
      kernel().log(scene.namespace, String(text).trim());
    },
  });
  // A default for all reads of a pipeline must not weaken a comparison.
  const defaults = /^(?:promote|plan)/.test(line) ? { CONFMAN_CONSISTENCY: 'read-your-writes' } : {};
  const env = { ...defaults, XDG_STATE_HOME: '/state', CONFMAN_ENDPOINT: scene.endpoints.join(), CONFMAN_KEY: TEST_ADMIN_SECRET };
  const stdin = { isTerminal: false, readAll: async () => Buffer.from('v=new\n'), readLine: async () => null };
  const io = {
    env,
    cwd: '/',
    programs: '/',
    interrupted: new AbortController().signal,
    stdin,
    ...createOutputs({ stdout: to('out'), stderr: to('err') }, env),
  };
  const exited = new Promise<number>((resolve) => void kernel().after(0, process, () => resolve(runCli(line.split(' '), io))));
  const command = { out: '', err: '', exited };
  return command;
}

/** @returns the output of a command that has succeeded without a warning of stale data */
export async function succeeds(scene: Scene, line: string, host?: Host): Promise<string> {
  const command = cli(scene, line, host);
  assert.equal(await command.exited, 0, command.out + command.err);
  assert.doesNotMatch(command.err, /stale|quorum/);
  return command.out;
}

export function clientOf({ endpoints, connect }: Scene, cache?: ClientOptions['cache']): ConfmanClient {
  return createClient({ endpoints, key: TEST_ADMIN_SECRET, fetch: connect(), cache });
}
