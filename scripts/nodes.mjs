// Installs other versions of Node.js for the tests. `node scripts/nodes.mjs 24` installs one and prints the path of its program.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { npmEnvironment, logProgress, SetupError } from './install.mjs';
import { condaForge, ensureTool, hasCommands, STEP_MS_MAX, succeeds, TOOLS } from './tools.mjs';

/** Supported lines of Node.js, with the version of each that is used in tests. conda-forge has all of them. */
export const NODES = /** @type {const} */ ({ 20: '20.20.2', 22: '22.22.3', 24: '24.16.0', 26: '26.10.0' });

/** @typedef {keyof typeof NODES} Line */

export const LINES = /** @type {Line[]} */ (Object.keys(NODES).map(Number));

/** Lines other than that of the running program. */
export const OTHER_LINES = LINES.filter((line) => !process.version.startsWith(`v${line}.`));

/**
 * @param {string} url
 * @returns {Promise<Buffer>}
 */
async function download(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(STEP_MS_MAX) });
  if (!response.ok) throw new Error(`${url} is answered with ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
}

/**
 * Returns an installer that unpacks an official Node.js archive, if it has the published checksum.
 * @param {string} site
 * @returns {import('./tools.mjs').Way}
 */
export const archiveFrom =
  (site) =>
  async ({ version }, home) => {
    const name = `node-v${version}-${process.platform}-${process.arch}`;
    const archive = join(home, `${name}.tar.gz`);
    try {
      const sums = await download(`${site}/v${version}/SHASUMS256.txt`);
      const content = await download(`${site}/v${version}/${name}.tar.gz`);
      const sum = createHash('sha256').update(content).digest('hex');
      if (!sums.toString().split('\n').includes(`${sum}  ${name}.tar.gz`))
        throw new Error(`${name}.tar.gz has another checksum than published`);
      mkdirSync(home, { recursive: true });
      writeFileSync(archive, content);
    } catch (error) {
      logProgress(`Node.js ${version} could not be downloaded: ${/** @type {Error} */ (error).message}`);
      return null;
    }
    const isUnpacked = await succeeds('tar', ['-xzf', archive], { cwd: home });
    rmSync(archive);
    return isUnpacked ? join(home, name, 'bin') : null;
  };

/**
 * @param {Line} line
 * @returns {import('./tools.mjs').Tool}
 */
const toolOf = (line) => ({
  name: 'nodejs',
  version: NODES[line],
  title: `Node.js ${line}`,
  program: 'node',
  variable: `CONFMAN_NODE_${line}`,
  folders: () => [],
  ways: () => (hasCommands('micromamba') ? condaForge() : [archiveFrom('https://nodejs.org/dist')]),
  advice: 'install micromamba',
});

/**
 * Installs a version of Node.js if there is none. If that is impossible, it says so and resolves to null.
 * @param {Line} line
 * @returns {Promise<string | null>} path of the program
 */
export async function ensureNode(line) {
  const programs = await ensureTool(toolOf(line));
  return programs === null ? null : join(programs, 'node');
}

/**
 * Returns the folder with the command `npm` of a version that runs no scripts and installs nothing from git unless told to. npm itself
 * installs it.
 */
export function ensureStrictNpm() {
  const version = '12.2.3';
  const folder = join(TOOLS, `npm-${version}`);
  const programs = join(folder, 'node_modules', '.bin');
  if (existsSync(join(programs, 'npm'))) return programs;
  mkdirSync(folder, { recursive: true });
  const args = ['install', '--prefix', folder, '--no-save', '--no-audit', '--no-fund', '--loglevel=error', `npm@${version}`];
  const { status } = spawnSync('npm', args, { cwd: folder, env: npmEnvironment(), stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new SetupError(`npm ${version} could not be installed; npm's messages above say why.`);
  return programs;
}

if (existsSync(process.argv[1] ?? '') && realpathSync(process.argv[1] ?? '') === fileURLToPath(import.meta.url)) {
  const line = LINES.find((known) => String(known) === process.argv[2]);
  if (line === undefined) {
    console.error(`usage: node scripts/nodes.mjs ${LINES.join('|')}`);
    process.exitCode = 2;
  } else {
    const node = await ensureNode(line);
    if (node === null) process.exitCode = 1;
    else console.log(node);
  }
}
