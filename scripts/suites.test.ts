import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

import { ROOT } from './install.mjs';
import { STAGES } from './stages.mjs';
import { filesOf, NIGHTLY, QUICK, SLOW } from './suites.mjs';

const projectsOf = (suite: keyof typeof STAGES): string[] => STAGES[suite].flatMap(({ name, projects }) => projects ?? [name]);

test('every listed file or folder exists', () => {
  const paths = [...Object.values(QUICK).flat(), ...SLOW, ...Object.keys(NIGHTLY)];
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

test('the long suite has every file that is neither quick nor nightly', () => {
  const project = { name: 'sim', include: ['testing/sim/**'], exclude: ['dist'] };
  const [files, exclude] = [QUICK['sim']!, ['dist', ...Object.keys(NIGHTLY)]];
  expect(filesOf(project, 'quick')).toEqual({ include: files, exclude });
  expect(filesOf(project, 'long')).toEqual({ include: ['testing/sim/**'], exclude: [...exclude, ...files] });
  expect(filesOf(project, 'all')).toEqual({ include: ['testing/sim/**'], exclude: ['dist'] });
});

test('the slow files of a quick folder are in the long suite alone', () => {
  const project = { name: 'unit', include: ['server/**'], exclude: [] };
  for (const files of [filesOf(project, 'quick').include, filesOf(project, 'long').exclude]) {
    expect(files).toContain('server/log/crash.test.ts');
    expect(files.filter((file) => SLOW.includes(file) || !/\.(?:test|spec)\.ts$/.test(file))).toEqual([]);
  }
});

test('a project that is split runs in both suites, and every other one in exactly one', () => {
  const config = readFileSync(join(ROOT, 'vitest.config.ts'), 'utf8');
  const projects = [...config.matchAll(/^ +project\('(\w+)'/gm)].map(([, name]) => name!).filter((name) => name !== 'trials');
  const runs = (name: string): number => [...projectsOf('quick'), ...projectsOf('long')].filter((each) => each === name).length;
  expect(projects).toEqual(expect.arrayContaining(Object.keys(QUICK)));
  expect(projects.map((name) => [name, runs(name)])).toEqual(projects.map((name) => [name, name in QUICK ? 2 : 1]));
});

test('the two suites together have every stage', () => {
  expect(new Set([...projectsOf('quick'), ...projectsOf('long')])).toEqual(new Set(projectsOf('all')));
});
