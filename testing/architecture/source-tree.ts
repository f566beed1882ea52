import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Root directory of the checkout. */
export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** Directories without source files of this project. */
const NOT_OURS = new Set(['.git', 'node_modules', 'dist', '.next', '.build', '.confman', 'coverage', 'test-results', 'playwright-report']);
/** Files that tools generate. Git ignores them, so they are in no listing. */
const GENERATED = new Set(['next-env.d.ts']);

/** Text files by path relative to the root, with forward slashes. */
export type SourceTree = ReadonlyMap<string, string>;

const CODE = /\.(?:ts|tsx|mts|mjs)$/;
const TEXT =
  /\.(?:ts|tsx|mts|mjs|cjs|json|md|css|sh|yml|yaml|txt|html|svg)$|^confman$|^\.ci\/run$|(?:^|\/)\.[a-z]+(?:rc|ignore|attributes|config)$/;

/** Whether a file is code, which the import rules parse. */
export function isCode(path: string): boolean {
  return CODE.test(path);
}

/** Whether a file is a test, or used only by tests. */
export function isTest(path: string): boolean {
  return (
    /\.test\.tsx?$|-suite\.ts$|\/testing\.ts$|\/(?:testing|fixtures|testdata)\//.test(path) ||
    path.startsWith('e2e/') ||
    /^testing\/(?:sim|harness)\//.test(path)
  );
}

function* walk(directory: string): Generator<string> {
  for (const entry of readdirSync(join(ROOT, directory), { withFileTypes: true })) {
    if (NOT_OURS.has(entry.name)) continue;
    const path = directory === '' ? entry.name : `${directory}/${entry.name}`;
    if (entry.isDirectory()) yield* walk(path);
    else if (!GENERATED.has(path)) yield path;
  }
}

/** Reads every text file below the root that git does not ignore, by walking through the directories. */
export function readTree(): SourceTree {
  const tree = new Map<string, string>();
  for (const path of walk('')) if (TEXT.test(path)) tree.set(path, readFileSync(join(ROOT, path), 'utf8'));
  return tree;
}

/**
 * Returns the code files that git knows or would add. This checks the result of `readTree` independently. Files that are deleted but still
 * in the index are left out.
 *
 * @returns null outside a git checkout
 */
export function codeFilesByGit(): string[] | null {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
  try {
    const deleted = new Set(git('ls-files', '--deleted').split('\n'));
    const listed = git('ls-files', '--cached', '--others', '--exclude-standard').split('\n');
    return [...new Set(listed)].filter((path) => isCode(path) && !deleted.has(path));
  } catch {
    return null;
  }
}
