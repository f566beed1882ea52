// `node scripts/timings.mjs [FOLDER]` prints where the time of the last test runs went, from their reports in .build/reports.

import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { WORK_DIR } from './install.mjs';
import { parseEvents } from './tally.mjs';

/** @typedef {import('./tally.mjs').TestEvent} TestEvent */
/** @typedef {{ name: string, events: readonly TestEvent[], nodes: number }} Report */

export const REPORTS = join(WORK_DIR, 'reports');
const FILES_PER_STAGE = 8;
const SLOW_MS = 10_000;

/**
 * Returns the slow files, the slowest first. Playwright reports no time of a file, so that is the sum of its tests.
 * @param {readonly TestEvent[]} events
 */
function slowFiles(events) {
  /** @type {Map<string, number>} */
  const times = new Map();
  for (const { path, ms } of events) {
    const [file = ''] = path;
    // The event of a file follows those of its tests.
    if (ms !== undefined) times.set(file, path.length === 1 ? ms : ms + (times.get(file) ?? 0));
  }
  return [...times].filter(([, ms]) => ms >= SLOW_MS).toSorted(([, a], [, b]) => b - a);
}

/** @param {readonly Report[]} reports one for each stage of each suite */
export function describeTimings(reports) {
  const files = reports.flatMap(({ name, events }) =>
    slowFiles(events)
      .slice(0, FILES_PER_STAGE)
      .map(([file, ms]) => `${name.padEnd(18)} ${(ms / 1000).toFixed(0).padStart(5)} s  ${file}`),
  );
  const withNodes = reports.filter(({ nodes }) => nodes > 0);
  const nodeCount = withNodes.reduce((sum, { nodes }) => sum + nodes, 0);
  const byStage = withNodes.map(({ name, nodes }) => `${name} ${nodes}`).join(', ');
  const browserTests = reports
    .filter(({ name }) => name.endsWith('-browser'))
    .flatMap(({ events }) => events.filter(({ path, status }) => path.length > 1 && status !== 'running'));
  return [
    '── slowest files of each stage',
    ...files,
    '',
    `nodes started: ${nodeCount}${nodeCount > 0 ? ` (${byStage})` : ''}`,
    `browser tests: ${browserTests.length}`,
  ].join('\n');
}

/** @param {string} folder @returns {Report[]} */
function readReports(folder) {
  const read = (/** @type {string} */ file) => (existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : '');
  const names = readdirSync(folder).flatMap((file) => /^.+(?=\.jsonl$)/.exec(file) ?? []);
  return names.map((name) => ({ name, events: parseEvents(read(`${name}.jsonl`)), nodes: read(`${name}.nodes`).split('\n').length - 1 }));
}

if (existsSync(process.argv[1] ?? '') && realpathSync(process.argv[1] ?? '') === fileURLToPath(import.meta.url)) {
  const folder = process.argv[2] ?? REPORTS;
  if (existsSync(folder)) console.log(describeTimings(readReports(folder)));
  else {
    console.error(`there are no reports in ${folder}`);
    process.exitCode = 1;
  }
}
