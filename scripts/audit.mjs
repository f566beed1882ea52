// Queries the registry for known vulnerabilities in the packages that ship. Exits with 0 if there are none, with 1 if there are some, and
// with NOT_RUN if the registry did not respond, because then nothing is known.

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

import { ROOT } from './install.mjs';

export const NOT_RUN = 75;

/** Severities that fail the suite. Findings below them are only reported. */
const FAILING = ['moderate', 'high', 'critical'];

/** @typedef {{ kind: 'clean' | 'found' | 'not-run', text: string }} Verdict */

/** @typedef {{ message?: string, vulnerabilities?: Record<string, { severity: string, range: string }> }} Report */

/** @typedef {{ dependencies?: Record<string, string>, bundled?: readonly string[] }} Manifest */
/** @typedef {{ packages: Record<string, { dependencies?: Record<string, string>, optionalDependencies?: Record<string, string> }> }} Lockfile */

/**
 * Returns the names of the packages that ship, as dependencies or inside the build, with all of their own dependencies. If a package is
 * installed in several versions, the dependencies of all of them count.
 *
 * @param {Manifest} manifest
 * @param {Lockfile} lockfile
 */
export function shippedPackages({ dependencies = {}, bundled = [] }, lockfile) {
  /** @type {Map<string, string[]>} */
  const dependsOn = new Map();
  for (const [path, found] of Object.entries(lockfile.packages)) {
    const name = path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length);
    const names = Object.keys({ ...found.dependencies, ...found.optionalDependencies });
    dependsOn.set(name, [...(dependsOn.get(name) ?? []), ...names]);
  }
  const shipped = new Set([...Object.keys(dependencies), ...bundled]);
  // The loop also visits the names that it adds to the set.
  for (const name of shipped) for (const next of dependsOn.get(name) ?? []) shipped.add(next);
  return shipped;
}

/**
 * @param {string} report output of `npm audit --json`
 * @param {ReadonlySet<string>} shipped names of packages; vulnerabilities in others do not affect the product
 * @returns {Verdict}
 */
export function checkAudit(report, shipped) {
  /** @type {Report} */
  let parsed;
  try {
    parsed = /** @type {Report} */ (JSON.parse(report));
  } catch {
    return { kind: 'not-run', text: 'npm audit left no report' };
  }
  const { vulnerabilities } = parsed;
  if (vulnerabilities === undefined)
    return { kind: 'not-run', text: `npm audit could not be answered: ${parsed.message ?? 'no reason given'}` };
  const known = Object.entries(vulnerabilities).filter(([name]) => shipped.has(name));
  const lines = known.map(([name, { severity, range }]) => `${severity}: ${name} ${range}`);
  if (known.some(([, { severity }]) => FAILING.includes(severity))) return { kind: 'found', text: lines.join('\n') };
  return { kind: 'clean', text: lines.length === 0 ? 'nothing is known against the packages that ship' : lines.join('\n') };
}

async function audit() {
  const read = (/** @type {string} */ file) => /** @type {unknown} */ (JSON.parse(readFileSync(join(ROOT, file), 'utf8')));
  const shipped = shippedPackages(/** @type {Manifest} */ (read('package.json')), /** @type {Lockfile} */ (read('package-lock.json')));
  const args = ['audit', '--json', '--fetch-retries=0', '--fetch-timeout=20000'];
  const child = spawn('npm', args, { cwd: ROOT, stdio: ['ignore', 'pipe', 'ignore'] });
  const failed = new Promise((resolve) => child.once('error', (error) => resolve(JSON.stringify({ message: error.message }))));
  const verdict = checkAudit(await Promise.race([text(child.stdout), /** @type {Promise<string>} */ (failed)]), shipped);
  console.log(verdict.text);
  return verdict.kind === 'clean' ? 0 : verdict.kind === 'found' ? 1 : NOT_RUN;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exitCode = await audit();
