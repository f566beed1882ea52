// A reporter for Vitest and Playwright. It appends each event to the file CONFMAN_TEST_EVENTS at once, so that a run that is killed leaves
// its results so far, and shows what was still running.

import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';

import { ROOT } from './install.mjs';

/** @param {import('./tally.mjs').TestEvent} event */
const record = (event) => appendFileSync(process.env['CONFMAN_TEST_EVENTS'] ?? '', `${JSON.stringify(event)}\n`);

/** @param {import('vitest/node').TestModule} file */
const fileOf = ({ moduleId }) => relative(ROOT, moduleId);
/** @param {import('vitest/node').TestCase} test */
const vitestPath = (test) => [fileOf(test.module), ...test.fullName.split(' > ')];
/** @param {import('@playwright/test/reporter').TestCase} test */
const playwrightPath = (test) => [relative(ROOT, test.location.file), ...test.titlePath().slice(3)];

/** @param {{ message?: string | undefined, diff?: unknown } | undefined} error */
const messageOf = (error) => [error?.message, error?.diff].filter((part) => typeof part === 'string').join('\n');

export default class Reporter {
  /** @param {import('vitest/node').TestModule} file */
  onTestModuleQueued(file) {
    record({ path: [fileOf(file)], status: 'running' });
  }

  /** @param {import('vitest/node').TestCase} test */
  onTestCaseReady(test) {
    record({ path: vitestPath(test), status: 'running' });
  }

  /** @param {import('vitest/node').TestCase} test */
  onTestCaseResult(test) {
    const { state, errors } = test.result();
    const status = state === 'pending' ? 'skipped' : state;
    record({ path: vitestPath(test), status, message: messageOf(errors?.[0]), ms: test.diagnostic()?.duration ?? 0 });
  }

  /** @param {import('vitest/node').TestModule} file */
  onTestModuleEnd(file) {
    // These are errors outside tests: of loading the file, and of its hooks.
    const [error] = [file, ...file.children.allSuites()].flatMap((suite) => suite.errors());
    const { collectDuration, duration } = file.diagnostic();
    const status = error === undefined ? 'ended' : 'failed';
    record({ path: [fileOf(file)], status, message: messageOf(error), ms: collectDuration + duration });
  }

  /** @param {import('@playwright/test/reporter').TestCase} test */
  onTestBegin(test) {
    record({ path: playwrightPath(test), status: 'running' });
  }

  /**
   * @param {import('@playwright/test/reporter').TestCase} test
   * @param {import('@playwright/test/reporter').TestResult} result
   */
  onTestEnd(test, { status, error, duration }) {
    const counted = status === 'passed' || status === 'skipped' ? status : 'failed';
    record({ path: playwrightPath(test), status: counted, message: messageOf(error), ms: duration });
  }

  /** @param {import('@playwright/test/reporter').TestError} error */
  onError(error) {
    record({ path: ['outside tests'], status: 'failed', message: messageOf(error) });
  }
}
