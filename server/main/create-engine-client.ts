import { EngineClient } from '../node/threads/engine-client.ts';
import { ScanClient } from '../node/threads/scan.ts';
import { SqliteStateReader } from '../state/sqlite-state-reader.ts';
import type { ClientPorts } from './thread-messages.ts';
import { Keyring } from '../libraries/encryption/keyring.ts';

/** Creates the engine client of the calling thread. */
export function createEngineClient({ enginePort, scanPort, init, keys }: ClientPorts): EngineClient {
  const keyring = new Keyring(keys);
  return new EngineClient({
    port: enginePort,
    init,
    keyring,
    openReader: (path) => SqliteStateReader.open(path, { keyring }),
    scans: new ScanClient(scanPort),
  });
}
