/** Entry of the reader thread, which does long reads for the other threads. */
import { existsSync } from 'node:fs';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { ScanServer } from '../node/threads/scan.ts';
import { SqliteStateReader } from '../state/sqlite-state-reader.ts';
import { Keyring } from '../encryption/keyring.ts';

const keyring = new Keyring(workerData as SharedArrayBuffer);
const server = new ScanServer((path) => SqliteStateReader.open(path, { indexed: true, keyring }), existsSync);

parentPort?.on('message', (message: { readonly type: 'serve'; readonly port: MessagePort }) => server.serve(message.port));
