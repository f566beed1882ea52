/** Tests `npm install` from scratch, with each supported npm and in each way that the documentation describes: `npm run test:install`. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ensureNode, ensureStrictNpm } from '../../../scripts/nodes.mjs';
import { makePackages } from '../../../scripts/package.mjs';
import { Console } from '../console.ts';
import { InstallDirectory, startUp } from '../install-directory.ts';

/** npm 12 does not run on every supported version of Node.js. */
const node = await ensureNode(24);
const places: InstallDirectory[] = [];
let product = '';

function newPlace(...where: ConstructorParameters<typeof InstallDirectory>): InstallDirectory {
  const place = new InstallDirectory(...where);
  places.push(place);
  return place;
}

beforeAll(async () => {
  ({ product } = await makePackages(newPlace().put('files')));
});
afterAll(() => {
  for (const place of places) place.remove();
});

async function install(place: InstallDirectory, ...args: string[]): Promise<string> {
  const ending = await place.run('npm', ['install', '--global', '--prefix', place.put('prefix'), ...args]);
  expect(ending, ending.err).toMatchObject({ code: 0 });
  return join(place.dir, 'prefix', 'bin', 'confman');
}

/** Follows the first steps of the README on one node. */
async function tryOut(place: InstallDirectory, confman: string, env: Record<string, string> = {}): Promise<object> {
  const up = await startUp(place, confman, ['--nodes', '1', '--data', place.put('data')], env);
  const own = { ...env, CONFMAN_ENDPOINT: up.urls[0]!, CONFMAN_KEY: up.adminKey };
  const put = await place.run(confman, ['put', 'shop', 'greeting', 'hello'], { env: own });
  const get = await place.run(confman, ['get', 'shop', 'greeting'], { env: own });
  const page = await (await Console.signIn(up.urls[0]!, up.adminKey)).open('/namespace/shop');
  return { complaints: put.err + get.err, read: get.out, shown: /greeting/.exec(page)?.[0], ending: await up.stop() };
}
const WORKS = { complaints: '', read: 'hello', shown: 'greeting', ending: 0 };

test('the packed file, under a prefix of its own: called through a link, read-only, by a user without a home', async () => {
  const place = newPlace();
  await install(place, product);
  place.freeze('prefix');
  symlinkSync(join(place.dir, 'prefix'), join(place.put('links'), 'confman'));
  expect(await tryOut(place, join(place.dir, 'links', 'confman', 'bin', 'confman'), { HOME: '/nonexistent' })).toEqual({
    ...WORKS,
    complaints: expect.stringMatching(/^(confman: the version token could not be saved: .*\n){2}$/) as unknown,
  });
});

test('a file that npm packs from the git URL of a clone', async () => {
  const place = newPlace();
  expect(await tryOut(place, await install(place, await place.pack(place.clone('clone'))))).toEqual(WORKS);
});

describe.runIf(node !== null)('with Node.js 24 (by micromamba, or CONFMAN_NODE_24)', () => {
  test.each([[], ['--ignore-scripts']])(
    'the packed file, by an npm that runs no scripts, with the flags %j',
    async (...flags: string[]) => {
      const place = newPlace(node!, ensureStrictNpm());
      expect(await tryOut(place, await install(place, ...flags, product))).toEqual(WORKS);
    },
  );

  test('a file from the git URL of a clone, by an npm that takes nothing from git unless told to', async () => {
    const place = newPlace(node!, ensureStrictNpm());
    const url = place.clone('clone');
    await expect(place.pack(url)).rejects.toThrow('EALLOWGIT');
    expect(await tryOut(place, await install(place, await place.pack(url, '--allow-git=all')))).toEqual(WORKS);
  });
});
