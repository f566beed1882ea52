/** Entry of a snapshot thread. It does one job and sends one response, or serves requests until it is terminated. */
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync, rmSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import type { BackupSnapshotFacts, SnapshotFacts, SnapshotJob, SnapshotReply } from '../node/snapshots/snapshot-thread-client.ts';
import type { BackgroundCheckpointMessage } from '../node/snapshots/background-checkpoint.ts';
import type { HashMessage } from '../node/snapshots/hash-jobs.ts';
import type { BackgroundJob, BackgroundThreadData } from '../node/snapshots/background-threads.ts';
import { backgroundCheckpoint } from '../state/background-checkpoint.ts';
import { copyTo, StateSnapshot, verifyAndHash, verifySnapshot } from '../state/snapshot.ts';
import { StateCorruptionError } from '../state/errors.ts';

const CHUNK_BYTES = 1024 * 1024;

function run(job: SnapshotJob): SnapshotReply {
  try {
    return { ok: true, facts: doJob(job) };
  } catch (error) {
    return { ok: false, problem: problemOf(error), message: error instanceof Error ? error.message : String(error) };
  }
}

function doJob(job: SnapshotJob): SnapshotFacts | BackupSnapshotFacts {
  switch (job.type) {
    case 'copy':
      return copyTo(job.from, job.to);
    case 'backup':
      return backupTo(job.from, job.to);
    case 'verify':
      return verifySnapshot(job.path);
  }
}

function backupTo(from: string, to: string): BackupSnapshotFacts {
  copyTo(from, to);
  try {
    return { ...verifyAndHash(to), sha256: fileHash(to) };
  } catch (error) {
    rmSync(to, { force: true });
    throw error;
  }
}

function fileHash(path: string): string {
  const hash = createHash('sha256');
  const chunk = Buffer.alloc(CHUNK_BYTES);
  const file = openSync(path, 'r');
  try {
    for (;;) {
      const bytes = readSync(file, chunk, 0, chunk.length, null);
      if (bytes === 0) return hash.digest('hex');
      hash.update(chunk.subarray(0, bytes));
    }
  } finally {
    closeSync(file);
  }
}

function problemOf(error: unknown): Extract<SnapshotReply, { ok: false }>['problem'] {
  if (error instanceof StateCorruptionError) return 'damaged';
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return code === 'SQLITE_FULL' || code === 'ENOSPC' ? 'no-space' : 'other';
}

/** Serves requests in sequence. A state to be hashed is opened first. Its read transaction starts only with the `begin` request. */
function serve(): void {
  const post = (message: HashMessage | BackgroundCheckpointMessage): void => parentPort?.postMessage(message);
  let state: StateSnapshot | null = null;
  const hash = (): void => {
    try {
      if (state === null) throw new Error('no state was opened');
      post({ type: 'begun', position: state.begin() });
      post({ type: 'hashed', ...state.hash() });
    } finally {
      state?.close();
      state = null;
    }
  };
  const handle = (request: BackgroundJob): void => {
    switch (request.type) {
      case 'open':
        state = new StateSnapshot(request.path);
        return post({ type: 'ready' });
      case 'begin':
        return hash();
      case 'copy-ahead':
        backgroundCheckpoint(request.path);
        return post({ type: 'copied' });
    }
  };
  parentPort?.on('message', (request: BackgroundJob) => {
    try {
      handle(request);
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      post({ type: 'failed', damaged: error instanceof StateCorruptionError, message });
    }
  });
}

const job = workerData as SnapshotJob | BackgroundThreadData;
if (job.type === 'serve') serve();
else parentPort?.postMessage(run(job));
