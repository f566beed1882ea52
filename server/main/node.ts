/** Entry of `node dist/node.mjs`. It runs one node, with settings from flags, variables and a file, until it is told to stop. */
import { SettingsError } from '../libraries/config/sources.ts';
import { ignoreDebugSignal } from './debug-signal.ts';
import { serveNode } from './serve-node.ts';
import { type CheckedSettings, checkedSettings } from './settings-check.ts';

const EXIT_USAGE = 2;

function load(): CheckedSettings {
  try {
    return checkedSettings({ argv: process.argv.slice(2), env: process.env });
  } catch (error) {
    if (!(error instanceof SettingsError)) throw error;
    process.stderr.write(`confman node: ${error.message}\n`);
    return process.exit(EXIT_USAGE);
  }
}

ignoreDebugSignal();
await serveNode(load());
