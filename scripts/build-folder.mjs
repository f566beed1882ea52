// Gives each build a folder of its own to run nodes from. Nodes load threads and pages long after their start, so they must not see the files
// that a later build or `npm pack` writes to dist/ and .next/.

import { createHash } from 'node:crypto';
import { constants, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

import { stampFile } from './build.mjs';
import { ROOT, WORK_DIR } from './install.mjs';
import { isAlive, startOf, withLock } from './lock.mjs';
import { readStamp } from './stamp.mjs';

/** @typedef {import('./build.mjs').Part} Part */

const BUILDS = join(WORK_DIR, 'builds');
const OUTPUTS = { server: 'dist', web: '.next' };
const EXCLUDED = /^dist\/node_modules$|^\.next\/(?:cache|build|dev|.*\.map|.*\.nft\.json)$/;

/** Whether a process that runs from a build is alive. @param {string} folder */
function isInUse(folder) {
  const users = join(folder, 'users');
  return (
    existsSync(users) && readdirSync(users).some((pid) => isAlive({ pid: Number(pid), startedAt: readFileSync(join(users, pid), 'utf8') }))
  );
}

/** @param {readonly Part[]} parts */
function acquireFolder(parts) {
  // A build has no stamp if its sources changed meanwhile.
  const stamps = parts.map((part) => readStamp(stampFile(part))?.contentHash ?? String(Date.now()));
  const folder = join(BUILDS, createHash('sha256').update(stamps.join()).digest('hex').slice(0, 12));
  if (!existsSync(folder)) {
    mkdirSync(BUILDS, { recursive: true });
    for (const name of readdirSync(BUILDS)) if (!isInUse(join(BUILDS, name))) rmSync(join(BUILDS, name), { recursive: true });
    const draft = `${folder}.new`;
    mkdirSync(join(draft, 'users'), { recursive: true });
    for (const path of ['package.json', ...parts.map((part) => OUTPUTS[part])])
      cpSync(join(ROOT, path), join(draft, path), {
        recursive: true,
        mode: constants.COPYFILE_FICLONE,
        filter: (file) => !EXCLUDED.test(relative(ROOT, file)),
      });
    renameSync(draft, folder);
  }
  const pidFile = join(folder, 'users', String(process.pid));
  writeFileSync(pidFile, startOf(process.pid));
  process.once('exit', () => rmSync(pidFile, { force: true }));
  return folder;
}

/**
 * Returns the folder of the current build, which stays until this process ends. A user who cannot write to the checkout gets the checkout.
 * @param {readonly Part[]} parts
 * @returns {Promise<string>}
 */
export async function buildFolder(parts) {
  /** @param {readonly Part[]} rest parts whose build locks are not held yet @returns {Promise<string>} */
  const locked = async ([part, ...rest]) =>
    part === undefined
      ? acquireFolder(parts)
      : withLock(
          join(WORK_DIR, `${part}.lock`),
          () => undefined,
          async () => locked(rest),
        );
  try {
    return await locked(parts);
  } catch (error) {
    if (['EROFS', 'EACCES', 'EPERM'].includes(/** @type {NodeJS.ErrnoException} */ (error).code ?? '')) return ROOT;
    throw error;
  }
}
