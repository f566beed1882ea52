// A lock between processes. It is free as soon as its holder has died.
//
// The lock is a numbered series of files `<name>.<n>`. The file with the highest number contains the holder, or says that the lock is free.
// To take the lock from a dead holder or after a release, a process creates the file with the next number, which only one process can do.
// Only the holder of a higher number removes the highest file. So a slow process that creates an outdated number always sees that it was
// overtaken.

import { linkSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 100;

/** @typedef {{ pid: number, startedAt: string }} Holder `startedAt` distinguishes the process from a later one with the same pid. */
/** @typedef {{ number: number, holder: Holder | null }} LockState `holder` is null when the lock is free. */

/**
 * Returns when a process started, in the kernel's own unit; '' if the system does not report it, or the process has exited.
 * @param {number} pid
 */
export function startOf(pid) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name of the command is in parentheses and may contain spaces. The start time is field 22, and so the 20th after the name.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}

/** @param {Holder} holder */
export function isAlive(holder) {
  try {
    process.kill(holder.pid, 0);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'ESRCH') return false;
  }
  const start = startOf(holder.pid);
  return start === '' || holder.startedAt === '' || start === holder.startedAt;
}

/**
 * @param {string} path
 * @returns {LockState}
 */
function stateOf(path) {
  const numbers = numbersOf(path);
  const number = Math.max(0, ...numbers);
  if (number === 0) return { number: 0, holder: null };
  try {
    const holder = /** @type {Holder | null} */ (JSON.parse(readFileSync(`${path}.${number}`, 'utf8')));
    return { number, holder: holder === null || !isAlive(holder) ? null : holder };
  } catch (error) {
    // The file was removed after the folder was listed, so somebody holds a higher number now.
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'ENOENT') return stateOf(path);
    throw error;
  }
}

/** @param {string} path */
function numbersOf(path) {
  const prefix = `${basename(path)}.`;
  const numbers = [];
  for (const name of readdirSync(dirname(path))) {
    const number = name.startsWith(prefix) ? name.slice(prefix.length) : '';
    if (/^\d+$/.test(number)) numbers.push(Number(number));
  }
  return numbers;
}

/**
 * Tries once to take the lock.
 * @param {string} path
 * @returns {{ release: () => void } | { heldBy: Holder } | null} null if another process was faster; the caller must try again
 */
function tryLock(path) {
  const { number, holder } = stateOf(path);
  if (holder !== null) return { heldBy: holder };
  const ownNumber = number + 1;
  const draft = join(dirname(path), `.${basename(path)}-${process.pid}-${ownNumber}`);
  writeFileSync(draft, JSON.stringify({ pid: process.pid, startedAt: startOf(process.pid) }));
  try {
    linkSync(draft, `${path}.${ownNumber}`);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'EEXIST') return null;
    throw error;
  } finally {
    rmSync(draft, { force: true });
  }
  if (Math.max(...numbersOf(path)) > ownNumber) {
    rmSync(`${path}.${ownNumber}`, { force: true });
    return null;
  }
  for (const older of numbersOf(path)) if (older < ownNumber) rmSync(`${path}.${older}`, { force: true });
  const release = () => {
    writeFileSync(draft, 'null');
    renameSync(draft, `${path}.${ownNumber}`);
  };
  return { release };
}

/**
 * Runs `work` while holding the lock. Waits for the lock as long as its holder lives.
 *
 * @template T
 * @param {string} path start of the names of the lock's files; their directory is created
 * @param {(holder: Holder) => void} onWait called once if somebody else holds the lock
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function withLock(path, onWait, work) {
  mkdirSync(dirname(path), { recursive: true });
  let hasNotified = false;
  for (;;) {
    const attempt = tryLock(path);
    if (attempt !== null && 'release' in attempt) {
      try {
        return await work();
      } finally {
        attempt.release();
      }
    }
    if (attempt !== null && !hasNotified) {
      hasNotified = true;
      onWait(attempt.heldBy);
    }
    await sleep(POLL_MS);
  }
}
