/** Entry of the embedded node: one node inside a plain `next dev` or `next start`, when CONFMAN_DATA is set. */
import { join } from 'node:path';
import { hashSecret } from '../auth/secret.ts';
import { readOrCreateSecret } from '../libraries/config/generated-secret.ts';
import { loadNodeSettings } from '../libraries/config/load-node-settings.ts';
import { nodeApi } from './api.ts';
import { createEngineClient } from './create-engine-client.ts';
import { offeredKey, showFirstKey } from './first-key.ts';
import { publishHandle } from './handle.ts';
import { nodeLogger } from './logger.ts';
import { programVersion } from './run-node.ts';
import { NodeThreads } from './threads.ts';
import { Keyring } from '../libraries/encryption/keyring.ts';

/** Starts a one-node cluster on CONFMAN_DATA and puts its handle on `globalThis`. Next serves its API through the route handler. */
export async function startEmbedded(): Promise<void> {
  const settings = loadNodeSettings({ argv: [], env: process.env });
  const logger = nodeLogger(settings);
  const version = programVersion();
  const secret = settings.clusterSecret ?? readOrCreateSecret(join(settings.data, 'cluster-secret'));
  const adminKey = settings.adminKey ?? offeredKey(settings.data);
  const exitWith = (message: string): never => {
    process.stderr.write(`confman: ${message}\n`);
    process.exit(1);
  };
  const threads = new NodeThreads({
    keyring: new Keyring(),
    settings,
    secret,
    seedKeyHash: hashSecret(adminKey),
    version,
    onLog: ({ level, event, fields }) => logger[level](fields, event),
    onRemoved: exitWith,
    onBeginAnew: exitWith,
    onFatal: exitWith,
  });
  await threads.waitUntilStarted();
  const engine = createEngineClient(await threads.createPorts());
  if (settings.adminKey === null) showFirstKey(engine, settings.data, adminKey, (text) => process.stdout.write(text));
  const api = nodeApi(engine, settings, secret, version, logger, true);
  engine.serveRelays(api.relay);
  await api.ready();
  publishHandle(engine, api, settings, null);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => void threads.stop(1_000));
}
