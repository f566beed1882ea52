// `node scripts/test-stores.mjs [17 18]` runs the tests of a log in a store on the tested lines of PostgreSQL, one after the other, and
// each with one of those of etcd. This needs micromamba, and for etcd root and Debian's `debootstrap`.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { ensureBuilt, PARTS } from './build.mjs';
import { ROOT, SetupError } from './install.mjs';
import { ETCD, POSTGRES, TESTED } from './stores.mjs';
import { condaForge, installTool, TOOLS } from './tools.mjs';

const PROJECTS = ['unit', 'cli', 'api', 'faults'];
/** Debian's package of etcd. */
const PACKAGE = 'etcd-server';
/** Parts of the paths of these tests. */
const FILES = ['external-log', 'up-with-log'];

/**
 * @param {import('./tools.mjs').Tool} store
 * @param {string} version
 */
async function fromConda(store, version) {
  const programs = await installTool({ ...store, version, ways: condaForge });
  if (programs === null) throw new SetupError(`${store.title} ${version} could not be installed.`);
  return programs;
}

/**
 * Downloads etcd from a release of Debian, which may be another one than this machine's.
 * @param {string} release
 */
function etcdOfDebian(release) {
  const home = join(TOOLS, `etcd-${release}`);
  const programs = join(home, 'usr', 'bin');
  if (existsSync(home)) return programs;
  const draft = `${home}-draft`;
  const archives = join(draft, 'var', 'cache', 'apt', 'archives');
  const unpacked = join(draft, 'unpacked');
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft, { recursive: true });
  const run = (/** @type {string} */ command, /** @type {readonly string[]} */ args) => {
    const { status } = spawnSync(command, args, { stdio: ['ignore', 'ignore', 2] });
    if (status !== 0) throw new SetupError(`etcd of Debian ${release} could not be downloaded: ${command} has failed.`);
  };
  run('debootstrap', ['--download-only', '--variant=minbase', `--include=${PACKAGE}`, release, draft]);
  const file = readdirSync(archives).find((name) => name.startsWith(`${PACKAGE}_`)) ?? '';
  run('dpkg-deb', ['-x', join(archives, file), unpacked]);
  renameSync(unpacked, home);
  rmSync(draft, { recursive: true });
  return programs;
}

/**
 * @param {string} postgres folder of its programs
 * @param {string} etcd
 */
function passesOn(postgres, etcd) {
  const versions = [join(postgres, 'postgres'), join(etcd, 'etcd')].map((program) => {
    const [line = ''] = spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout.split('\n');
    return line;
  });
  console.log(`\n── ${versions.join(', ')}`);
  const args = [...PROJECTS.flatMap((project) => ['--project', project]), ...FILES];
  const env = { ...process.env, [POSTGRES.variable]: postgres, [ETCD.variable]: etcd, CONFMAN_BUILD: 'none' };
  const vitest = join(ROOT, 'node_modules', 'vitest', 'vitest.mjs');
  return spawnSync(process.execPath, [vitest, 'run', ...args], { cwd: ROOT, stdio: 'inherit', env }).status === 0;
}

try {
  const lines = Object.keys(TESTED.postgresql);
  const requested = process.argv.slice(2);
  if (requested.some((line) => !lines.includes(line)))
    throw new SetupError(`usage: node scripts/test-stores.mjs [LINE…]; the lines of PostgreSQL are ${lines.join(', ')}`);
  const etcds = [await fromConda(ETCD, TESTED.etcd['3.4']), etcdOfDebian(TESTED.etcd['3.5'])];
  await ensureBuilt(PARTS);
  const failed = [];
  for (const [at, [line, version]] of Object.entries(TESTED.postgresql).entries()) {
    if (requested.length > 0 && !requested.includes(line)) continue;
    if (!passesOn(await fromConda(POSTGRES, version), etcds[at % etcds.length] ?? '')) failed.push(line);
  }
  console.log(failed.length === 0 ? '\npassed' : `\nfailed on PostgreSQL ${failed.join(', ')}, or on the etcd beside it`);
  process.exitCode = failed.length === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
