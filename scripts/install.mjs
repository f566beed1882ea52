// Installs the packages of the lockfile in node_modules. This script uses only modules that come with Node.

import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { accessSync, constants, copyFileSync, existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { withLock } from './lock.mjs';

export const ROOT = fileURLToPath(new URL('..', import.meta.url));
/** Folder for locks, stamps, reports and the builds that nodes run from. It can be deleted while no node runs. */
export const WORK_DIR = join(ROOT, '.build');

const STAMP = join(ROOT, 'node_modules', '.confman-install.json');

/** A problem that users can solve. They see only its message. */
export class SetupError extends Error {
  /** @override */
  name = 'SetupError';
}

/**
 * Reports progress to the user on standard error. Standard output is for the result of the command.
 * @param {string} message
 */
export function logProgress(message) {
  process.stderr.write(`confman: ${message}\n`);
}

/** @throws {SetupError} if this version of Node is too old */
export function checkNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  // The versions in between cannot load the command line, an ES module, with `require`.
  if (major > 22 || (major === 22 && minor >= 14) || (major === 20 && minor >= 20)) return;
  throw new SetupError(`Node.js 22.14 or later is needed, and this is ${process.versions.node} (${process.execPath}).`);
}

/** Returns everything that determines the packages in node_modules: the lockfile and the platform. */
function expectedPackages() {
  const lockfileHash = createHash('sha256')
    .update(readFileSync(join(ROOT, 'package-lock.json')))
    .digest('hex');
  return { lockfileHash, platform: process.platform, arch: process.arch };
}

/** @param {string} file */
function readIfExists(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}

/** @param {string | null} abi ABI of the Node for which SQLite needs no more compiling; null while it may */
function writeStamp(abi) {
  writeFileSync(STAMP, JSON.stringify({ ...expectedPackages(), abi }));
}

/** @param {Record<string, string>} expected */
function isStamped(expected) {
  try {
    const stamp = /** @type {Record<string, string | null>} */ (JSON.parse(readFileSync(STAMP, 'utf8')));
    return Object.entries(expected).every(([name, value]) => stamp[name] === value);
  } catch {
    // There is no stamp, or another process is writing it.
    return false;
  }
}

export function isInstalled() {
  return isStamped({ ...expectedPackages(), abi: process.versions.modules });
}

/** @typedef {{ packages: Record<string, { version?: string, optional?: boolean, link?: boolean }> }} PackageList */

/**
 * Whether the installed packages are exactly those of the lockfile, for example after somebody has run npm by hand. Nothing has to be
 * installed then.
 *
 * @param {PackageList} lockfile package-lock.json
 * @param {PackageList} installed npm's own list, node_modules/.package-lock.json
 */
export function isSameTree(lockfile, installed) {
  return Object.entries(lockfile.packages).every(([path, expected]) => {
    if (path === '' || expected.link === true) return true;
    const found = installed.packages[path];
    return found === undefined ? expected.optional === true : found.version === expected.version;
  });
}

/** Whether npm's own list says that node_modules matches the lockfile. */
function isLockedTree() {
  const text = readIfExists(join(ROOT, 'node_modules', '.package-lock.json'));
  if (text === null) return false;
  const installed = /** @type {PackageList} */ (JSON.parse(text));
  const lockfile = /** @type {PackageList} */ (JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')));
  return isSameTree(lockfile, installed);
}

/** Whether node_modules has the packages of the lockfile, no matter who installed them and for which Node the binding is compiled. */
function hasPackages() {
  // An outdated stamp means that they were installed for another lockfile or platform.
  return existsSync(STAMP) ? isStamped(expectedPackages()) : isLockedTree();
}

/** Driver whose binding is compiled for the running version of Node. `server/libraries/sqlite/driver.ts` describes when it is used. */
const COMPILED = 'better-sqlite3-12';

/** Returns why that driver cannot open a database; null if it can. It is tried in a separate process, because a bad binding can crash. */
function driverError() {
  const probe = spawnSync(process.execPath, ['-e', `new (require('${COMPILED}'))(':memory:').close()`], { cwd: ROOT, encoding: 'utf8' });
  if (probe.status === 0) return null;
  return probe.stderr.split('\n').find((line) => /Error/.test(line)) ?? `the probe ended with ${probe.status ?? probe.signal}`;
}

/** Whether this Node loads the compiled driver, and has no binding for it. A newer Node loads only the prebuilt driver. */
const needsBinding = () => Number(process.versions['napi']) < 10 && driverError() !== null;

/**
 * Returns the path where npm compiles the binding, and the one where it is kept while npm replaces the packages, because compiling takes
 * minutes.
 */
function bindingPaths() {
  const folder = join(ROOT, 'node_modules', COMPILED);
  const manifest = readIfExists(join(folder, 'package.json'));
  if (manifest === null) return null;
  const { version } = /** @type {{ version: string }} */ (JSON.parse(manifest));
  return { made: join(folder, 'build', 'Release', 'better_sqlite3.node'), kept: join(WORK_DIR, `sqlite-${version}.node`) };
}

/** @param {'made' | 'kept'} from @param {'made' | 'kept'} to */
function copyBinding(from, to) {
  const paths = bindingPaths();
  if (paths === null || !existsSync(paths[from])) return;
  mkdirSync(dirname(paths[to]), { recursive: true });
  copyFileSync(paths[from], paths[to]);
}

/**
 * Returns the folder with the headers of the running Node, which most installations have beside the program; null if there are none. Without
 * them node-gyp downloads some from nodejs.org, which closed networks do not reach.
 */
function headersFolder() {
  const folder = dirname(dirname(realpathSync(process.execPath)));
  const text = readIfExists(join(folder, 'include', 'node', 'node_version.h')) ?? '';
  const version = ['MAJOR', 'MINOR', 'PATCH'].map((part) => new RegExp(`#define NODE_${part}_VERSION (\\d+)`).exec(text)?.[1]);
  return version.join('.') === process.versions.node ? folder : null;
}

/** @param {string} command */
function isOnPath(command) {
  return (process.env['PATH'] ?? '').split(delimiter).some((directory) => existsSync(join(directory, command)));
}

/** Returns the tools that node-gyp needs but that are not installed. */
function missingCompilerTools() {
  const missing = [];
  if (!isOnPath('python3') && !isOnPath('python')) missing.push('python3');
  if (!isOnPath('make') && !isOnPath('gmake')) missing.push('make');
  if (!isOnPath('g++') && !isOnPath('c++') && !isOnPath('clang++')) missing.push('g++');
  return missing;
}

/**
 * Returns the environment in which npm runs. npm and node-gyp keep caches under HOME. If HOME is not writable, they get folders in the
 * checkout. If npm has started this script, its own options, such as `--global`, must not be passed on.
 */
export function npmEnvironment() {
  const { npm_config_global: _global, npm_config_prefix: _prefix, npm_config_omit: _omit, ...env } = process.env;
  const home = homedir();
  try {
    accessSync(home, constants.W_OK);
    return env;
  } catch {
    mkdirSync(WORK_DIR, { recursive: true });
    return { ...env, npm_config_cache: join(WORK_DIR, 'npm-cache'), npm_config_devdir: join(WORK_DIR, 'node-gyp') };
  }
}

/**
 * @param {readonly string[]} args
 * @param {Record<string, string>} [defaults] variables that count where the user has set none
 * @returns {Promise<boolean>} whether npm succeeded
 * @throws {SetupError} if npm is missing
 */
async function npm(args, defaults = {}) {
  const env = { ...defaults, ...npmEnvironment() };
  // Both output streams of npm go to standard error, because standard output belongs to the command that the user has called.
  const run = spawn('npm', args, { cwd: ROOT, stdio: ['ignore', 2, 2], env, shell: process.platform === 'win32' });
  try {
    const [status] = /** @type {[number | null]} */ (await once(run, 'exit'));
    return status === 0;
  } catch (error) {
    throw new SetupError(`npm could not be started (${/** @type {Error} */ (error).message}). It comes with Node; is it on the PATH?`);
  }
}

/** @param {string} reason */
function compilerAdvice(reason) {
  const missing = missingCompilerTools();
  if (missing.length === 0) return new SetupError(`${reason} npm's messages above say why.`);
  return new SetupError(
    `${reason} SQLite (better-sqlite3) has to be compiled on this machine, and the C++ toolchain is incomplete: ${missing.join(', ')} not found. ` +
      `On Debian or Ubuntu: apt-get install ${missing.join(' ')}`,
  );
}

async function installPackages() {
  if (hasPackages()) return;
  logProgress(
    existsSync(STAMP) ? 'dependencies are older than the lockfile, bringing them up to date' : 'installing dependencies (npm ci), once',
  );
  copyBinding('made', 'kept');
  // `npm install` updates existing packages in seconds, while `npm ci` removes and writes all of them in minutes. Both run without scripts,
  // because the only necessary one compiles for minutes, and other work can be done meanwhile. Warnings are hidden, because the lockfile
  // has packages for several versions of Node, and users cannot do anything about them.
  // The build needs development packages, which npm would omit under NODE_ENV=production.
  const flags = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
  const isUpdated = existsSync(STAMP) && (await npm(['install', '--no-save', '--prefer-offline', ...flags])) && isLockedTree();
  if (!isUpdated && !(await npm(['ci', ...flags])))
    throw new SetupError("Installing the dependencies failed; npm's messages above say why.");
  writeStamp(null);
}

async function compileSqlite() {
  if (isInstalled()) return;
  if (needsBinding()) copyBinding('kept', 'made');
  if (needsBinding()) {
    logProgress('compiling SQLite (better-sqlite3), once');
    const headers = headersFolder();
    const isDone = await npm(['rebuild', COMPILED], {
      // Compilers need half as long again for node-gyp's -O3, and SQLite gets hardly any faster by it.
      CFLAGS: '-O2',
      ...(headers === null ? {} : { npm_config_nodedir: headers }),
    });
    const error = driverError();
    if (error !== null) throw compilerAdvice(isDone ? `SQLite's binding does not load: ${error}.` : 'Compiling SQLite failed.');
  }
  writeStamp(process.versions.modules);
}

/** @param {() => Promise<void>} work */
async function whileLocked(work) {
  if (isInstalled()) return;
  await withLock(
    join(WORK_DIR, 'install.lock'),
    (holder) => logProgress(`waiting for process ${holder.pid}, which is installing dependencies`),
    work,
  );
}

/** Installs the packages of the lockfile if they are missing. This is enough to build and to check sources, but not to start a node. */
export async function ensurePackages() {
  // Another process may hold the lock for minutes while it compiles SQLite.
  if (!isStamped(expectedPackages())) await whileLocked(installPackages);
}

/** Installs the packages of the lockfile and the binding of SQLite if any of them is missing. */
export const ensureInstalled = () =>
  whileLocked(async () => {
    await installPackages();
    await compileSqlite();
  });
