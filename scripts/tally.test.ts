import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';

import { until } from '../testing/harness/until.ts';
import { ROOT, WORK_DIR } from './install.mjs';
import { signalGroup } from './process-group.mjs';
import { closingLine, failSkipped, reconcile, tallyEvents, type TestEvent, unpassedFiles } from './tally.mjs';

const GREEN = { passed: 3, failed: 0, skipped: 0, notes: [] };

test('a run of Vitest that is killed leaves its results so far, and names what was still running', async () => {
  const root = mkdtempSync(join(WORK_DIR, 'tally-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    'vitest.config.mjs': 'export default { test: { globals: true, testTimeout: 0 } };',
    'broken.test.js': "throw new Error('no such module');",
    'hangs.test.js': `test('passes', () => {});
      test('fails', () => { throw new Error('no record'); });
      describe.runIf(false)('with a database', () => { test('reads', () => {}); });
      test('hangs', () => new Promise(() => {}));`,
    events: '',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
  const args = ['run', '--maxWorkers=2', `--reporter=${join(ROOT, 'scripts/reporter.mjs')}`];
  const env = { PATH: process.env['PATH'], NODE_ENV: 'test', CONFMAN_TEST_EVENTS: join(root, 'events') } as const;
  const child = spawn(join(ROOT, 'node_modules/.bin/vitest'), args, { cwd: root, env, detached: true, stdio: 'ignore' });
  const recorded = (): string => readFileSync(env.CONFMAN_TEST_EVENTS, 'utf8');
  try {
    await until('it hangs', () => recorded().includes('"hangs"') && recorded().includes('no such module'));
  } finally {
    signalGroup(child.pid!, 'SIGKILL');
    await once(child, 'exit');
  }
  const events = recorded().trim().split('\n');
  const { notes, ...counts } = tallyEvents(events.map((line) => JSON.parse(line) as TestEvent));
  expect(counts).toEqual({ passed: 1, failed: 3, skipped: 1 });
  expect(notes.map((note) => note.replace(/^.*\//, '')).toSorted()).toEqual([
    '1 not run: with a database',
    'broken.test.js\n  no such module',
    'hangs.test.js › fails\n  no record',
    'hangs.test.js › hangs\n  was still running',
  ]);
});

test('names a file that hangs outside its tests', () => {
  expect(tallyEvents([{ path: ['a.test.ts'], status: 'running' }]).notes).toEqual(['a.test.ts\n  was still running']);
});

test('names only some of very many failed tests', () => {
  const { notes } = tallyEvents(Array.from({ length: 500 }, () => ({ path: ['a.test.ts', 'fails'], status: 'failed' })));
  expect([notes.length, notes.at(-1)]).toEqual([21, '480 more failed']);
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

test('a test whose start is reported after its result has ended', () => {
  const path = ['a.test.ts', 'passes'];
  expect(
    tallyEvents([
      { path, status: 'passed' },
      { path, status: 'running' },
    ]),
  ).toMatchObject({ passed: 1, failed: 0 });
});

test('a second run repeats the files that failed, hung or never began, and those with skipped tests if that fails', () => {
  const events: TestEvent[] = [
    { path: ['good', 'a'], status: 'passed' },
    { path: ['bad', 'a'], status: 'passed' },
    { path: ['bad', 'b'], status: 'failed' },
    { path: ['hangs', 'a'], status: 'running' },
    { path: ['skips', 'a'], status: 'skipped' },
  ];
  const files = ['good', 'bad', 'hangs', 'skips', 'waits'];
  expect(unpassedFiles(files, events, false)).toEqual(['bad', 'hangs', 'waits']);
  expect(unpassedFiles(files, events, true)).toEqual(['bad', 'hangs', 'skips', 'waits']);
});

test('a file that was selected and has reported nothing is a failure', () => {
  const tally = tallyEvents([{ path: ['ran', 'a'], status: 'passed' }], ['ran', 'missed']);
  expect(tally).toEqual({ passed: 1, failed: 1, skipped: 0, notes: ['missed\n  did not run'] });
});
