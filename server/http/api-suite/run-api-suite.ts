/**
 * The conformance suite of the REST API. It knows only HTTP, so that it can test every cluster and both ways into the API. Names are
 * random, so that it can run on a cluster that others use.
 */
import { describe } from 'vitest';
import { accessSuite } from './access-suite.ts';
import { changeRequestsSuite } from './change-requests-suite.ts';
import { clockSuite } from './clock-suite.ts';
import { backupSuite } from './backup-suite.ts';
import { compareSuite } from './compare-suite.ts';
import { consistencySuite } from './consistency-suite.ts';
import { entriesSuite } from './entries-suite.ts';
import { batchSizeSuite, historySuite } from './history-suite.ts';
import { idempotencySuite } from './idempotency-suite.ts';
import { nodeSuite } from './node-suite.ts';
import { policiesSuite } from './policies-suite.ts';
import { openRoutesSuite, rolesSuite } from './permissions-suite.ts';
import { requestsSuite } from './requests-suite.ts';
import { resolvedSuite } from './resolved-suite.ts';
import { sessionsSuite } from './sessions-suite.ts';
import { streamsSuite } from './streams-suite.ts';
import { SuiteApi, type SuiteTarget } from '../testing/suite-api.ts';

/** The parts that differ between clusters: the entry point to the routes, the log, a real node's threads, or what serves the reads. */
type Part = 'listener' | 'log' | 'threads' | 'agent';

/** Each suite, with the parts that can break what it expects. Whatever a route decides alone is tested on one cluster. */
const SUITES: readonly (readonly [suite: (api: SuiteApi, target: SuiteTarget) => void, ...brokenBy: readonly Part[]])[] = [
  // Backups come first, while the state is small.
  [backupSuite, 'listener', 'log'],
  [entriesSuite, 'listener', 'threads', 'agent'],
  [historySuite, 'threads', 'agent'],
  [batchSizeSuite, 'log', 'agent'],
  [resolvedSuite, 'listener', 'agent'],
  [consistencySuite, 'listener', 'log', 'agent'],
  [clockSuite, 'log'],
  [requestsSuite, 'listener'],
  [idempotencySuite, 'log'],
  [accessSuite],
  [sessionsSuite, 'listener'],
  [nodeSuite],
  [policiesSuite],
  [changeRequestsSuite, 'log'],
  [compareSuite],
  [openRoutesSuite, 'listener'],
  [rolesSuite],
  [streamsSuite, 'listener', 'log'],
];

/** Whether every cluster runs the whole suite. That repeats much, and is no part of `npm test`. */
const isWhole = process.env['CONFMAN_WHOLE_SUITE'] === '1';

/**
 * Declares the suite. Call it at the top of a test file that starts `target`.
 *
 * @param parts declares only what these parts of the cluster can break; everything by default
 */
export function runApiSuite(target: SuiteTarget, ...parts: readonly Part[]): void {
  const api = new SuiteApi(target);
  describe(target.name, () => {
    for (const [suite, ...brokenBy] of SUITES)
      if ((isWhole && !parts.includes('agent')) || parts.length === 0 || parts.some((part) => brokenBy.includes(part))) suite(api, target);
  });
}
