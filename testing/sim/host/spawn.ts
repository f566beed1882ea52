/** Starts programs as simulated processes. No real program can be started. */
import childProcess, { type SpawnOptions } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { basename } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { must } from '../../../lib/kernel/assert.ts';
import { TURN_MS, after, currentThread } from './kernel.ts';
import { Process, type Sink, running } from './process.ts';
import { replace } from './replace.ts';

/** Time until a new process runs. */
const START_MS = 100;

/** Runs in a process of its own, which lives until it calls `exit` or gets a signal that it does not handle. */
export type Program = (process: Process) => unknown;

const programs = new Map<string, Program>();

/** Makes a program available under a name, for example to `confman run`. `node dist/NAME.mjs` runs the one with that name. */
export function installProgram(name: string, program: Program): void {
  programs.set(name, program);
}

export function uninstallPrograms(): void {
  programs.clear();
}

class Child extends EventEmitter {
  readonly stdin: Writable;
  readonly stdout = new Readable({ read: () => undefined });
  readonly stderr = new Readable({ read: () => undefined });
  readonly pid: number;
  exitCode: number | null = null;
  signalCode: NodeJS.Signals | null = null;
  readonly #parent = currentThread();

  constructor(program: Program, argv: readonly string[], { env = {} as NodeJS.ProcessEnv, cwd = '/', stdio = 'pipe' }: SpawnOptions) {
    super();
    const [input, output, errors] = typeof stdio === 'string' ? [stdio, stdio, stdio] : stdio;
    const started = new Process({
      argv,
      env,
      cwd: String(cwd),
      stdout: this.#sink('stdout', output),
      stderr: this.#sink('stderr', errors),
      onEnd: (code, signal) => void after(TURN_MS, this.#parent, () => this.#onEnd(code, signal)),
    });
    const send = (bytes: Buffer | null, done?: () => void): void => {
      after(TURN_MS, started.mainThread, () => started.stdin.push(bytes));
      done?.();
    };
    this.stdin = new Writable({ write: (bytes: Buffer, _encoding, done) => send(bytes, done), final: (done) => send(null, done) });
    if (input === 'ignore') send(null);
    this.pid = started.pid;
    after(START_MS, started.mainThread, () => program(started));
  }

  #sink(name: 'stdout' | 'stderr', mode: unknown): Sink {
    if (mode === 'pipe') return (bytes) => void after(TURN_MS, this.#parent, () => this[name].push(bytes));
    return (mode === 'inherit' ? this.#parent.process?.[name].sink : undefined) ?? (() => undefined);
  }

  #onEnd(code: number | null, signal: NodeJS.Signals | null): void {
    [this.exitCode, this.signalCode] = [code, signal];
    for (const stream of [this.stdout, this.stderr]) stream.push(null);
    this.emit('exit', code, signal);
    after(TURN_MS, this.#parent, () => this.emit('close', code, signal));
  }

  kill(signal: NodeJS.Signals = 'SIGTERM'): boolean {
    const target = running.get(this.pid);
    target?.receive(signal);
    return target !== undefined;
  }
}

function spawn(command: string, given: readonly string[], options: SpawnOptions = {}): Child {
  // Flags of Node.js come before the program, and are not in its `argv`.
  const args = command === process.execPath ? given.slice(given.findIndex((word) => !word.startsWith('--'))) : given;
  const name = command === process.execPath ? basename(args[0] ?? '', '.mjs') : command;
  return new Child(must(programs.get(name), `the simulated host has the program ${name}`), [command, ...args], options);
}

function refuse(command: string): never {
  throw new Error(`the simulated host cannot run ${command}`);
}

export function simulateSpawn(): void {
  const missing = { status: null, error: Object.assign(new Error('spawnSync ENOENT'), { code: 'ENOENT' }) };
  replace(childProcess, { spawn, spawnSync: () => missing, exec: refuse, execFile: refuse, execFileSync: refuse, fork: refuse });
}
