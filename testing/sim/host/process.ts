/** A simulated process. It is an emitter of signals, and its public fields take the place of those of Node's `process`. */
import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { inspect } from 'node:util';
import { ProcessExit } from '../scheduler.ts';
import { TURN_MS, Thread, after, currentThread, scheduler } from './kernel.ts';

/** Above the highest id that a system gives out, so that no real process can be mistaken for a simulated one. */
const PIDS_FROM = 2 ** 23;
let lastPid = PIDS_FROM;

export const running = new Map<number, Process>();

/** Kills all processes, and gives out their ids anew. */
export function resetProcesses(): void {
  for (const left of running.values()) left.receive('SIGKILL');
  lastPid = PIDS_FROM;
}

export type Sink = (bytes: Buffer) => void;

export interface ProcessOptions {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly stdout: Sink;
  readonly stderr: Sink;
  readonly onEnd: (code: number | null, signal: NodeJS.Signals | null) => void;
}

class Output extends EventEmitter {
  readonly sink: Sink;

  constructor(sink: Sink) {
    super();
    this.sink = sink;
  }

  write(data: string | Uint8Array, done?: () => void): boolean {
    if (currentThread().alive) this.sink(Buffer.from(data));
    if (done !== undefined) after(TURN_MS, currentThread(), done);
    return true;
  }
}

export class Process extends EventEmitter {
  readonly pid = ++lastPid;
  readonly argv: readonly string[];
  readonly env: ProcessOptions['env'];
  readonly stdin = new Readable({ read: () => undefined });
  readonly stdout: Output;
  readonly stderr: Output;
  exitCode: number | undefined = undefined;
  isPaused = false;
  readonly threads = new Set<Thread>();
  readonly mainThread = new Thread(this, (error) => {
    this.stderr.write(`${inspect(error)}\n`);
    this.#end(1, null);
  });
  readonly #options: ProcessOptions;

  constructor(options: ProcessOptions) {
    super();
    this.#options = options;
    this.argv = options.argv;
    this.env = { ...options.env };
    this.stdout = new Output(options.stdout);
    this.stderr = new Output(options.stderr);
    running.set(this.pid, this);
  }

  cwd(): string {
    return this.#options.cwd;
  }

  /** As in Node.js, it ends only the calling thread if that is a worker. */
  exit(code = this.exitCode ?? 0): never {
    if (currentThread() === this.mainThread) this.#end(code, null);
    else currentThread().end();
    throw new ProcessExit();
  }

  /** Signals another process. Each is the only member of its group. */
  kill(pid: number, signal: NodeJS.Signals | 0 = 'SIGTERM'): true {
    const target = running.get(Math.abs(pid));
    if (target === undefined) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' });
    if (signal !== 0) target.receive(signal);
    return true;
  }

  receive(signal: NodeJS.Signals): void {
    if (signal === 'SIGKILL') this.#end(null, signal);
    else if (signal === 'SIGSTOP' || signal === 'SIGCONT') this.#setPaused(signal === 'SIGSTOP');
    else after(TURN_MS, this.mainThread, () => this.emit(signal, signal) || this.#end(null, signal));
  }

  #setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    for (const thread of this.threads)
      if (isPaused) thread.paused = true;
      else scheduler.resume(thread);
    // The events that were held back have to run, also if there are no others.
    after(0, this.mainThread, () => undefined);
  }

  #end(code: number | null, signal: NodeJS.Signals | null): void {
    if (!running.delete(this.pid)) return;
    for (const thread of this.threads) thread.end();
    this.#options.onEnd(code, signal);
  }
}

/** The `process` of the product's code. What a simulated process lacks comes from the real one. */
export const currentProcess = new Proxy(process, {
  get: (real, name): unknown => {
    const own = currentThread().process;
    if (own === null || !(name in own)) return Reflect.get(real, name);
    const value: unknown = Reflect.get(own, name);
    return typeof value === 'function' ? value.bind(own) : value;
  },
  set: (real, name, value) => Reflect.set(currentThread().process ?? real, name, value),
});
