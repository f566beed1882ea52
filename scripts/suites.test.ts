import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

import { ROOT } from './install.mjs';
import { globsOf, isInCi, projectOf, suiteOf, testFiles } from './suites.mjs';
import { planOf } from './test-plan.mjs';

test.each([
  ['server/raft/reads.test.ts', 'unit', 'quick', true],
  ['server/raft/reads.ci.test.ts', 'unit', 'ci', true],
  ['server/raft/reads.long.property.test.ts', 'unit', 'long', false],
  ['server/raft/long.test.ts', 'unit', 'quick', true],
  ['server/cli/output.test.ts', 'cli', 'ci', true],
  ['server/http/door.api.test.ts', 'api', 'long', false],
  ['components/ui/menu.test.ts', 'unit', 'quick', true],
  ['components/ui/menu.test.tsx', 'components', 'ci', true],
  ['testing/architecture/docs.test.ts', 'architecture', 'static', true],
  ['testing/sim/seeds.quick.sim.test.ts', 'sim', 'quick', true],
  ['e2e/faults/kill.test.ts', 'faults', 'long', false],
  ['e2e/console/sign-in.ci.spec.ts', 'browser', 'ci', true],
  ['e2e/packages/trials/image.test.ts', 'trials', 'release', false],
  ['server/log/testing/log-store-suite.ts', undefined, undefined, false],
])('%s belongs to the project %s and the suite %s', (path, ...expected) => {
  expect([projectOf(path)?.name, suiteOf(path), isInCi(path)]).toEqual(expected);
});

test('Vitest gets the files of a project without those of the projects before it', () => {
  expect(globsOf('packages')).toEqual({
    include: ['e2e/packages/**/*.test.ts'],
    exclude: expect.arrayContaining(['e2e/packages/trials/**/*.test.ts']) as unknown,
  });
});

test('every test file runs in exactly one suite, or before a release', () => {
  const planned = ['static', 'quick', 'ci', 'long'].flatMap((suite) =>
    planOf(['--suite', suite]).stages.flatMap(({ files = [] }) => files),
  );
  const beforeRelease = testFiles().filter((file) => suiteOf(file) === 'release');
  expect([...planned, ...beforeRelease].toSorted()).toEqual(testFiles());
  expect(planned.length).toBeGreaterThan(500);
});

test('Vitest has every project but those of Playwright', () => {
  const config = readFileSync(join(ROOT, 'vitest.config.ts'), 'utf8');
  const configured = [...config.matchAll(/^ +project\('(\w+)'/gm)].map(([, name]) => name);
  expect(new Set([...configured, 'browser', 'firefox'])).toEqual(new Set(testFiles().map((file) => projectOf(file)?.name)));
});
