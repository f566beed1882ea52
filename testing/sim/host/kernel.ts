/**
 * The threads of the simulated host, and the loop that runs their events. Threads reach each other only through events, so all code that
 * runs between two events belongs to the thread of the first.
 */
import { Random } from '../random.ts';
import { Lifeline, Scheduler } from '../scheduler.ts';
import type { Process } from './process.ts';

/** Keeps events of the same moment in order, as Node.js does with timers. */
class InOrder extends Random {
  override u32(): number {
    return 0;
  }
}

export let scheduler = new Scheduler(new InOrder(0));

/** Time of a turn of the event loop, and of a message between threads. It is not zero, so that a loop which waits for the time ends. */
export const TURN_MS = 0.01;

export class Thread extends Lifeline {
  /** Null for the thread of the test. */
  readonly process: Process | null;
  /** Gets an exception that nothing has caught. */
  readonly fail: (error: unknown) => void;
  /** They close what the thread has open when it ends, and run none of its code. */
  readonly cleanups = new Set<() => void>();

  constructor(process: Process | null, fail: (error: unknown) => void) {
    super();
    this.process = process;
    this.fail = fail;
    this.paused = process?.isPaused ?? false;
    process?.threads.add(this);
  }

  end(): void {
    this.alive = false;
    this.process?.threads.delete(this);
    for (const cleanup of this.cleanups) cleanup();
    this.cleanups.clear();
  }
}

/** Exceptions that nothing in the test's own thread has caught. */
export const uncaught: unknown[] = [];
const newTestThread = (): Thread => new Thread(null, (error) => uncaught.push(error));
let testThread = newTestThread();

/** Closes what the test has left open, drops all events, and sets the time back. */
export function resetKernel(): void {
  testThread.end();
  testThread = newTestThread();
  scheduler = new Scheduler(new InOrder(0));
}

export function currentThread(): Thread {
  return scheduler.owner instanceof Thread ? scheduler.owner : testThread;
}

/** Passes an exception to the thread that has thrown it. After its exit, that may still unwind. */
export function onUncaught(error: unknown): void {
  const thread = currentThread();
  if (thread.alive) thread.fail(error);
}

const realImmediate = setImmediate;
/** Events per turn of the real event loop. Node.js runs all ticks and microtasks between two immediates, also within a turn. */
const BATCH_EVENTS = 256;
let isRunning = false;
let isIdle = false;
let realWaits = 0;

function runEvent(): void {
  try {
    isIdle = realWaits > 0 || !scheduler.step();
  } catch (error) {
    onUncaught(error);
  }
}

function endBatch(): void {
  scheduler.owner = null;
  isRunning = false;
  if (!isIdle) wake();
}

/** Lets time pass for as long as there are events. */
export function wake(): void {
  isIdle = false;
  if (isRunning) return;
  isRunning = true;
  for (let at = 0; at < BATCH_EVENTS; at++) realImmediate(runEvent);
  realImmediate(endBatch);
}

/** Stops the time until something real has settled. */
export async function stopTimeFor<T>(real: Promise<T>): Promise<T> {
  realWaits += 1;
  try {
    return await real;
  } finally {
    realWaits -= 1;
    wake();
  }
}

/** @returns a function that cancels the event */
export function after(ms: number, thread: Thread, run: () => void): () => void {
  wake();
  return scheduler.after(ms, thread, run);
}
