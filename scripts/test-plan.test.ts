import { expect, test } from 'vitest';

import { commandFor, planOf } from './test-plan.mjs';

const files = [
  'components/webhooks/page.test.tsx',
  'e2e/console/layout.spec.ts',
  'e2e/faults/disk.test.ts',
  'e2e/faults/kill.ci.test.ts',
  'e2e/packages/trials/image.test.ts',
  'server/cli/commands/webhooks/put.long.test.ts',
  'server/features/webhooks/model.long.test.ts',
  'server/raft/reads.test.ts',
  'testing/architecture/docs.test.ts',
];

const plan = (line: string, changed: Record<string, string[]> = {}) =>
  planOf(line.match(/\S+/g) ?? [], { files, changedSince: (commit) => changed[commit] ?? [] });
const stagesOf = (...args: Parameters<typeof plan>) => plan(...args).stages.map((stage) => [stage.name, ...(stage.files ?? [])].join(' '));

test('a suite has the stages of its files, and builds only if one needs that', () => {
  expect(stagesOf('')).toEqual(['unit server/raft/reads.test.ts']);
  expect(stagesOf('--suite long')).toEqual([
    'build',
    'browser e2e/console/layout.spec.ts',
    'unit server/features/webhooks/model.long.test.ts',
    'cli server/cli/commands/webhooks/put.long.test.ts',
    'processes e2e/faults/disk.test.ts',
  ]);
  expect(stagesOf('--suite static').join()).toBe('build,audit,format,lint,dead,unshipped,architecture testing/architecture/docs.test.ts');
});

test('a stage, a project or a folder selects among the files of the suite', () => {
  for (const name of ['processes', 'faults', 'e2e/faults', './e2e/'])
    expect(stagesOf(`--suite ci ${name}`)).toEqual(['build', 'processes e2e/faults/kill.ci.test.ts']);
});

test('a file or a check runs whatever its suite is', () => {
  expect(stagesOf('lint e2e/faults/disk.test.ts')).toEqual(['build', 'lint', 'processes e2e/faults/disk.test.ts']);
  expect(plan('').programs).toEqual([]);
  expect(plan('e2e/faults/disk.test.ts').programs.map(({ title }) => title)).toContain('PostgreSQL');
});

test.each([
  'typo',
  'faults',
  'server/raf',
  'e2e/packages/trials/image.test.ts',
  '--suite all',
  '--suite toString',
  '--since main',
  '--only unit',
])('refuses %s instead of passing without a test', (line) => {
  expect(() => plan(line)).toThrow('usage: npm test');
});

test('the check has the tests in memory for the changed files, and does not build the console', () => {
  const changed = { main: ['server/features/webhooks/job.ts', 'e2e/faults/kill.ci.test.ts'] };
  const checks = ['format', 'lint', 'dead', 'unshipped', 'architecture testing/architecture/docs.test.ts'];
  expect(stagesOf('--suite check', changed)).toEqual(checks);
  expect(stagesOf('--suite check --since main', changed)).toEqual([
    'build',
    'components components/webhooks/page.test.tsx',
    'cli server/cli/commands/webhooks/put.long.test.ts',
    ...checks,
  ]);
  expect(plan('--suite check --since main', changed).stages[0]?.command.join(' ')).toContain('--only server');
});

test.each(['', '--strict', '--suite long', '--suite check'])(
  'the command that repeats a file of "%s" is as strict, and runs only it',
  (line) => {
    const again = commandFor(plan(line), ['server/raft/reads.test.ts']).replace('npm test -- ', '');
    expect([stagesOf(again), plan(again).isStrict]).toEqual([['unit server/raft/reads.test.ts'], line !== '']);
  },
);
