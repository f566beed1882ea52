import { Worker } from 'node:worker_threads';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { KnownEpochs } from '../../state/shards/group-discrepancies.ts';
import type { KeyUse } from '../../state/encryption/key-ids.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { StateIdentity, StateMachine } from '../../state/types.ts';

/** Facts about a copied state. */
export interface SnapshotFacts {
  readonly applied: LogPosition;
  readonly confState: ReturnType<StateMachine['confState']>;
  readonly identity: StateIdentity;
}

/** Facts about a copy for a backup. The copy was verified, and hashed both as a file and by its content. */
export interface BackupSnapshotFacts extends SnapshotFacts {
  readonly sizeBytes: number;
  readonly sha256: string;
  readonly stateHash: string;
  readonly keys: KeyUse;
  readonly epochs: KnownEpochs;
}

/** Job for a snapshot thread. */
export type SnapshotJob =
  | { readonly type: 'copy'; readonly from: string; readonly to: string }
  | { readonly type: 'backup'; readonly from: string; readonly to: string }
  | { readonly type: 'verify'; readonly path: string };

export type SnapshotReply =
  | { readonly ok: true; readonly facts: SnapshotFacts | BackupSnapshotFacts }
  | { readonly ok: false; readonly problem: 'damaged' | 'no-space' | 'other'; readonly message: string };

/** The disk has no room for the copy. No part of it is left. */
export class SnapshotSpaceError extends Error {
  override readonly name = 'SnapshotSpaceError';
}

/** Copies and checks whole state databases, on threads that serve no requests. */
export interface SnapshotThread {
  /** Writes a consistent copy of the live database `from` to the new file `to`. */
  copy(from: string, to: string): Promise<SnapshotFacts>;
  /**
   * Writes a consistent copy like `copy`, then verifies and hashes it. Ends early if `signal` aborts.
   *
   * @throws StateCorruptionError if the state is damaged, SnapshotSpaceError if the disk is full
   */
  backup(from: string, to: string, signal: AbortSignal): Promise<BackupSnapshotFacts>;
  /**
   * Verifies a whole copy.
   *
   * @throws Error if it is damaged or no state
   */
  verify(path: string): Promise<SnapshotFacts>;
}

/** Starts one worker per job. The caller limits their number. */
export class WorkerSnapshotThread implements SnapshotThread {
  readonly #script: URL;

  /** @param script the built `copy-thread` entry */
  constructor(script: URL) {
    this.#script = script;
  }

  copy(from: string, to: string): Promise<SnapshotFacts> {
    return this.#run({ type: 'copy', from, to });
  }

  backup(from: string, to: string, signal: AbortSignal): Promise<BackupSnapshotFacts> {
    return this.#run({ type: 'backup', from, to }, signal) as Promise<BackupSnapshotFacts>;
  }

  verify(path: string): Promise<SnapshotFacts> {
    return this.#run({ type: 'verify', path });
  }

  #run(job: SnapshotJob, signal?: AbortSignal): Promise<SnapshotFacts> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) return reject(new Error('the copy is not wanted any more'));
      const worker = new Worker(this.#script, { workerData: job });
      // `terminate` waits for a running SQLite statement. The `exit` event follows.
      const end = (): void => void worker.terminate();
      signal?.addEventListener('abort', end, { once: true });
      worker.once('message', (reply: SnapshotReply) => {
        if (reply.ok) resolve(reply.facts);
        else reject(errorOf(reply));
      });
      worker.once('error', reject);
      worker.once('exit', (code) => {
        signal?.removeEventListener('abort', end);
        reject(new Error(`the copy thread ended with ${code} and no answer`));
      });
    });
  }
}

function errorOf({ problem, message }: Extract<SnapshotReply, { ok: false }>): Error {
  switch (problem) {
    case 'damaged':
      return new StateCorruptionError(message);
    case 'no-space':
      return new SnapshotSpaceError(message);
    case 'other':
      return new Error(message);
  }
}
