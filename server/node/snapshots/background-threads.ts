/**
 * Threads that work on state databases beside the consensus thread. Each has one job at a time. Starting a thread takes forty times as long
 * as hashing a small state, so idle ones are kept for a while.
 */
import { Worker } from 'node:worker_threads';

/** Data that a background thread is started with. */
export interface BackgroundThreadData {
  readonly type: 'serve';
}

/** Requests to a background thread. Hashing takes two: one to open the state, one to begin. */
export type BackgroundJob =
  | { readonly type: 'open'; readonly path: string }
  | { readonly type: 'begin' }
  /** Copies the pages in a state's write-ahead log into its file. */
  | { readonly type: 'copy-ahead'; readonly path: string };

/** The part of `Worker` that background threads need. */
export type BackgroundThread = Pick<Worker, 'postMessage' | 'on' | 'removeAllListeners' | 'terminate' | 'ref' | 'unref'>;

/** @param script the built `copy-thread` entry */
export function startBackgroundThread(script: URL): BackgroundThread {
  return new Worker(script, { workerData: { type: 'serve' } satisfies BackgroundThreadData });
}

/** Time after which an idle thread ends. It is longer than the time between two checkpoints. */
const IDLE_MS = 70_000;

/** Longest wait for a thread to end. Threads end between two SQLite statements; the end of the process stops a slower one. */
const END_MS_MAX = 5_000;

export class BackgroundThreads {
  readonly #start: () => BackgroundThread;
  readonly #idleMs: number;
  readonly #idleThreads = new Map<BackgroundThread, NodeJS.Timeout>();
  readonly #busyThreads = new Set<BackgroundThread>();
  #hasEnded = false;

  constructor(start: () => BackgroundThread, idleMs = IDLE_MS) {
    this.#start = start;
    this.#idleMs = idleMs;
  }

  /** Takes an idle thread, or starts one. Give it back with `release`. */
  take(): BackgroundThread {
    if (this.#hasEnded) throw new Error('the node stops');
    const thread = this.#takeIdle() ?? this.#start();
    this.#busyThreads.add(thread);
    thread.on('exit', () => void this.#busyThreads.delete(thread));
    return thread;
  }

  #takeIdle(): BackgroundThread | null {
    const [idle] = this.#idleThreads;
    if (idle === undefined) return null;
    const [thread, timer] = idle;
    clearTimeout(timer);
    this.#idleThreads.delete(thread);
    removeListeners(thread);
    thread.ref();
    return thread;
  }

  /** Takes back a thread that has finished its job. */
  release(thread: BackgroundThread): void {
    // `end` is terminating the thread, and has its own listeners.
    if (this.#hasEnded) return;
    removeListeners(thread);
    this.#busyThreads.delete(thread);
    const timer = setTimeout(() => void thread.terminate(), this.#idleMs);
    this.#idleThreads.set(thread, timer);
    // Forget an idle thread when it times out or fails.
    for (const event of ['error', 'exit']) thread.on(event, () => void this.#idleThreads.delete(thread));
    // Neither the timer nor the thread keeps a stopping process alive.
    timer.unref();
    thread.unref();
  }

  /** Ends all threads. Resolves when they have ended, or after `END_MS_MAX`. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    const ended = Promise.all([...this.#busyThreads, ...this.#idleThreads.keys()].map((thread) => thread.terminate()));
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => {
      timer = setTimeout(resolve, END_MS_MAX);
    });
    await Promise.race([ended, timeout]);
    clearTimeout(timer);
  }
}

/** Removes this file's listeners by their events. Removing all would remove the worker's own as well. */
function removeListeners(thread: BackgroundThread): void {
  for (const event of ['message', 'error', 'exit']) thread.removeAllListeners(event);
}
