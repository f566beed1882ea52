// `node scripts/test-stores.mjs [17 18]` runs the tests of a log in a store on the tested lines of PostgreSQL, one after the other, and
// each with one of those of etcd. This needs micromamba, and for etcd Debian's `apt-get`.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { ensureBuilt, PARTS } from './build.mjs';
import { ROOT, SetupError } from './install.mjs';
import { ETCD, POSTGRES, TESTED } from './stores.mjs';
import { condaForge, debianSuites, installTool } from './tools.mjs';

const PROJECTS = ['unit', 'cli', 'api', 'faults'];
/** Parts of the paths of these tests. */
const FILES = ['external-log', 'up-with-log'];

/**
 * @param {import('./tools.mjs').Tool} store
 * @param {string} version
 * @param {import('./tools.mjs').Tool['ways']} [ways]
 */
async function install(store, version, ways = condaForge) {
  const programs = await installTool({ ...store, version, ways });
  if (programs === null) throw new SetupError(`${store.title} ${version} could not be installed.`);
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
  const etcds = [
    await install(ETCD, TESTED.etcd['3.4']),
    await install(ETCD, '3.5', () => debianSuites([TESTED.etcd['3.5']], 'etcd-server', 'usr/bin')),
  ];
  await ensureBuilt(PARTS);
  const failed = [];
  for (const [at, [line, version]] of Object.entries(TESTED.postgresql).entries()) {
    if (requested.length > 0 && !requested.includes(line)) continue;
    if (!passesOn(await install(POSTGRES, version), etcds[at % etcds.length] ?? '')) failed.push(line);
  }
  console.log(failed.length === 0 ? '\npassed' : `\nfailed on PostgreSQL ${failed.join(', ')}, or on the etcd beside it`);
  process.exitCode = failed.length === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
