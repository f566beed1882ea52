/**
 * Installs the packed files without access to the checkout: by a user who is not root, in a path with a space, and without install scripts.
 */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ensureNode, OTHER_LINES } from '../../scripts/nodes.mjs';
import { makePackages } from '../../scripts/package.mjs';
import { InstallDirectory, type Up, startUp } from './install-directory.ts';
import { Console } from './console.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const CONFMAN = 'project/node_modules/.bin/confman';
const QUIETLY = ['--ignore-scripts', '--no-audit', '--no-fund'];

/** The lines of Node.js other than the running one. They are installed before the tests are listed, which leaves out those without one. */
const others = await Promise.all(OTHER_LINES.map(async (line) => ({ line, node: await ensureNode(line) })));

let directory: InstallDirectory;
let files: { product: string; client: string };
let up: Up;
const confman = (): string => join(directory.dir, CONFMAN);
const installed = (): string => join(directory.dir, 'project/node_modules/@confman/confman');

/** Stands for a file of the previous build. */
const OLD_CHUNK = 'dist/chunk-PREVIOUS.mjs';

beforeAll(async () => {
  directory = new InstallDirectory();
  writeFileSync(join(ROOT, OLD_CHUNK), '');
  files = await makePackages(directory.put('files')).finally(() => rmSync(join(ROOT, OLD_CHUNK), { force: true }));
  directory.project('project');
  const ending = await directory.run('npm', ['install', ...QUIETLY, files.product, files.client], { cwd: 'project' });
  if (ending.code !== 0) throw new Error(`the packages could not be installed: ${ending.err}`);
  up = await startUp(directory, confman(), ['--data', join(directory.dir, 'project', '.confman')]);
});
afterAll(async () => {
  await up.stop();
  directory.remove();
});

describe('the installed product', () => {
  test('writes at one node, and reads the value at another', async () => {
    const put = await directory.run(confman(), ['put', 'shop', 'greeting', 'hello'], { cwd: 'project' });
    expect(put).toMatchObject({ code: 0, err: 'confman: created the namespace shop\n' });
    expect(put.out).toContain('shop greeting: created, revision 1');
    const read = await directory.run(confman(), ['get', 'shop', 'greeting', '--endpoint', up.urls[2]!], { cwd: 'project' });
    expect(read).toMatchObject({ code: 0, out: 'hello' });
  });

  test('has every page of the console, with all that it loads', async () => {
    const pages = await (await Console.signIn(up.urls[1]!, up.adminKey)).openAll(installed());
    expect(Object.keys(pages).length).toBeGreaterThan(15);
    expect(Object.entries(pages).filter(([, fault]) => fault !== '')).toEqual([]);
  });

  test('holds what it says and nothing else: no sources, no cache, the licences of what it brings', () => {
    const folder = installed();
    const shipped = ['.next', 'LICENSE', 'README.md', 'THIRD-PARTY-NOTICES', 'dist', 'package.json', 'scripts'];
    expect(readdirSync(folder).toSorted()).toEqual(shipped);
    expect(readdirSync(join(folder, '.next'))).not.toContain('cache');
    expect(existsSync(join(folder, OLD_CHUNK))).toBe(false);
    const notices = readFileSync(join(folder, 'THIRD-PARTY-NOTICES'), 'utf8');
    for (const name of ['fastify', 'zod', 'better-sqlite3', '@codemirror/view', 'geist']) expect(notices).toContain(`\n${name} `);
  });
});

describe('with other versions of Node.js (by micromamba, or CONFMAN_NODE_22 and its like)', () => {
  for (const { line, node } of others) {
    test.runIf(node !== null)(`the product runs on Node.js ${line}`, { concurrent: true }, async () => {
      const other = new InstallDirectory(node!);
      try {
        const one = await startUp(other, confman(), ['--nodes', '1']);
        const env = { CONFMAN_ENDPOINT: one.urls[0]!, CONFMAN_KEY: one.adminKey };
        expect(await other.run(confman(), ['put', 'shop', 'greeting', String(line)], { env })).toMatchObject({ code: 0 });
        expect(await other.run(confman(), ['get', 'shop', 'greeting'], { env })).toMatchObject({ code: 0, out: String(line) });
        expect(await (await Console.signIn(one.urls[0]!, one.adminKey)).open('/')).toContain('shop');
        expect(await one.stop()).toBe(0);
      } finally {
        other.remove();
      }
    });
  }
});

describe('the package of the client', () => {
  const bin = (name: string): string => join(ROOT, 'node_modules', '.bin', name);

  test.each([
    { project: 'nodenext', run: 'main.js' },
    { project: 'bundler', run: 'main.js' },
    { project: 'commonjs', run: 'main.cjs' },
  ])('compiles and runs in a project with $project', async ({ project, run }) => {
    cpSync(join(import.meta.dirname, 'projects', project), directory.put(`project/${project}`), { recursive: true });
    const compiled = await directory.run(process.execPath, [bin('tsc'), '-p', '.', '--outDir', directory.put(`project/${project}/out`)], {
      cwd: `project/${project}`,
    });
    expect(compiled, compiled.out).toMatchObject({ code: 0 });
    const env = { CONFMAN_ENDPOINTS: up.urls.join(), CONFMAN_KEY: up.adminKey };
    const ran = await directory.run(process.execPath, [join('out', run)], { cwd: `project/${project}`, env });
    expect(ran, ran.err).toMatchObject({ code: 0, out: `${project} has written and read 40\n` });
  });

  test('goes into a bundle for browsers, without what only Node.js has', async () => {
    const entry = directory.put('project/page.js', "import { createClient } from '@confman/client';\nglobalThis.client = createClient;\n");
    const args = [entry, '--bundle', '--minify', '--format=esm', '--platform=browser', '--log-level=warning'];
    const bundled = await directory.run(bin('esbuild'), args, { cwd: 'project' });
    expect(bundled, bundled.err).toMatchObject({ code: 0, err: '' });
    expect(bundled.out).not.toMatch(/undici|\brequire\b|(?:from|import)\s*\(?\s*["']/);
  });

  test('is sound to publint and to "are the types wrong"', async () => {
    const folder = 'project/node_modules/@confman/client';
    const lint = await directory.run(bin('publint'), ['--strict', '--pack', 'false'], { cwd: folder });
    expect(lint, lint.out).toMatchObject({ code: 0 });
    expect(lint.out).toContain('All good');
    const types = await directory.run(bin('attw'), [files.client, '--no-color', '--format', 'ascii']);
    expect(types, types.out).toMatchObject({ code: 0 });
    expect(types.out).toContain('No problems found');
  });
});
