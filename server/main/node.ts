/** Entry of `node dist/node.mjs`. It runs one node, with settings from flags, variables and a file, until it is told to stop. */
import { checkCertificates } from '../libraries/config/certificate-files.ts';
import { loadNodeSettings } from '../libraries/config/load-node-settings.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { SettingsError } from '../libraries/config/sources.ts';
import { ignoreDebugSignal } from './debug-signal.ts';
import { serveNode } from './serve-node.ts';

const EXIT_USAGE = 2;

function load(): NodeSettings {
  try {
    const settings = loadNodeSettings({ argv: process.argv.slice(2), env: process.env });
    checkCertificates(settings);
    return settings;
  } catch (error) {
    if (!(error instanceof SettingsError)) throw error;
    process.stderr.write(`confman node: ${error.message}\n`);
    return process.exit(EXIT_USAGE);
  }
}

ignoreDebugSignal();
await serveNode(load());
