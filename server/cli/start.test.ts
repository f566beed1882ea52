/** What the everyday commands load decides how long they take. `npm run bench -- cli` has the times. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { createProgram } from './program.ts';
import { builtPrograms } from './testing/built-cli.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { captureIo } from './testing/test-io.ts';
import { apiKey } from './testing/test-node.ts';

const cli = new CliFixture();

interface Loaded {
  /** The texts of the bundle's files. */
  readonly files: readonly string[];
  readonly builtIns: readonly string[];
}

/** Runs the installed command. V8's coverage lists every script that it has compiled. */
async function loadedBy(...args: readonly string[]): Promise<Loaded> {
  await cli.confman('put shop k old');
  const folder = cli.path('coverage');
  const env = { HOME: cli.workspace.cwd, CONFMAN_ENDPOINT: cli.api.url, CONFMAN_KEY: apiKey, NODE_V8_COVERAGE: folder };
  const program = join(builtPrograms, '..', 'scripts', 'installed.cjs');
  await promisify(execFile)(process.execPath, [program, ...args], { cwd: cli.workspace.cwd, env: env as unknown as NodeJS.ProcessEnv });
  const urls = readdirSync(folder).flatMap((name) =>
    (JSON.parse(readFileSync(join(folder, name), 'utf8')) as { result: { url: string }[] }).result.map(({ url }) => url),
  );
  const paths = urls.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url));
  return {
    files: paths.filter((path) => path !== program).map((path) => readFileSync(path, 'utf8')),
    builtIns: urls.filter((url) => url.startsWith('node:')),
  };
}

test('get loads two files, and no exports of built-in modules that it does not use', async () => {
  const { files, builtIns } = await loadedBy('get', 'shop', 'k');
  expect(files).toHaveLength(2);
  expect(files.join('').length).toBeLessThan(660_000);
  expect(builtIns).toContain('node:http');
  expect(builtIns.filter((name) => /undici|dns\/promises|parse_args/.test(name))).toEqual([]);
});

test.each([
  { line: 'put shop k new', lengthMax: 720_000, packages: [] },
  { line: 'rm shop k', lengthMax: 720_000, packages: [] },
  { line: 'ls shop', lengthMax: 720_000, packages: ['lru-cache'] },
  { line: 'run -n shop -- /bin/sh -c :', lengthMax: 1_250_000, packages: ['zod'] },
])('$line loads little more', async ({ line, lengthMax, packages }) => {
  const { files, builtIns } = await loadedBy(...line.split(' '));
  const chunks = files.join('');
  expect(chunks.length).toBeLessThan(lengthMax);
  // esbuild names each source in a comment.
  expect([...new Set(chunks.match(/(?<=^\/\/ node_modules\/)[^/]+/gm))]).toEqual(['commander', 'eventsource-parser', ...packages]);
  expect(builtIns.filter((name) => name.includes('undici'))).toEqual([]);
});

test('a command line defines only the commands that it names, until all are needed', () => {
  const program = createProgram(captureIo('.', {}).io, { exitCode: 0 }, ['--context', 'prod', 'get', 'shop', 'k']);
  const defined = (): readonly string[] =>
    program.commands.filter(({ options, commands }) => options.length + commands.length > 0).map((command) => command.name());
  expect(defined()).toEqual(['get']);
  program.complete();
  expect(defined()).toEqual(expect.arrayContaining(['get', 'put', 'keys']));
});
