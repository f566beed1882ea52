/** Launches `confman up --json`, as a user would. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { freeClusterPort } from './ports.ts';

export interface ClusterNode {
  readonly id: string;
  readonly url: string;
  readonly pid: number;
}

interface ReadyLine {
  readonly adminKey: string;
  readonly nodes: readonly ClusterNode[];
}

export interface RunningUp extends ReadyLine {
  readonly child: ChildProcess;
  /** Stops the cluster like Ctrl-C, and returns the exit code. */
  readonly stop: () => Promise<number | null>;
}

interface UpOptions {
  /** Port of the first node. Default: a free one. */
  readonly port?: number;
  /** Time in which the cluster has to become ready. Default: no limit. */
  readonly startMs?: number;
  /** Time after Ctrl-C at which the process is killed. Default: never. */
  readonly stopMs?: number;
}

/**
 * Resolves when the cluster is ready. One that does not become ready is stopped.
 *
 * @param spawnCli starts the caller's build of the CLI with these arguments and any further flags, and with standard output as a pipe
 */
export async function launchUp(
  spawnCli: (args: readonly string[]) => ChildProcess,
  { port, startMs, stopMs }: UpOptions = {},
): Promise<RunningUp> {
  const child = spawnCli(['up', '--json', '--port', String(port ?? (await freeClusterPort()))]);
  const stop = async (): Promise<number | null> => interrupt(child, stopMs);
  try {
    const { adminKey, nodes } = await readyLine(child, startMs);
    return { adminKey, nodes, child, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Output is still read after that line, so that the process never writes to a closed pipe. */
async function readyLine(child: ChildProcess, timeoutMs: number | undefined): Promise<ReadyLine> {
  const { stdout, stderr } = child;
  if (stdout === null) throw new Error('confman up has no standard output');
  let errors = '';
  stderr?.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  let timer: NodeJS.Timeout | undefined;
  const json = await new Promise<string>((resolve, reject) => {
    const fail = (why: string): void => reject(new Error(`confman up ${why}: ${errors}`));
    if (timeoutMs !== undefined) timer = setTimeout(() => fail(`was not ready within ${timeoutMs} ms`), timeoutMs);
    child.once('error', reject);
    child.once('exit', (code, signal) => fail(`ended with ${code ?? signal}`));
    createInterface({ input: stdout }).on('line', (line) => {
      if (line.startsWith('{')) resolve(line);
    });
  }).finally(() => clearTimeout(timer));
  return JSON.parse(json) as ReadyLine;
}

async function interrupt(child: ChildProcess, killAfterMs: number | undefined): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
  const exited = once(child, 'exit');
  child.kill('SIGINT');
  const timer = killAfterMs === undefined ? undefined : setTimeout(() => child.kill('SIGKILL'), killAfterMs);
  await exited;
  clearTimeout(timer);
  return child.exitCode;
}
