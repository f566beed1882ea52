/**
 * Tests `npm install` from scratch, with each supported npm and in each way that the documentation describes: `npm run test:release --
 * install`.
 */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ensureNode, ensureStrictNpm } from '../../../scripts/nodes.mjs';
import { makePackages } from '../../../scripts/package.mjs';
import { expectConsoleBlocks } from '../console-blocks.ts';
import { Console } from '../console.ts';
import { InstallDirectory, startUp } from '../install-directory.ts';

/** npm 12 does not run on every supported version of Node.js. */
const node = await ensureNode(24);
const directories: InstallDirectory[] = [];
let product = '';

function newDirectory(...args: ConstructorParameters<typeof InstallDirectory>): InstallDirectory {
  const directory = new InstallDirectory(...args);
  directories.push(directory);
  return directory;
}

beforeAll(async () => {
  ({ product } = await makePackages(newDirectory().put('files')));
});
afterAll(() => {
  for (const directory of directories) directory.remove();
});

async function install(directory: InstallDirectory, ...args: string[]): Promise<string> {
  const ending = await directory.run('npm', ['install', '--global', '--prefix', directory.put('prefix'), ...args]);
  expect(ending, ending.err).toMatchObject({ code: 0 });
  return join(directory.dir, 'prefix', 'bin', 'confman');
}

/** Follows the first steps of the README on one node. */
async function tryOut(directory: InstallDirectory, confman: string, env: Record<string, string> = {}): Promise<object> {
  const up = await startUp(directory, confman, ['--nodes', '1', '--data', directory.put('data')], env);
  const own = { ...env, CONFMAN_ENDPOINT: up.urls[0]!, CONFMAN_KEY: up.adminKey };
  const put = await directory.run(confman, ['put', 'shop', 'greeting', 'hello'], { env: own });
  const get = await directory.run(confman, ['get', 'shop', 'greeting'], { env: own });
  const page = await (await Console.signIn(up.urls[0]!, up.adminKey)).open('/namespace/shop');
  const complaints = put.err.replace('confman: created the namespace shop\n', '') + get.err;
  return { complaints, read: get.out, shown: /greeting/.exec(page)?.[0], ending: await up.stop() };
}
const WORKS = { complaints: '', read: 'hello', shown: 'greeting', ending: 0 };

async function expectTutorialToWork(directory: InstallDirectory, confman: string): Promise<void> {
  const up = await startUp(directory, confman, ['--demo']);
  try {
    const shell = async (line: string) => (await directory.run('sh', ['-c', line.replaceAll('./confman', `'${confman}'`)])).out;
    await expectConsoleBlocks('docs/tutorial.md', Number(new URL(up.urls[0]!).port), shell);
  } finally {
    await up.stop();
  }
}

test('the packed file, under a prefix of its own: called through a link, read-only, by a user without a home', async () => {
  const directory = newDirectory();
  await expectTutorialToWork(directory, await install(directory, product));
  directory.freeze('prefix');
  symlinkSync(join(directory.dir, 'prefix'), join(directory.put('links'), 'confman'));
  expect(await tryOut(directory, join(directory.dir, 'links', 'confman', 'bin', 'confman'), { HOME: '/nonexistent' })).toEqual({
    ...WORKS,
    complaints: expect.stringMatching(/^(confman: the version token could not be saved: .*\n){2}$/) as unknown,
  });
});

test('a file that npm packs from the git URL of a clone', async () => {
  const directory = newDirectory();
  const confman = await install(directory, await directory.pack(directory.clone('clone')));
  expect(await tryOut(directory, confman)).toEqual(WORKS);
  await expectTutorialToWork(directory, confman);
});

describe.runIf(node !== null)('with Node.js 24 (by micromamba, or CONFMAN_NODE_24)', () => {
  test.each([[], ['--ignore-scripts']])(
    'the packed file, by an npm that runs no scripts, with the flags %j',
    async (...flags: string[]) => {
      const directory = newDirectory(node!, ensureStrictNpm());
      expect(await tryOut(directory, await install(directory, ...flags, product))).toEqual(WORKS);
    },
  );

  test('a file from the git URL of a clone, by an npm that takes nothing from git unless told to', async () => {
    const directory = newDirectory(node!, ensureStrictNpm());
    const url = directory.clone('clone');
    await expect(directory.pack(url)).rejects.toThrow('EALLOWGIT');
    expect(await tryOut(directory, await install(directory, await directory.pack(url, '--allow-git=all')))).toEqual(WORKS);
  });
});
