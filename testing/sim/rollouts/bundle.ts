/** Loads the simulation of a fleet: the product's code, bundled with the simulated system in place of the real one. */
import { dirname, join, relative, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { ROOT, buildAndLoad } from '../bundled.ts';
import { type Change, loadMutant } from '../mutant-simulation.ts';
import type * as Runs from './runs.ts';

const ENTRY = 'testing/sim/rollouts/runs.ts';
const SYSTEM = join(import.meta.dirname, 'system');
const PACKAGES = /^(?:fastify|node:(?:fs|fs\/promises|https?|net|tls|dns|dns\/promises|child_process|worker_threads|timers\/promises))$/;
const FILES = new Set([
  'lib/client/node/http-fetch.ts',
  'server/cli/commands/applications/run/program.ts',
  'server/features/rollouts/metrics/post-query.ts',
  'server/services/outbound/send.ts',
]);
/** The state machine loads SQLite from the real disk. */
const REAL = /^server\/libraries\/sqlite\//;

const fromRoot = (path: string): string => relative(ROOT, path).split(sep).join('/');

export const simulatedSystem: Plugin = {
  name: 'simulated-system',
  setup: (bundle) => {
    bundle.initialOptions.inject = [join(SYSTEM, 'globals.ts')];
    bundle.onResolve({ filter: PACKAGES }, ({ path, importer }) => (REAL.test(fromRoot(importer)) ? null : { path, namespace: 'system' }));
    bundle.onResolve({ filter: /\/(?:http-fetch|program|post-query|send)\.ts$/ }, ({ path, importer }) =>
      FILES.has(fromRoot(join(dirname(importer), path))) ? { path: path.replace(/.*\//, ''), namespace: 'system' } : null,
    );
    // As CommonJS, a module need not have every name that is imported from it.
    bundle.onLoad({ filter: /./, namespace: 'system' }, ({ path }) => ({
      contents: `const all = require('./modules.ts').MODULES['${path}']; module.exports = Object.assign(all?.default ?? {}, all);`,
      resolveDir: SYSTEM,
    }));
  },
};

/** Lets a source and its consumer roll out at once. Instances meet that if a link is made during rollouts. */
export const LINKED_OVERLAPS: Change = {
  name: 'linked rollouts that overlap',
  file: 'server/features/change-requests/queue.ts',
  find: '[...rules.sources(namespace), ...rules.consumers(namespace)]',
  put: '[]',
};

/** Node.js compiles and optimises it once for all test files of a process. */
let unchanged: Promise<typeof Runs> | undefined;

export async function loadFleet(mutant?: Change): Promise<typeof Runs> {
  return mutant === undefined ? (unchanged ??= buildAndLoad(ENTRY, [simulatedSystem])) : loadMutant(ENTRY, mutant, [simulatedSystem]);
}
