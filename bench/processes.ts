/** Starts all processes of a run, and stops them by their ids at the end, even after an error. */
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const STOP_MS_MAX = 15_000;

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd?: string | undefined;
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Whether the standard error of the process is hidden. */
  readonly quiet?: boolean | undefined;
}

export class Processes {
  readonly #children = new Set<ChildProcess>();
  readonly #dirs: string[] = [];
  readonly #cleanups: (() => Promise<void>)[] = [];

  /** Registers what else has to be stopped after the run. */
  atEnd(cleanup: () => Promise<void>): void {
    this.#cleanups.push(cleanup);
  }

  /** Creates a directory that is removed after the run. */
  tempDir(): string {
    const dir = mkdtempSync(join(tmpdir(), 'confman-bench-'));
    this.#dirs.push(dir);
    return dir;
  }

  /**
   * Returns a program that runs this one in its own session, as `confman up` runs its nodes. Linux shares busy cores equally among
   * sessions (autogroups), so servers in the load generator's session would be at a disadvantage.
   */
  inOwnSession(program: string): string {
    if (process.platform !== 'linux') return program;
    const script = join(this.tempDir(), 'launch');
    writeFileSync(script, `#!/bin/sh\nexec setsid "${program}" "$@"\n`, { mode: 0o755 });
    return script;
  }

  /** Starts a program whose standard output the caller reads. Its standard error is shown unless `quiet` is set. */
  start({ program, args, cwd, env, quiet }: Command): ChildProcess {
    return this.keep(spawn(program, args, { cwd, env, stdio: ['ignore', 'pipe', quiet === true ? 'ignore' : 'inherit'] }));
  }

  /** Starts a module of the benchmark in its own process, with a channel for messages. */
  fork(module: URL, args: readonly string[] = [], execPath: string = process.execPath): ChildProcess {
    return this.keep(fork(module, args, { execPath, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }));
  }

  /** Registers a process that has to be stopped after the run. */
  keep(child: ChildProcess): ChildProcess {
    this.#children.add(child);
    child.once('exit', () => this.#children.delete(child));
    child.once('error', () => this.#children.delete(child));
    return child;
  }

  async stop(child: ChildProcess): Promise<void> {
    if (!this.#children.has(child)) return;
    const exited = once(child, 'exit');
    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS_MAX);
    await exited;
    clearTimeout(timer);
  }

  /** Stops all processes that are still running, and removes the directories. */
  async end(): Promise<void> {
    await Promise.all([...this.#children].map(async (child) => this.stop(child)));
    for (const cleanup of this.#cleanups.splice(0)) await cleanup();
    for (const dir of this.#dirs) rmSync(dir, { recursive: true, force: true });
    this.#dirs.length = 0;
  }
}
