import { expect, test } from 'vitest';

import { describeTimings } from './timings.mjs';

test('the timings name the slow files of each stage, the nodes and the browser tests', () => {
  const processes = [
    { path: ['a.test.ts', 'one'], status: 'passed', ms: 9000 },
    { path: ['a.test.ts'], status: 'ended', ms: 12_000 },
    { path: ['fast.test.ts'], status: 'ended', ms: 100 },
    { path: ['killed.test.ts'], status: 'running' },
    { path: ['killed.test.ts', 'one'], status: 'passed', ms: 30_000 },
  ] as const;
  const browser = [
    { path: ['b.spec.ts', 'one'], status: 'running' },
    { path: ['b.spec.ts', 'one'], status: 'passed', ms: 6000 },
    { path: ['b.spec.ts', 'two'], status: 'failed', ms: 5000 },
    { path: ['outside tests'], status: 'failed' },
  ] as const;
  const text = describeTimings([
    { name: 'long-processes', events: processes, nodes: 7 },
    { name: 'long-browser', events: browser, nodes: 3 },
    { name: 'long-lint', events: [], nodes: 0 },
  ]);
  expect(text.replaceAll(/ +/g, ' ').split('\n').slice(1)).toEqual([
    'long-processes 30 s killed.test.ts',
    'long-processes 12 s a.test.ts',
    'long-browser 11 s b.spec.ts',
    '',
    'nodes started: 10 (long-processes 7, long-browser 3)',
    'browser tests: 2',
  ]);
});
