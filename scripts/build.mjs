// Builds the two parts of Confman, each only if it is older than its sources:
//   server   esbuild bundles of the entry points, in dist/
//   web      the Next.js app, in .next/
// The parts do not wait for each other. Each has its own lock, so a command line client never waits for a web build.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { ensureInstalled, ensurePackages, ROOT, logProgress, SetupError, WORK_DIR } from './install.mjs';
import { withLock } from './lock.mjs';
import { filesUnder, whyStale } from './stamp.mjs';

/** @typedef {'server' | 'web'} Part */
/** @type {readonly Part[]} */
export const PARTS = ['server', 'web'];

/** @param {Part} part */
export const stampFile = (part) => join(WORK_DIR, `${part}.stamp.json`);

/** The server's entry points: name of the bundle in dist/ -> source file. */
export function entryPoints() {
  return /** @type {Record<string, string>} */ (JSON.parse(readFileSync(join(ROOT, 'scripts', 'entry-points.json'), 'utf8')));
}

/** Returns routes and public files, which Next finds by their paths. */
export function routeAndPublicFiles() {
  return ['app', 'public'].flatMap((directory) => filesUnder(ROOT, directory)).filter((file) => !/\.test\.tsx?$|\.md$/.test(file));
}

/** @param {Part} part */
function whyPartStale(part) {
  // Files that no other file imports. A new one makes the build stale even though no known input has changed.
  const present = part === 'web' ? routeAndPublicFiles() : Object.values(entryPoints()).filter((file) => existsSync(join(ROOT, file)));
  return whyStale(ROOT, stampFile(part), present);
}

/**
 * @param {readonly Part[]} parts
 * @returns {boolean} whether all of them are built and up to date
 */
export function isBuilt(parts) {
  return parts.every((part) => whyPartStale(part) === null);
}

/** @param {Part} part */
async function run(part) {
  // The channel notifies the build when this process has been killed.
  const child = spawn(process.execPath, [join(ROOT, 'scripts', `build-${part}.mjs`)], { cwd: ROOT, stdio: ['ignore', 2, 2, 'ipc'] });
  const [status, signal] = /** @type {[number | null, string | null]} */ (await once(child, 'exit'));
  if (status !== 0) throw new SetupError(`Building the ${part} failed (${status ?? signal}); the messages above say why.`);
}

/**
 * Builds a part if it is missing or older than its sources.
 * @param {Part} part
 */
export async function ensurePart(part) {
  if (whyPartStale(part) === null) return;
  await withLock(
    join(WORK_DIR, `${part}.lock`),
    (holder) => logProgress(`waiting for process ${holder.pid}, which is building the ${part}`),
    async () => {
      const reason = whyPartStale(part);
      if (reason === null) return;
      logProgress(`building the ${part} (${reason})`);
      const startedAtMs = Date.now();
      await run(part);
      logProgress(`built the ${part} in ${((Date.now() - startedAtMs) / 1000).toFixed(1)} s`);
    },
  );
}

/**
 * Installs packages and builds parts that are missing or older than their sources.
 * @param {readonly Part[]} parts
 */
export async function ensureBuilt(parts) {
  await ensurePackages();
  // The builds run at the same time as the installation, because they do not need the binding that may take minutes to compile.
  const results = await Promise.allSettled([ensureInstalled(), ...parts.map(ensurePart)]);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** @param {readonly string[]} args */
function partsOf(args) {
  if (args.length === 0) return PARTS;
  const part = PARTS.find((known) => known === args[1]);
  if (args[0] !== '--only' || args.length !== 2 || part === undefined) throw new SetupError('usage: npm run build [-- --only server|web]');
  return [part];
}

if (existsSync(process.argv[1] ?? '') && realpathSync(process.argv[1] ?? '') === fileURLToPath(import.meta.url)) {
  try {
    await ensureBuilt(partsOf(process.argv.slice(2)));
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    logProgress(error.message);
    process.exitCode = 1;
  }
}
