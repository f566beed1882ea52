import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

import { ROOT } from './install.mjs';
import { STAGES } from './stages.mjs';
import { filesOf, LONG_SELECTION, ON_PROCESSES, QUICK } from './suites.mjs';

const featuresIn = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !['ui', 'shell', 'testing'].includes(entry.name))
    .map(({ name }) => name)
    .toSorted();

test('every listed file or folder exists', () => {
  const paths = Object.values(QUICK).flatMap((files) => files.map((file) => file.replace(/\*.*/, '')));
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

test.each(Object.entries(LONG_SELECTION))('the long suite runs a selection of %s, and a release check runs all of it', (name, files) => {
  const project = { name, include: ['e2e/**'], exclude: [] };
  expect(files.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
  expect(filesOf(project, 'long').include).toEqual(files);
  expect(filesOf(project, 'all').include).toEqual(project.include);
  expect(readFileSync(join(ROOT, 'scripts/test-release.mjs'), 'utf8')).toMatch(new RegExp(`(--suite all --only |run test:)${name}'`));
});

test('the quick files are excluded from the long suite, which has all the rest', () => {
  const project = { name: 'sim', include: ['testing/sim/**'], exclude: ['dist'] };
  const files = QUICK['sim']!;
  expect(filesOf(project, 'quick')).toEqual({ include: files, exclude: ['dist'] });
  expect(filesOf(project, 'long')).toEqual({ include: ['testing/sim/**'], exclude: ['dist', ...files] });
  expect(filesOf(project, 'all')).toEqual({ include: ['testing/sim/**'], exclude: ['dist'] });
});

test('a project that is split runs in both suites, and every other one in exactly one', () => {
  const config = readFileSync(join(ROOT, 'vitest.config.ts'), 'utf8');
  const projects = [...config.matchAll(/^ +project\('(\w+)'/gm)].map(([, name]) => name!).filter((name) => name !== 'trials');
  const runs = (name: string): number => [...STAGES.quick, ...STAGES.long].filter((stage) => stage.name === name).length;
  expect(projects).toEqual(expect.arrayContaining(Object.keys(QUICK)));
  expect(projects.map((name) => [name, runs(name)])).toEqual(projects.map((name) => [name, name in QUICK ? 2 : 1]));
});

test('the two suites together have every stage', () => {
  expect(new Set([...STAGES.quick, ...STAGES.long].map(({ name }) => name))).toEqual(new Set(STAGES.all.map(({ name }) => name)));
});

test('the quick suite tests every feature of the server on real processes', () => {
  expect(Object.keys(ON_PROCESSES).toSorted()).toEqual(featuresIn('server/features'));
});

test('the quick suite tests every feature of the console in a browser', () => {
  const specs = ['e2e/console', 'e2e/failover'].flatMap((folder) =>
    readdirSync(join(ROOT, folder)).map((file) => join(ROOT, folder, file)),
  );
  const tags = specs.flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/'@quick:([\w-]+)'/g)].map(([, feature]) => feature!));
  expect([...new Set(tags)].toSorted()).toEqual(featuresIn('components'));
});
