import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { walkFolder } from './walk.ts';

let base: string;
const env = { PATH: process.env['PATH'], NODE_ENV: 'test', GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' } as const;
beforeAll(() => {
  base = mkdtempSync(join(tmpdir(), 'confman-walk-'));
  execFileSync('git', ['init', '--quiet', base], { env });
});
afterAll(() => rmSync(base, { recursive: true }));

/** Writes a tree with the same rules for git and for Confman, and compares the files that both leave. */
function expectAsGit(files: readonly string[], rules: readonly (readonly [string, string])[]): readonly string[] {
  const root = mkdtempSync(join(base, 'tree-'));
  const ignoreFiles = rules.flatMap(([folder, text]) => [`${folder}.gitignore`, `${folder}.confmanignore`].map((path) => [path, text]));
  for (const [path = '', text = ''] of [...files.map((file) => [file]), ...ignoreFiles]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const git = spawnSync('git', ['check-ignore', '--stdin', '-z'], { cwd: root, env, input: files.join('\0'), encoding: 'utf8' });
  expect([0, 1]).toContain(git.status);
  const ignored = new Set(git.stdout.split('\0'));
  const kept = files.filter((file) => !ignored.has(file));
  const walked = walkFolder(root);
  expect(walked.paths.filter((path) => !path.endsWith('.gitignore')).toSorted(), JSON.stringify(rules)).toEqual(kept.toSorted());
  expect(files.filter((file) => !walked.ignores(file))).toEqual(kept);
  return kept;
}

test('a deeper ignore file includes a folder again, and the other outer rules still apply in it', () => {
  const rules = [
    ['', 'build/\n*.md\n'],
    ['shop/', '!build/\n'],
  ] as const;
  expect(expectAsGit(['build/k', 'shop/build/k', 'shop/build/notes.md'], rules)).toEqual(['shop/build/k']);
});

test('leaves the files that git check-ignore leaves', () => {
  const folders = ['', 'a/', 'b/', 'a/a/', 'a/b/', 'b/a/', 'a/b/a/', 'a/b/c d/'];
  const files = folders.flatMap((folder) => ['k', 'x.md', '#k', 'K'].map((name) => folder + name));
  const segment = fc.constantFrom('a', 'a', 'b', 'b', 'k', '*', '**', '*.md', '?', '[ab]', '[!a]', 'c d', String.raw`\#k`, '#k');
  const pattern = fc
    .tuple(fc.constantFrom('', '!'), fc.constantFrom('', '', '/'), fc.array(segment, { minLength: 1, maxLength: 3 }))
    .chain(([not, anchor, segments]) => fc.constantFrom('', '', '/', ' ').map((end) => not + anchor + segments.join('/') + end));
  const text = fc.tuple(fc.array(pattern, { maxLength: 4 }), fc.constantFrom('\n', '\r\n')).map(([lines, end]) => lines.join(end) + end);
  const trees = fc.tuple(...['', 'a/', 'a/b/'].map((folder) => text.map((each) => [folder, each] as const)));
  const kept = fc.sample(trees, { seed: 20_261, numRuns: 100 }).map((rules) => expectAsGit(files, rules).length);
  // Rules that exclude everything or nothing would prove little.
  expect(kept.filter((count) => count > 0 && count < files.length).length).toBeGreaterThan(30);
});
