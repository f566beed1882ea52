/** Entry of the reader thread, which does long reads for the other threads. */
import { existsSync } from 'node:fs';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { freeBytes } from '../libraries/disk/durable.ts';
import { ScanServer } from '../node/threads/scan.ts';
import { SqliteStateReader } from '../state/sqlite-state-reader.ts';
import { Keyring } from '../libraries/encryption/keyring.ts';
import type { ReaderThreadData } from './thread-messages.ts';

const { keys, dir, reserveBytes } = workerData as ReaderThreadData;

/** What an index may take between two measurements does not grow with the reserve. */
const marginBytes = Math.min(reserveBytes / 2, 256 * 2 ** 20);

/** An index that is far behind or rebuilt must not take the space that keeps a node above its reserve. */
function hasSpace(): boolean {
  try {
    return freeBytes(dir) >= reserveBytes + marginBytes;
  } catch {
    return false;
  }
}

const keyring = new Keyring(keys);
const server = new ScanServer((path) => SqliteStateReader.open(path, { indexed: true, keyring }), existsSync, hasSpace);

parentPort?.on('message', (message: { readonly type: 'serve'; readonly port: MessagePort }) => server.serve(message.port));
