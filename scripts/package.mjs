// `npm run package [-- DIR]` packs the product and the client into files that npm can install anywhere, and prints their paths.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

import { ensurePackages, npmEnvironment, ROOT, SetupError, WORK_DIR } from './install.mjs';

/**
 * @param {string} folder
 * @param {string} target
 * @returns {string} the packed file
 */
function pack(folder, target) {
  const run = spawnSync('npm', ['pack', '--json', '--pack-destination', target], {
    cwd: folder,
    env: npmEnvironment(),
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 2],
  });
  if (run.status !== 0) throw new SetupError(`npm pack failed in ${folder}; the messages above say why.`);
  // The output of scripts comes before npm's JSON.
  const output = /** @type {unknown} */ (JSON.parse(run.stdout.slice(run.stdout.search(/^[[{]/m))));
  const [packed] = /** @type {{ filename: string }[]} */ (Object.values(/** @type {object} */ (output)));
  if (packed === undefined) throw new SetupError(`npm pack made no file in ${folder}.`);
  return join(target, packed.filename);
}

/** @param {string} target folder for the packed files */
export async function makePackages(target) {
  await ensurePackages();
  mkdirSync(target, { recursive: true });
  const { buildClient, CLIENT_DIR } = await import('./build-client.mjs');
  await buildClient();
  return { product: pack(ROOT, target), client: pack(CLIENT_DIR, target) };
}

if (existsSync(process.argv[1] ?? '') && realpathSync(process.argv[1] ?? '') === fileURLToPath(import.meta.url)) {
  try {
    const { product, client } = await makePackages(resolve(process.argv[2] ?? join(WORK_DIR, 'packages')));
    console.log(`${product}\n${client}`);
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    console.error(error.message);
    process.exitCode = 1;
  }
}
