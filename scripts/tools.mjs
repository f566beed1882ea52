// Finds the programs that tests need, and installs those that are missing in this checkout. They never get into the system, and nothing is
// started.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

import { logProgress, WORK_DIR } from './install.mjs';
import { withLock } from './lock.mjs';

/**
 * Installs a tool in an empty folder, which the installer creates itself.
 * @callback Way
 * @param {Tool} tool
 * @param {string} home
 * @returns {Promise<string | null>} folder of the programs; null if the installer has failed
 */

/**
 * @typedef {object} Tool
 * @property {string} name package of conda-forge
 * @property {string} version version that is installed
 * @property {string} title what it is called in messages
 * @property {string} program one of its programs, which every installation has
 * @property {string} [probe] option with which that program exits successfully; `--help` by default
 * @property {string} variable environment variable that names the folder of its programs; nothing else is used then
 * @property {() => readonly string[]} folders folders where the system may have its programs
 * @property {() => readonly Way[]} ways ways to install it that this machine offers, best first
 * @property {string} advice what to install by hand where there is no way
 */

export const TOOLS = join(WORK_DIR, 'tools');
/** Limit for each command, most of which download something. */
export const STEP_MS_MAX = 300_000;
const DEBIAN_KEYS = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** Returns the folders in which the system looks for commands. */
export const onPath = () => (process.env['PATH'] ?? '').split(delimiter);

/** @param {readonly string[]} commands */
export const hasCommands = (...commands) => commands.every((command) => onPath().some((folder) => existsSync(join(folder, command))));

/**
 * Folder of an installation. It is named for the version that is required, so that another one is installed when that changes.
 * @param {Tool} tool
 * @param {string} tools
 */
const homeOf = ({ name, version }, tools) => join(tools, `${name}-${version}`);
/** Name of a link to the folder of the programs. It is made last, so an interrupted installation has none. */
const PROGRAMS = 'programs';

/**
 * Returns the folder of a tool's programs; null if there is none.
 * @param {Tool} tool
 * @param {string} [tools] where `installTool` has put it
 */
export function programsOf(tool, tools = TOOLS) {
  const chosen = process.env[tool.variable];
  const folders = chosen === undefined ? [...tool.folders(), join(homeOf(tool, tools), PROGRAMS)] : [chosen];
  return folders.find((folder) => existsSync(join(folder, tool.program))) ?? null;
}

/**
 * Runs a command while this process does other things.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd: string, env?: Record<string, string>, isQuiet?: boolean }} options
 * @returns {Promise<boolean>} whether it succeeded in time
 */
export async function succeeds(command, args, { cwd, env = {}, isQuiet = false }) {
  const child = spawn(command, args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'ignore', isQuiet ? 'ignore' : 2],
    // The option `timeout` would keep this process alive after a command that cannot be started.
    signal: AbortSignal.timeout(STEP_MS_MAX),
  });
  const end = () => child.kill();
  process.once('exit', end);
  try {
    const [status] = /** @type {[number | null]} */ (await once(child, 'exit'));
    return status === 0;
  } catch {
    return false;
  } finally {
    process.off('exit', end);
  }
}

/** @type {Way} */
async function installFromConda({ name, version }, home) {
  const cache = `${home}-cache`;
  rmSync(cache, { recursive: true, force: true });
  const args = ['create', '--yes', '--quiet', '--prefix', home, '--channel', 'conda-forge', '--override-channels', `${name}=${version}`];
  const env = { MAMBA_ROOT_PREFIX: cache, CONDA_PKGS_DIRS: join(cache, 'pkgs') };
  const isDone = await succeeds('micromamba', args, { cwd: dirname(home), env });
  rmSync(cache, { recursive: true, force: true });
  return isDone ? join(home, 'bin') : null;
}

/** Returns the conda-forge installer if this machine has micromamba. */
export const condaForge = () => (hasCommands('micromamba') ? [installFromConda] : []);

/**
 * Returns the Debian installer if this machine has apt-get.
 * @param {string} name a package whose programs run from any folder and need no other package
 * @param {string} [folder] where the package has its programs
 * @returns {readonly Way[]}
 */
export const debian = (name, folder = 'usr/bin') =>
  hasCommands('apt-get', 'dpkg-deb') ? [async (_tool, home) => unpackFromDebian(['download', name], folder, home)] : [];

/**
 * Returns the Debian installer for a program that needs libraries or Perl modules which this machine may lack. They are unpacked beside it,
 * and a script takes the program's place to name their folders.
 * @param {string | readonly string[]} names
 * @param {string} folder
 * @param {{ withRecommends?: boolean }} [options]
 * @returns {readonly Way[]}
 */
export function debianWithLibraries(names, folder, { withRecommends = false } = {}) {
  /** @type {Way} */
  const installer = async ({ program }, home) => {
    const options = ['-o', `Dir::Cache::archives=${home}`, '-o', 'Debug::NoLocking=true'];
    const recommends = withRecommends ? '--install-recommends' : '--no-install-recommends';
    const request = [...options, 'install', '--download-only', '--reinstall', recommends, ...[names].flat()];
    const programs = await unpackFromDebian(request, folder, home);
    if (programs === null) return null;
    const usr = `"${join(home, 'root', 'usr')}"`;
    const libraries = `LD_LIBRARY_PATH=$(echo ${usr}/lib/*-linux-gnu*)`;
    const modules = `PERL5LIB=${usr}/share/perl5:$(echo ${usr}/lib/*-linux-gnu*/perl5/*)`;
    wrap(join(programs, program), `${libraries} ${modules} exec`);
    return programs;
  };
  return hasCommands('apt-get', 'dpkg-deb') ? [installer] : [];
}

/**
 * Returns the installer for a package of other suites of Debian than this machine's. It takes the tool's version, or one that continues it,
 * from this machine's mirror. The program runs with the libraries of those suites, including their C library.
 * @param {readonly string[]} suites
 * @param {string} name
 * @param {string} folder
 * @returns {readonly Way[]}
 */
export function debianSuites(suites, name, folder) {
  /** @type {Way} */
  const installer = async ({ program, version }, home) => {
    const uris = execFileSync('apt-get', ['update', '--print-uris'], { encoding: 'utf8' });
    const [, mirror] = /^'(\S+\/debian)\/dists\//m.exec(uris) ?? [];
    if (mirror === undefined) return null;
    mkdirSync(join(home, 'lists', 'partial'), { recursive: true });
    writeFileSync(join(home, 'sources.list'), suites.map((suite) => `deb [signed-by=${DEBIAN_KEYS}] ${mirror} ${suite} main\n`).join(''));
    const options = [
      `Dir::Etc::SourceList=${join(home, 'sources.list')}`,
      'Dir::Etc::SourceParts=-',
      `Dir::State::lists=${join(home, 'lists')}`,
      // With nothing installed, apt-get downloads every dependency.
      'Dir::State::status=/dev/null',
      `Dir::Cache=${home}`,
      `Dir::Cache::archives=${home}`,
      'Debug::NoLocking=true',
    ].flatMap((option) => ['-o', option]);
    if (!(await succeeds('apt-get', ['-qq', ...options, 'update'], { cwd: home }))) return null;
    const request = [...options, 'install', '--download-only', '--no-install-recommends', `${name}=${version}.*`];
    const programs = await unpackFromDebian(request, folder, home);
    if (programs === null) return null;
    const loader = `"$(find "${join(home, 'root')}" -type f -name 'ld-linux*')"`;
    const libraries = `$(printf %s: "${join(home, 'root')}"/lib/*-linux-gnu* "${join(home, 'root')}"/usr/lib/*-linux-gnu*)`;
    wrap(join(programs, program), `libraries=${libraries}\nexec ${loader} --library-path "\${libraries%:}"`);
    return programs;
  };
  return hasCommands('apt-get', 'dpkg-deb') ? [installer] : [];
}

/**
 * Puts a shell script in the place of a program.
 * @param {string} path
 * @param {string} start what precedes the program's path and arguments in the script
 */
function wrap(path, start) {
  renameSync(path, `${path}.real`);
  writeFileSync(path, `#!/bin/sh\n${start} "${path}.real" "$@"\n`, { mode: 0o755 });
}

/**
 * @param {readonly string[]} request arguments with which apt-get puts packages into `home`
 * @param {string} folder
 * @param {string} home
 */
async function unpackFromDebian(request, folder, home) {
  mkdirSync(join(home, 'lists', 'partial'), { recursive: true });
  // A new machine has no lists of packages yet. They are downloaded to a folder of this installation, which needs no rights.
  const own = ['-o', `Dir::State::lists=${join(home, 'lists')}`, '-o', `Dir::Cache=${home}`];
  const download = (/** @type {readonly string[]} */ options) => succeeds('apt-get', ['-qq', ...options, ...request], { cwd: home });
  const isDownloaded =
    (await download([])) || ((await succeeds('apt-get', ['-qq', ...own, 'update'], { cwd: home })) && (await download(own)));
  const files = readdirSync(home).filter((each) => each.endsWith('.deb'));
  if (!isDownloaded || files.length === 0) return null;
  for (const file of files) if (!(await succeeds('dpkg-deb', ['-x', file, 'root'], { cwd: home }))) return null;
  for (const each of readdirSync(home)) if (each !== 'root') rmSync(join(home, each), { recursive: true });
  return join(home, 'root', folder);
}

/**
 * @param {Tool} tool
 * @param {string} home
 */
async function install(tool, home) {
  const installers = tool.ways();
  if (installers.length > 0) logProgress(`installing ${tool.title} for the tests, in ${home}`);
  for (const installer of installers) {
    rmSync(home, { recursive: true, force: true });
    const programs = await installer(tool, home);
    if (programs === null || !(await succeeds(join(programs, tool.program), [tool.probe ?? '--help'], { cwd: home, isQuiet: true })))
      continue;
    symlinkSync(programs, join(home, PROGRAMS));
    return;
  }
  rmSync(home, { recursive: true, force: true });
}

/**
 * Installs this version of a tool in the checkout, unless it is there, no matter what the system has.
 * @param {Tool} tool
 * @param {string} [tools] folder in which it is installed, in a folder of its own
 * @returns {Promise<string | null>} folder of the programs; null if that is impossible
 */
export async function installTool(tool, tools = TOOLS) {
  const home = homeOf(tool, tools);
  const programs = join(home, PROGRAMS);
  const isInstalled = () => existsSync(join(programs, tool.program));
  await withLock(
    `${home}.lock`,
    (holder) => logProgress(`waiting for process ${holder.pid}, which is installing ${tool.title}`),
    async () => {
      if (!isInstalled()) await install(tool, home);
    },
  );
  return isInstalled() ? programs : null;
}

/**
 * Installs a tool if there is none. If that is impossible, it says so and resolves to null, because the tests then report how many of them
 * were left out.
 *
 * @param {Tool} tool
 * @param {string} [tools]
 * @returns {Promise<string | null>} folder of the programs
 */
export async function ensureTool(tool, tools = TOOLS) {
  const isChosen = process.env[tool.variable] !== undefined;
  const programs = programsOf(tool, tools) ?? (isChosen ? null : await installTool(tool, tools));
  if (programs !== null) return programs;
  const advice = `${tool.advice}, or name the folder of its programs in ${tool.variable}`;
  logProgress(`the tests with ${tool.title} are left out, because there is no \`${tool.program}\`: ${advice}`);
  return null;
}
