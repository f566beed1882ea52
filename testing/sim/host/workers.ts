/** Worker threads and their ports. */
import { EventEmitter } from 'node:events';
import { basename } from 'node:path';
import workerThreads from 'node:worker_threads';
import { must } from '../../../lib/kernel/assert.ts';
import { TURN_MS, Thread, after, currentThread } from './kernel.ts';
import { replace } from './replace.ts';

/** Time until a new thread runs. */
const START_MS = 20;

/** Like `structuredClone`, which takes several times as long for plain data. */
function copyOf(value: unknown): unknown {
  if (value === null || (typeof value !== 'object' && typeof value !== 'function')) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  if (Object.getPrototypeOf(value) !== Object.prototype) return structuredClone(value);
  const copy: Record<string, unknown> = { ...value };
  for (const name of Object.keys(copy)) copy[name] = copyOf(copy[name]);
  return copy;
}

/** A port belongs to the first thread that listens to it, and keeps its messages until then. */
class Port extends EventEmitter {
  other: Port = this;
  #thread: Thread | null = null;
  readonly #early: (() => void)[] = [];

  constructor() {
    super();
    this.on('newListener', (event) => {
      if (event !== 'message' || this.#thread !== null) return;
      this.#thread = currentThread();
      this.#thread.cleanups.add(() => this.close());
      for (const deliver of this.#early.splice(0)) after(TURN_MS, this.#thread, deliver);
    });
  }

  /** A message with ports is not copied, because only real ones can be transferred. */
  postMessage(message: unknown, transferred: readonly unknown[] = []): void {
    this.other.#receive('message', transferred.length > 0 ? message : copyOf(message));
  }

  close(): void {
    this.other.#receive('close');
  }

  #receive(event: string, message?: unknown): void {
    const deliver = (): void => void this.emit(event, message);
    if (this.#thread === null) this.#early.push(deliver);
    else after(TURN_MS, this.#thread, deliver);
  }
}

class MessageChannel {
  readonly port1 = new Port();
  readonly port2 = new Port();

  constructor() {
    this.port1.other = this.port2;
    this.port2.other = this.port1;
  }
}

const contexts = new WeakMap<Thread, { readonly parentPort: Port; readonly workerData: unknown }>();

class Worker extends EventEmitter {
  readonly #parent = currentThread();
  readonly #port: Port;
  readonly #thread: Thread;

  constructor(main: () => unknown, workerData: unknown) {
    super();
    const { port1, port2 } = new MessageChannel();
    this.#port = port1.on('message', (message) => this.emit('message', message));
    this.#thread = new Thread(this.#parent.process, (error) => {
      this.#tell('error', error);
      void this.terminate();
    });
    this.#thread.cleanups.add(() => this.#tell('exit', 1));
    this.#parent.cleanups.add(() => this.#thread.end());
    contexts.set(this.#thread, { parentPort: port2, workerData: structuredClone(workerData) });
    after(START_MS, this.#thread, () => {
      this.#tell('online');
      main();
    });
  }

  #tell(event: string, value?: unknown): void {
    after(TURN_MS, this.#parent, () => this.emit(event, value));
  }

  postMessage(message: unknown, transferred?: readonly unknown[]): void {
    this.#port.postMessage(message, transferred);
  }

  async terminate(): Promise<number> {
    this.#thread.end();
    return new Promise((resolve) => void after(TURN_MS, this.#parent, () => resolve(1)));
  }

  ref(): void {
    // A simulated process ends only by its own decision, or by a signal.
  }

  unref(): void {
    // Likewise.
  }
}

/** @param entries the main functions of the threads, by the names of their bundles */
export function simulateWorkers(entries: () => Readonly<Record<string, () => unknown>>): void {
  replace(workerThreads, {
    MessageChannel,
    Worker: class extends Worker {
      constructor(script: URL, { workerData }: { readonly workerData?: unknown } = {}) {
        super(must(entries()[basename(String(script), '.mjs')], `the simulated host has the thread ${String(script)}`), workerData);
      }
    },
    get parentPort() {
      return contexts.get(currentThread())?.parentPort ?? null;
    },
    get workerData() {
      return contexts.get(currentThread())?.workerData;
    },
  });
}
