/** Copies most of a checkpoint on a different thread from the one that writes the state. */
import type { BackgroundThreads } from './background-threads.ts';

export type BackgroundCheckpointMessage = { readonly type: 'copied' } | { readonly type: 'failed'; readonly message: string };

/** Copies the pages in the write-ahead log of a group's state into the state's file. The state may change meanwhile. */
export type BackgroundCheckpoint = (group: string) => Promise<void>;

/** @param pathOf returns the path of a group's present state */
export function backgroundCheckpointOn(threads: BackgroundThreads, pathOf: (group: string) => string): BackgroundCheckpoint {
  return (group) =>
    new Promise((resolve, reject) => {
      const path = pathOf(group);
      const thread = threads.take();
      thread.on('message', (message: BackgroundCheckpointMessage) => {
        threads.release(thread);
        if (message.type === 'copied') resolve();
        else reject(new Error(message.message));
      });
      thread.on('error', reject);
      thread.on('exit', () => reject(new Error('the thread that copied has ended')));
      thread.postMessage({ type: 'copy-ahead', path });
    });
}
