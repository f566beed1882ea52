/**
 * Copies whole states, for followers whose next entry is no longer in the log, and for backups. A copy is made through its own connection.
 * It can therefore run on another thread beside the writer, and sees one committed state. A copy is opened like any other state.
 */
import { closeSync, existsSync, fsyncSync, openSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { LogPosition } from '../../lib/contract/model.ts';
import { type KnownEpochs, readKnownEpochs } from './shards/group-discrepancies.ts';
import { CONTENT_HASH_SCHEME, contentHash, verifyValues } from './content-hash.ts';
import { type Connection, connectCopier } from './database.ts';
import { checkFormat } from './ddl.ts';
import { type KeyUse, readKeyUse } from './encryption/key-ids.ts';
import { StateFormatError, withStateErrors } from './errors.ts';
import { readApplied, readCluster, type ClusterRecord } from './genesis.ts';
import { checkStructure } from './sqlite-state-machine.ts';

/** Facts about a copy. */
export interface SnapshotSummary extends ClusterRecord {
  readonly applied: LogPosition;
  readonly sizeBytes: number;
}

function withConnection<T>(path: string, work: (connection: Connection) => T): T {
  return withStateErrors('read', () => {
    const connection = connectCopier(path);
    try {
      checkFormat(connection.sqlite);
      return work(connection);
    } finally {
      connection.sqlite.close();
    }
  });
}

function summarize(connection: Connection, path: string): SnapshotSummary {
  return { applied: readApplied(connection), ...readCluster(connection), sizeBytes: statSync(path).size };
}

function syncPath(path: string): void {
  const file = openSync(path, 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Makes a file and its name durable (rule D16). */
function makeDurable(path: string): void {
  syncPath(path);
  syncPath(dirname(path));
}

/**
 * Copies the live state at `source` to the new file `target`, durably.
 *
 * @throws StateFormatError if `target` exists, StateCorruptionError if the source is damaged; no failure leaves a file behind
 */
export function copyTo(source: string, target: string): SnapshotSummary {
  if (existsSync(target)) throw new StateFormatError(`a copy needs a new file, ${target} exists`);
  try {
    withConnection(source, ({ sqlite }) => sqlite.prepare('VACUUM INTO ?').run(target));
    makeDurable(target);
    return withConnection(target, (connection) => summarize(connection, target));
  } catch (error) {
    // A part of a copy is useless, most of all on a full disk.
    rmSync(target, { force: true });
    throw error;
  }
}

/**
 * Verifies a copy: its structure, and every value against its hash.
 *
 * @throws StateFormatError if it is no state, StateCorruptionError if it is damaged
 */
export function verifySnapshot(path: string): SnapshotSummary {
  return withConnection(path, (connection) => {
    checkStructure(connection);
    verifyValues(connection);
    return summarize(connection, path);
  });
}

/**
 * Verifies a copy like `verifySnapshot`, hashes its content, and finds the keys and epochs that it needs.
 *
 * @throws StateFormatError if it is no state, StateCorruptionError if it is damaged
 */
export function verifyAndHash(
  path: string,
): SnapshotSummary & { readonly stateHash: string; readonly keys: KeyUse; readonly epochs: KnownEpochs } {
  return withConnection(path, (connection) => {
    checkStructure(connection);
    return {
      ...summarize(connection, path),
      stateHash: contentHash(connection),
      keys: readKeyUse(connection),
      epochs: readKnownEpochs(connection),
    };
  });
}

/** Finds the keys that a copy needs. */
export function keyUseOf(path: string): KeyUse {
  return withConnection(path, readKeyUse);
}

/** A live state that is hashed as of a moment which the caller chooses. */
export class StateSnapshot {
  readonly #connection: Connection;

  constructor(path: string) {
    this.#connection = connectCopier(path);
    checkFormat(this.#connection.sqlite);
  }

  /**
   * Begins the read transaction, which sees no later change of the state.
   *
   * @returns the applied position
   */
  begin(): LogPosition {
    this.#connection.sqlite.exec('BEGIN');
    return readApplied(this.#connection);
  }

  /** @throws StateCorruptionError if a value is damaged */
  hash(): { readonly hash: string; readonly scheme: string } {
    return { hash: withStateErrors('read', () => contentHash(this.#connection)), scheme: CONTENT_HASH_SCHEME };
  }

  close(): void {
    this.#connection.sqlite.close();
  }
}
