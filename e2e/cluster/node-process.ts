/** A node as a real process, with everything that tests can do to it from outside. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FatalError, until } from '../../testing/harness/until.ts';
import { environmentWith } from './environment.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** Path of the build under test. */
export const PROGRAM = join(ROOT, 'dist', 'node.mjs');

/** Running processes. They are killed when the test process ends, even if they are stopped by a signal. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export interface NodeSpec {
  readonly id: string;
  readonly url: string;
  readonly peer: string;
  /** Certificate authority of the public port, if that has TLS. */
  readonly ca?: string | undefined;
  readonly data: string;
  /** Flags as alternating names and values, without the program. */
  readonly flags: readonly string[];
  /** Variables that are added to the environment. The environment contains no other `CONFMAN_` variables. */
  readonly env: Readonly<Record<string, string>>;
  /** File with the output of the node from all of its starts. */
  readonly logFile: string;
  /** Path of the program; that of this checkout by default. */
  readonly program?: string | undefined;
  readonly v8Flags?: readonly string[] | undefined;
  /** A command that replaces itself with the node's, which is appended to it. */
  readonly launcher?: readonly string[] | undefined;
}

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface LogLine {
  readonly msg: string;
  readonly [field: string]: unknown;
}

export class NodeProcess {
  /** Settings for the next start, and the addresses at which tests reach the node. */
  spec: NodeSpec;
  /** Path of the program for the next start. */
  program: string;
  /** Called with each piece of output as it arrives. */
  onOutput: ((text: string) => void) | null = null;
  #child: ChildProcess | null = null;
  #ended: Promise<ExitStatus> | null = null;
  #output = '';
  /** Base URLs through which the node joins; null if it is one of the nodes that form the cluster. */
  #join: string | null = null;

  constructor(spec: NodeSpec) {
    this.spec = spec;
    this.program = spec.program ?? PROGRAM;
  }

  get id(): string {
    return this.spec.id;
  }

  get url(): string {
    return this.spec.url;
  }

  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error(`${this.id} does not run`);
    return pid;
  }

  get isRunning(): boolean {
    return this.#child !== null;
  }

  /** Output of the current process, or of the last one. */
  get output(): string {
    return this.#output;
  }

  /** Returns the log lines with this message from the current process, or from the last one. */
  logged(message: string): readonly LogLine[] {
    // The last line may be incomplete.
    return this.#output
      .split('\n')
      .slice(0, -1)
      .flatMap((line) => {
        if (!line.startsWith('{')) return [];
        const parsed = JSON.parse(line) as LogLine;
        return parsed.msg === message ? [parsed] : [];
      });
  }

  /**
   * Starts the process with its usual flags, except for those in `changed`, such as `{ '--tick': '50ms' }`. Does not wait until it is
   * ready.
   */
  start(changed: Readonly<Record<string, string>> = {}): void {
    if (this.#child !== null) throw new Error(`${this.id} runs already`);
    const [command, ...args] = [...(this.spec.launcher ?? []), process.execPath];
    const child = spawn(command, [...args, ...(this.spec.v8Flags ?? []), this.program, ...this.#flags(changed), '--stop-with-stdin'], {
      cwd: ROOT,
      env: environmentWith(this.spec.env),
      // If the test process dies, the node's standard input is closed, and the node stops.
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    running.add(child);
    this.#child = child;
    this.#output = '';
    const log = createWriteStream(this.spec.logFile, { flags: 'a' });
    const onData = (chunk: Buffer): void => {
      this.#output += chunk.toString();
      log.write(chunk);
      this.onOutput?.(chunk.toString());
    };
    child.stdout.on('data', onData);
    child.stderr.on('data', onData);
    child.stdin.on('error', () => undefined);
    // `close` is emitted after all output has been read.
    this.#ended = once(child, 'close').then(([code, signal]: unknown[]) => {
      running.delete(child);
      this.#child = null;
      log.end();
      return { code: code as number | null, signal: signal as NodeJS.Signals | null };
    });
  }

  /** Resolves when the public port is open. The node need not be ready. */
  async listening(): Promise<void> {
    await until(`${this.id} listens`, () => {
      if (!this.isRunning) throw new FatalError(`${this.id} ended: ${this.#output.slice(-2000)}`);
      return this.logged('listening').length > 0;
    });
  }

  /** Makes all later starts join the cluster instead of forming it. */
  joinBy(urls: readonly string[]): void {
    this.#join = urls.join(',');
  }

  #flags(changed: Readonly<Record<string, string>>): readonly string[] {
    const flags = new Map<string, string>();
    for (let at = 0; at < this.spec.flags.length; at += 2) flags.set(this.spec.flags[at] ?? '', this.spec.flags[at + 1] ?? '');
    if (this.#join !== null) {
      flags.delete('--initial-cluster');
      flags.set('--join', this.#join);
      flags.set('--advertise-peer', this.spec.peer);
    }
    for (const [name, value] of Object.entries(changed)) flags.set(name, value);
    return [...flags].flat();
  }

  /** Resolves when the process has ended, for whatever reason. */
  async ended(): Promise<ExitStatus> {
    if (this.#ended === null) throw new Error(`${this.id} was never started`);
    return this.#ended;
  }

  async #signal(signal: NodeJS.Signals): Promise<ExitStatus> {
    this.#child?.kill(signal);
    return this.ended();
  }

  /** Kills the process with `kill -9`, and waits until it has exited. */
  async kill(): Promise<void> {
    if (this.#child !== null) await this.#signal('SIGKILL');
  }

  /** Stops the process like an operator would. */
  async terminate(): Promise<ExitStatus> {
    return this.#signal('SIGTERM');
  }

  pause(): void {
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Removes all data, as if the node had a new, empty disk. */
  async wipe(): Promise<void> {
    if (this.#child !== null) throw new Error(`${this.id} still runs`);
    await rm(this.spec.data, { recursive: true, force: true });
  }
}
