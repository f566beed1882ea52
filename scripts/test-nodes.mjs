// `node scripts/test-nodes.mjs [22 24]` runs the main parts of the suite on other versions of Node.js, one after the other. Without a list,
// it uses all supported lines except that of the running version.

import { spawnSync } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';

import { ensureBuilt, PARTS } from './build.mjs';
import { ROOT, SetupError } from './install.mjs';
import { ensureNode, LINES, NODES, OTHER_LINES } from './nodes.mjs';

const PROJECTS = ['unit', 'cli', 'api'];
/**
 * Folders whose tests run. `scripts/` is left out, because its code installs and builds only with the version that has installed this
 * checkout.
 */
const FOLDERS = ['server/', 'lib/', 'components/', 'app/', 'testing/', 'bench/', 'e2e/'];

/** @param {import('./nodes.mjs').Line} line */
async function passesOn(line) {
  const node = await ensureNode(line);
  if (node === null) throw new SetupError(`Node.js ${line} could not be installed.`);
  console.log(`\n── Node.js ${NODES[line]}`);
  const args = [join(ROOT, 'node_modules', 'vitest', 'vitest.mjs'), 'run', ...PROJECTS.flatMap((name) => ['--project', name]), ...FOLDERS];
  // The build does not depend on the version of Node.js, so the running version has already made it.
  const env = { ...process.env, PATH: [dirname(node), process.env['PATH']].join(delimiter), CONFMAN_BUILD: 'none' };
  return spawnSync(node, args, { cwd: ROOT, stdio: 'inherit', env }).status === 0;
}

try {
  const requested = process.argv.slice(2).map(Number);
  const lines = requested.length > 0 ? LINES.filter((line) => requested.includes(line)) : OTHER_LINES;
  if (requested.length > 0 && lines.length < requested.length)
    throw new SetupError(`usage: node scripts/test-nodes.mjs [LINE…]; the lines are ${LINES.join(', ')}`);
  await ensureBuilt(PARTS);
  const failed = [];
  for (const line of lines) if (!(await passesOn(line))) failed.push(line);
  console.log(failed.length === 0 ? `\npassed on Node.js ${lines.join(', ')}` : `\nfailed on Node.js ${failed.join(', ')}`);
  process.exitCode = failed.length === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
