/** Hashes whole states on other threads. The state is opened first, and hashed as of a moment that the caller chooses. */
import { existsSync } from 'node:fs';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { BackgroundJob, BackgroundThreads } from './background-threads.ts';

export type HashMessage =
  | { readonly type: 'ready' }
  /** The read transaction has begun. It does not see later changes of the state. */
  | { readonly type: 'begun'; readonly position: LogPosition }
  | { readonly type: 'hashed'; readonly hash: string; readonly scheme: string }
  | { readonly type: 'failed'; readonly damaged: boolean; readonly message: string };

/** An opened state that is ready to be hashed. */
export interface HashJob {
  /** Begins the read transaction on the present state. Resolves with the applied position that it sees. */
  begin(): Promise<LogPosition>;
  /** @throws StateCorruptionError if a value does not match its own hash */
  readonly result: Promise<{ readonly hash: string; readonly scheme: string }>;
  cancel(): void;
}

/** The functions on state files that comparisons need. */
export interface StateHashes {
  /** Opens the state of a group on another thread. */
  prepare(group: string): Promise<HashJob>;
  /** Records durably that this replica's state is wrong, so that it is not opened again. */
  markDiverged(group: string, reason: string): void;
}

/** Hashes states on the shared background threads. */
export class HashThreads {
  readonly #threads: BackgroundThreads;

  constructor(threads: BackgroundThreads) {
    this.#threads = threads;
  }

  /** Opens a state on an idle thread. */
  async prepare(path: string): Promise<HashJob> {
    const thread = this.#threads.take();
    const begun = defer<LogPosition>();
    const result = defer<{ readonly hash: string; readonly scheme: string }>();
    const post = (message: BackgroundJob): void => thread.postMessage(message);
    const job: HashJob = {
      begin: () => {
        post({ type: 'begin' });
        return begun.promise;
      },
      result: result.promise,
      cancel: () => void thread.terminate(),
    };
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => {
        reject(error);
        begun.reject(error);
        result.reject(error);
      };
      thread.on('message', (message: HashMessage) => {
        if (message.type === 'ready') return resolve(job);
        if (message.type === 'begun') return begun.resolve(message.position);
        this.#threads.release(thread);
        if (message.type === 'hashed') result.resolve(message);
        // A replaced file that was opened during its removal can look damaged.
        else fail(message.damaged && existsSync(path) ? new StateCorruptionError(message.message) : new Error(message.message));
      });
      thread.on('error', fail);
      thread.on('exit', () => fail(new Error('the hash was given up')));
      post({ type: 'open', path });
    });
  }
}

interface Deferred<T> {
  readonly promise: Promise<T>;
  readonly resolve: (value: T) => void;
  readonly reject: (error: Error) => void;
}

function defer<T>(): Deferred<T> {
  let [resolve, reject]: [(value: T) => void, (error: Error) => void] = [() => undefined, () => undefined];
  const promise = new Promise<T>((yes, no) => ([resolve, reject] = [yes, no]));
  // Callers that await the promise get the error. If there are none, it does not matter.
  promise.catch(() => undefined);
  return { promise, resolve, reject };
}
