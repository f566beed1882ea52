/** Copies the pages in a state's write-ahead log into its file, on a different thread from the writer's. */
import { existsSync, rmSync } from 'node:fs';
import { must } from '../../lib/kernel/assert.ts';
import { connectCheckpointer } from './database.ts';
import { withStateErrors } from './errors.ts';

/** Maximum number of passes over the write-ahead log. Even while the writer continues, each pass leaves less than the one before. */
const PASSES_MAX = 6;

/**
 * Copies most of the write-ahead log of the live state at `path` into its file. Only the writer's own checkpoint can say what is durable
 * then, and has little left to copy.
 *
 * @throws StateWriteError, StateCorruptionError
 */
export function backgroundCheckpoint(path: string): void {
  withStateErrors('write', () => {
    const { sqlite } = connectCheckpointer(path);
    try {
      for (let pass = 1; pass <= PASSES_MAX; pass += 1) {
        sqlite.pragma('wal_checkpoint(PASSIVE)');
        const [frames] = sqlite.pragma('wal_checkpoint(NOOP)') as readonly { readonly log: number; readonly checkpointed: number }[];
        const { log, checkpointed } = must(frames, 'a checkpoint answers with one row');
        // SQLite syncs the file, which takes most of the time of a checkpoint, only in a pass that leaves nothing.
        if (log === checkpointed) return;
      }
    } finally {
      sqlite.close();
      // The state was removed while it was being opened. SQLite has then created files for a write-ahead log that belongs to nothing.
      if (!existsSync(path)) for (const suffix of ['-wal', '-shm']) rmSync(`${path}${suffix}`, { force: true });
    }
  });
}
