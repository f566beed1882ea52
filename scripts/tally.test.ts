import { describe, expect, test } from 'vitest';

import { closingLine, failSkipped, reconcile, tallyPlaywright, tallyVitest } from './tally.mjs';

const GREEN = { passed: 3, failed: 0, skipped: 0, notes: [] };

const FAILED = {
  status: 'failed',
  title: 'keeps records',
  ancestorTitles: ['a log'],
  failureMessages: ['\u001B[31mexpected 1\u001B[39m\nto be 2'],
};

describe('tallyVitest', () => {
  test('counts a file that did not load as a failure', () => {
    const report = {
      numPassedTests: 2,
      numFailedTests: 1,
      numPendingTests: 0,
      numTodoTests: 0,
      testResults: [
        { name: 'a.test.ts', status: 'failed', assertionResults: [FAILED, { status: 'passed' }] },
        { name: 'b.test.ts', status: 'passed', assertionResults: [{ status: 'passed' }] },
        { name: 'c.test.ts', status: 'failed', message: 'no such module\nat …', assertionResults: [] },
      ],
    };
    expect(tallyVitest(report)).toEqual({
      passed: 2,
      failed: 2,
      skipped: 0,
      notes: ['a.test.ts › a log › keeps records\n  expected 1\n  to be 2', 'c.test.ts did not load: no such module'],
    });
  });

  test('names only some of very many failed tests', () => {
    const report = {
      numPassedTests: 0,
      numFailedTests: 500,
      numPendingTests: 0,
      numTodoTests: 0,
      testResults: [{ name: 'a.test.ts', status: 'failed', assertionResults: Array.from({ length: 500 }, () => FAILED) }],
    };
    const { notes } = tallyVitest(report);
    expect([notes.length, notes.at(-1)]).toEqual([21, '480 more failed']);
  });

  test('says what was needed by tests that were left out', () => {
    const skipped = { status: 'skipped', title: 'keeps records', ancestorTitles: ['with a database', 'a log'] };
    const report = {
      numPassedTests: 1,
      numFailedTests: 0,
      numPendingTests: 2,
      numTodoTests: 0,
      testResults: [{ name: 'a.test.ts', status: 'passed', assertionResults: [skipped, { status: 'passed' }, skipped] }],
    };
    expect(tallyVitest(report)).toEqual({ passed: 1, failed: 0, skipped: 2, notes: ['2 not run: with a database'] });
  });
});

describe('tallyPlaywright', () => {
  test('counts a flaky test and an error outside tests as failures', () => {
    const report = { stats: { expected: 5, unexpected: 1, flaky: 1, skipped: 2 }, errors: [{ message: 'no browser' }] };
    expect(tallyPlaywright(report)).toEqual({ passed: 5, failed: 3, skipped: 2, notes: ['no browser'] });
  });

  test('names the tests that failed, and those that passed only at the second attempt', () => {
    const results = [{ errors: [{ message: 'no button' }] }, { errors: [] }];
    const spec = (title: string, ok: boolean, status: string) => ({ title, ok, tests: [{ status, results }] });
    const specs = [spec('opens', false, 'unexpected'), spec('closes', true, 'flaky'), spec('stays', true, 'expected')];
    const report = {
      stats: { expected: 1, unexpected: 1, flaky: 1, skipped: 0 },
      suites: [{ title: 'a.spec.ts', suites: [{ title: 'a page', specs }] }],
    };
    expect(tallyPlaywright(report).notes).toEqual(['a.spec.ts › a page › opens\n  no button', 'a.spec.ts › a page › closes\n  no button']);
  });
});

describe('reconcile', () => {
  test('leaves a green run alone', () => {
    expect(reconcile(GREEN, 0)).toEqual(GREEN);
  });

  test('adds no second failure to a run that reported one', () => {
    const red = { ...GREEN, failed: 1 };
    expect(reconcile(red, 1)).toEqual(red);
  });

  test.each([
    { when: 'the runner failed with every test green', tally: GREEN, ending: 1 },
    { when: 'the runner was killed', tally: GREEN, ending: 'SIGKILL' },
    { when: 'it ran no test', tally: { ...GREEN, passed: 0 }, ending: 0 },
    { when: 'it only skipped tests', tally: { ...GREEN, passed: 0, skipped: 4 }, ending: 0 },
    { when: 'it left no report', tally: null, ending: 0 },
  ])('counts one failure when $when', ({ tally, ending }) => {
    const { failed, notes } = reconcile(tally, ending);
    expect(failed).toBe(1);
    expect(notes).toHaveLength(1);
  });
});

test('closes with the sums, and names skipped tests only when there are any', () => {
  expect(closingLine([GREEN, { ...GREEN, failed: 2 }])).toBe('6 passed, 2 failed');
  expect(closingLine([GREEN, { ...GREEN, skipped: 1 }])).toBe('6 passed, 0 failed, 1 skipped');
});

test('failSkipped counts skipped tests as failed, and keeps what they lack', () => {
  expect(failSkipped({ passed: 3, failed: 1, skipped: 2, notes: ['2 not run: with an etcd'] })).toEqual({
    passed: 3,
    failed: 3,
    skipped: 0,
    notes: ['2 not run: with an etcd', '2 skipped, which counts as a failure in this suite'],
  });
  expect(failSkipped(GREEN)).toEqual(GREEN);
});
