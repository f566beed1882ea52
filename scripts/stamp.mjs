// Decides whether a build is older than its sources, without git and without relying only on times. Files with the same size and
// modification time are unchanged. Otherwise their contents decide.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * @typedef {object} Stamp
 * @property {string} contentHash over names and contents of all inputs
 * @property {Record<string, [sizeBytes: number, mtimeMs: number]>} inputs by path relative to the root
 * @property {string[]} outputs paths relative to the root which must exist
 */

/**
 * @param {string} root
 * @param {readonly string[]} inputs
 */
export function contentHashOf(root, inputs) {
  const hash = createHash('sha256');
  for (const input of inputs.toSorted()) {
    hash.update(`${input}\0`);
    hash.update(
      createHash('sha256')
        .update(readFileSync(join(root, input)))
        .digest(),
    );
  }
  return hash.digest('hex');
}

/** @param {string} path */
function statOf(path) {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat === undefined ? undefined : /** @type {[number, number]} */ ([stat.size, stat.mtimeMs]);
}

/**
 * @param {string} file
 * @returns {Stamp | null} null when there is none, or none that can be read
 */
export function readStamp(file) {
  try {
    return /** @type {Stamp} */ (JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    return null;
  }
}

/**
 * @param {string} file
 * @param {Stamp} stamp
 */
function saveStamp(file, stamp) {
  mkdirSync(dirname(file), { recursive: true });
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, JSON.stringify(stamp));
  renameSync(draft, file);
}

/**
 * Records that `outputs` were built from the current `inputs`.
 *
 * @param {string} root
 * @param {string} file the stamp
 * @param {{ inputs: readonly string[], outputs: readonly string[], startedAtMs: number }} built if an input was changed after
 *   `startedAtMs`, it is unknown which version was built, so no stamp is written and the next check builds again
 */
export function writeStamp(root, file, { inputs, outputs, startedAtMs }) {
  /** @type {Stamp['inputs']} */
  const stats = {};
  for (const input of inputs) {
    const stat = statOf(join(root, input));
    if (stat === undefined || stat[1] >= startedAtMs) return dropStamp(file);
    stats[input] = stat;
  }
  saveStamp(file, { contentHash: contentHashOf(root, inputs), inputs: stats, outputs: [...outputs] });
}

/** @param {string} file */
export function dropStamp(file) {
  rmSync(file, { force: true });
}

/**
 * Returns why the outputs have to be built again; null if they are up to date.
 *
 * @param {string} root
 * @param {string} file the stamp
 * @param {readonly string[]} present inputs that exist now, even if the stamp does not contain them, such as new routes
 * @returns {string | null}
 */
export function whyStale(root, file, present) {
  const stamp = readStamp(file);
  if (stamp === null) return 'not built yet';
  // This runs before every command of a checkout, where `join` and needless `stat` calls on thousands of files show.
  for (const output of stamp.outputs) if (!existsSync(`${root}/${output}`)) return `${output} is missing`;
  for (const input of present) if (stamp.inputs[input] === undefined) return `${input} is new`;
  let touched = '';
  for (const [input, [sizeBytes, mtimeMs]] of Object.entries(stamp.inputs)) {
    const stat = statOf(`${root}/${input}`);
    if (stat === undefined) return `${input} is gone`;
    if (stat[0] !== sizeBytes) return `${input} has changed`;
    if (stat[1] !== mtimeMs) touched = input;
  }
  if (touched === '') return null;
  const inputs = Object.keys(stamp.inputs);
  if (contentHashOf(root, inputs) !== stamp.contentHash) return `${touched} has changed`;
  refresh(root, file, stamp);
  return null;
}

/**
 * Updates the times in a stamp if the contents are the same, for example after a checkout, so that the next check does not hash them. If
 * the folder is read-only, every check does.
 * @param {string} root
 * @param {string} file
 * @param {Stamp} stamp
 */
function refresh(root, file, stamp) {
  const inputs = Object.fromEntries(Object.entries(stamp.inputs).map(([input, old]) => [input, statOf(join(root, input)) ?? old]));
  try {
    saveStamp(file, { ...stamp, inputs });
  } catch (error) {
    if (!['EROFS', 'EACCES', 'EPERM'].includes(/** @type {NodeJS.ErrnoException} */ (error).code ?? '')) throw error;
  }
}

/**
 * Returns all files below a directory, relative to the root; none if the directory does not exist.
 * @param {string} root
 * @param {string} directory
 * @returns {string[]}
 */
export function filesUnder(root, directory) {
  if (statSync(join(root, directory), { throwIfNoEntry: false }) === undefined) return [];
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    return entry.isDirectory() ? filesUnder(root, path) : [path];
  });
}
