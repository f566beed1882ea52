/** Hardened containers run under a user id that has no passwd entry and no home directory. */
import { mkdirSync, readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createNodeClient } from '../../lib/client/node/create-node-client.ts';
import { COMMANDS } from './program.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { apiKey } from './testing/test-node.ts';

const cli = new CliFixture();
const homeless = { env: { HOME: '', XDG_STATE_HOME: '', EDITOR: 'echo 50 >' } };
const ONE_WARNING = /^confman: [^\n]*XDG_STATE_HOME[^\n]*\n$/;

beforeEach(() => {
  for (const name of ['homedir', 'userInfo'] as const)
    vi.spyOn(os, name).mockImplementation(() => {
      throw new Error(`uv_os_${name} returned ENOENT`);
    });
  syncBuiltinESMExports();
  cli.api.put('shop/prod', 'db/pool', '10', 'number');
});

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test('no client command needs a home directory', async () => {
  cli.write({ 'config/eu/prod.env': 'A=1' });
  const ending = COMMANDS.filter(
    ({ kind, name }) => kind !== 'server' && kind !== 'settings' && !/^(?:watch|run|render|agent)$/.test(name),
  );
  for (const { examples } of ending) expect((await cli.confman(examples[0], homeless)).stderr, examples[0]).not.toContain('uv_os_');
});

test('reads and writes work, with one warning about the version token', async () => {
  for (const line of ['put shop/prod db/pool 20', 'get shop/prod db/pool'])
    expect(await cli.confman(line, homeless)).toMatchObject({ code: 0, stderr: expect.stringMatching(ONE_WARNING) as string });
  expect(await cli.confman('token show', homeless)).toMatchObject({ code: 0, stdout: '0:0\n' });
  expect(await cli.confman('token clear', homeless)).toMatchObject({ code: 0, stderr: '' });
  expect(await cli.confman('token set 0a0b0c0d.00000001/4:464', homeless)).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(ONE_WARNING) as string,
  });
});

test('a token file that cannot be read is a warning too', async () => {
  mkdirSync(cli.path('state/confman/tokens.json'), { recursive: true });
  expect(await cli.confman('get shop/prod db/pool')).toMatchObject({
    code: 0,
    stdout: '10',
    stderr: expect.stringMatching(ONE_WARNING) as string,
  });
});

test.each([
  ['', /^$/],
  ['--allow-stale', /^confman: [^\n]*--state[^\n]*\n$/],
  ['--allow-stale --no-state', /^$/],
  ['--allow-stale --state kept.json', /^$/],
  ['--state kept.json', /^confman: [^\n]* without --allow-stale\n$/],
])('run and render work with "%s"', async (option, warning) => {
  cli.write({ 'app.liquid': 'rendered' });
  for (const line of [`run ${option} -n shop/prod --once -- /bin/sh -c true`, `render ${option} -n shop/prod --once app.liquid:app.conf`]) {
    const { code, stderr } = await cli.confman(line, homeless);
    expect([code, stderr.replaceAll(/^.*app\.conf.*\n/gm, '')]).toEqual([0, expect.stringMatching(warning)]);
  }
  expect(readFileSync(cli.path('app.conf'), 'utf8')).toBe('rendered');
});

test('run warns once if the home directory cannot be written', async () => {
  cli.write({ home: 'a file' });
  const { code, stderr } = await cli.confman('run -n shop/prod --once --allow-stale -- /bin/sh -c true', {
    env: { HOME: cli.path('home'), XDG_STATE_HOME: '' },
  });
  expect([code, stderr]).toEqual([0, expect.stringMatching(/^confman: [^\n]*--state[^\n]*\n$/)]);
});

test('the Node.js client needs none either', async () => {
  const node = createNodeClient({ endpoints: [cli.api.url], key: apiKey, lastKnownGoodFile: cli.path('kept.json') });
  expect((await node.client.config.get('shop/prod', 'db/pool')).data.value).toBe('10');
  await node.close();
});
