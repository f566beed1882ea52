import { readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { ScriptedServer, problem } from '../../../../lib/client/testing/scripted-server.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';
import type { CliResult, TestProcess } from '../../testing/test-io.ts';
import { apiKey, TestNode } from '../../testing/test-node.ts';

const cli = new CliFixture();
const PASSWORD = 'plum-lantern-58-orbit';
const CONTEXTS = 'state/confman/contexts';

/** Runs a command in a shell that has no settings. */
const bare = async (line: string, process: TestProcess = {}): Promise<CliResult> => cli.workspace.run(line.split(' '), process);
const json = async (line: string): Promise<unknown> => JSON.parse((await bare(`${line} -o json`)).stdout);

async function loginAs(name: string, url = cli.api.url): Promise<CliResult> {
  const result = await bare(`login ${url} --context ${name}`, { stdin: `${apiKey}\n` });
  expect(result).toMatchObject({ code: 0, stderr: '' });
  return result;
}

async function otherCluster(): Promise<TestNode> {
  const node = await TestNode.start({ clusterId: 'bbbbbbbb' });
  onTestFinished(async () => node.stop());
  return node;
}

test('signs in to two clusters, switches between them, and removes them', async () => {
  const other = await otherCluster();
  cli.api.put('shop', 'k', 'of prod');
  other.put('shop', 'k', 'of staging');
  expect((await loginAs('prod')).stdout).toContain(`saved the context prod for ${cli.api.url}; it is now the current one`);
  await loginAs('staging', other.url);
  expect((await bare('get shop k')).stdout).toBe('of staging');
  expect((await bare('get shop k --context prod')).stdout).toBe('of prod');
  expect((await bare('context prod')).stdout).toContain('the current context is now prod');
  expect((await bare('get shop k')).stdout).toBe('of prod');
  expect((await bare('context')).stdout).toMatch(/\*\s+prod .*aaaaaaaa.*\n\s+staging .*bbbbbbbb/);
  expect(JSON.stringify(await json('context list'))).not.toContain(apiKey);
  const paths = [CONTEXTS, ...readdirSync(cli.path(CONTEXTS)).map((file) => `${CONTEXTS}/${file}`)];
  expect(paths.map((path) => statSync(cli.path(path)).mode & 0o777)).toEqual([0o700, 0o600, 0o600, 0o600]);

  expect(await bare('context use prdo')).toMatchObject({ code: 2, stderr: expect.stringContaining('only prod, staging') as string });
  expect((await bare(`login ${other.url} --context prod`, { stdin: apiKey })).stderr).toContain('is for the cluster aaaaaaaa');
  expect((await bare('context use staging', { env: { CONFMAN_KEY: 'k' } })).stderr).toContain('variable CONFMAN_KEY takes precedence');
  expect((await cli.confman('whoami')).stdout).toContain('none, because the variable CONFMAN_ENDPOINT takes precedence');
  await bare('context use none');
  expect(await json('context')).toMatchObject([{ current: false }, { current: false }]);
  await bare('context use prod');
  expect((await bare('context rm prod')).stdout).toContain('no context is current now');
  expect(readdirSync(cli.path(CONTEXTS))).toEqual(['staging.json']);
});

test('a user accepts an invitation, changes her password, signs out and signs in again', async () => {
  const link = new URL((await cli.confman('users add ana --role editor --scope shop --group leads')).stdout.trim());
  expect(await bare(`login ${cli.api.url}${link.pathname}${link.hash} --context prod`, { stdin: PASSWORD })).toMatchObject({
    code: 0,
    stderr: '',
  });
  expect(await json('whoami')).toMatchObject({
    actor: { name: 'ana', kind: 'person' },
    groups: ['leads'],
    grants: [{ role: 'editor', scope: ['shop'] }],
    cluster: { id: 'aaaaaaaa', name: expect.any(String) as string },
    context: 'prod',
    endpoints: [cli.api.url],
    chosenBy: 'current context',
  });
  await bare('users password', { stdin: `${PASSWORD}\nnew ${PASSWORD}` });
  expect((await bare('logout')).stderr).toContain('not signed out of the context prod: for that, add --context prod');
  expect((await bare('whoami')).stdout).toMatch(/User: +ana.*\nGroups: +leads\nRoles: +editor in shop\n/);
  await bare('logout --context prod');
  expect(await bare('whoami')).toMatchObject({ code: 6, stderr: expect.stringContaining(cli.api.url) as string });
  const leftOver = { CONFMAN_ENDPOINT: (await otherCluster()).url };
  expect((await bare('login ana --context prod', { stdin: `new ${PASSWORD}`, env: leftOver })).stdout).toContain(
    `updated the context prod for ${cli.api.url}`,
  );
  expect((await bare('whoami')).code).toBe(0);

  const saved = readFileSync(cli.path(`${CONTEXTS}/prod.json`), 'utf8');
  expect((await bare(`login ana --endpoint ${cli.api.url}`, { stdin: `new ${PASSWORD}` })).code).toBe(0);
  expect(await json(`whoami --endpoint ${cli.api.url}`)).toMatchObject({ context: null, chosenBy: 'flag --endpoint' });
  expect(readFileSync(cli.path(`${CONTEXTS}/prod.json`), 'utf8')).toBe(saved);
});

test('copies a key, saves the absolute path of a CA, and takes its name from the URL', async () => {
  cli.write({ key: apiKey, 'ca.pem': '' });
  await bare(`login ${cli.api.url} --key-file ${cli.path('key')} --ca ca.pem`);
  rmSync(cli.path('key'));
  expect(await json('context')).toMatchObject([{ name: `127.0.0.1-${new URL(cli.api.url).port}`, ca: cli.path('ca.pem') }]);
  expect((await bare('whoami')).code).toBe(0);
  rmSync(cli.path('ca.pem'));
  expect((await bare('whoami')).stderr).toContain(cli.path('ca.pem'));
});

test('an invitation from a context names all its endpoints, and says that a CA is needed', async () => {
  const endpoints = `${cli.api.url},${cli.api.url.replace('127.0.0.1', 'localhost')}`;
  cli.write({ 'ca.pem': '' });
  await bare(`login ${endpoints} --context prod --ca ca.pem`, { stdin: apiKey });
  const { stdout, stderr } = await bare('users add ana --role editor');
  const options = '--context prod --endpoint';
  expect(stderr).toContain(`login 'LINK' ${options} '${endpoints}' --ca FILE\n`);

  await bare('context rm prod');
  expect((await bare(`login ${stdout.trim()} ${options} ${endpoints}`, { stdin: PASSWORD })).code).toBe(0);
  expect(await json('whoami')).toMatchObject({ actor: { name: 'ana' }, endpoints: endpoints.split(',') });
});

test('a credential alone leads to the default endpoint, with a warning beside a current context', async () => {
  // This command sends no request.
  const line = `token show --key ${apiKey}`;
  const warning = 'the flag --key takes precedence over the current context, so this command uses http://127.0.0.1:6100';
  expect((await bare(line)).stderr).not.toContain('precedence');
  await loginAs('prod');
  expect((await bare(line)).stderr).toContain(warning);
  for (const chosen of ['--context prod', '--context none', `--endpoint ${cli.api.url}`])
    expect((await bare(`${line} ${chosen}`)).stderr).not.toContain('precedence');
});

test('a refused key saves nothing', async () => {
  expect((await bare(`login ${cli.api.url} --context prod`, { terminal: true, typed: ['wrong'] })).code).toBe(6);
  expect(await json('context')).toEqual([]);
});

test('fails over between its endpoints, and follows no redirect to another address', async () => {
  const [second, foreign] = [
    await ScriptedServer.start((request) => cli.api.pass(request)),
    await ScriptedServer.start((request) => cli.api.pass(request)),
  ];
  for (const server of [second, foreign]) onTestFinished(async () => server.stop());
  cli.api.put('shop', 'k', '1');
  await loginAs('prod', `${cli.api.url},${second.url}`);
  cli.api.intercept = () => ({ handle: (response) => void response.destroy() });
  expect((await bare('get shop k')).stdout).toBe('1');
  cli.api.intercept = ({ path }) => ({ handle: (response) => void response.writeHead(307, { location: foreign.url + path }).end() });
  expect((await bare('put shop k 2')).stderr).toContain(`the credential of the context prod is not sent to ${foreign.url}`);
  expect((await bare(`get shop k --context prod --endpoint ${foreign.url}`)).code).toBe(2);
  expect(foreign.requests).toEqual([]);
});

test('--node does not take the credential to the address that a node advertises', async () => {
  await loginAs('prod');
  cli.api.intercept = ({ path }) => (path === '/api/v1/session' ? problem('forbidden') : null);
  expect((await bare('backup saved --node n1')).stderr).toContain('the credential of the context prod is not sent to');
});

test('damaged files fail only the commands that need them', async () => {
  await Promise.all([loginAs('prod'), loginAs('staging')]);
  cli.write({ [`${CONTEXTS}/staging.json`]: '{', [`${CONTEXTS}/current`]: '../x' });
  expect(await cli.confman('ls')).toMatchObject({ code: 0 });
  expect(await bare('ls --context prod')).toMatchObject({ code: 0 });
  expect((await bare('token show')).stderr).toContain('context use NAME');
  expect((await bare('ls --context staging')).stderr).toContain('context rm staging');
  expect(await json('context')).toMatchObject([{ name: 'prod' }]);
  for (const line of ['context rm staging', 'context prod']) expect((await bare(line)).code).toBe(0);
  expect((await bare('context')).stderr).toBe('');
});

test('a question names the cluster, which costs a request only if it is asked', async () => {
  for (const namespace of ['a', 'b']) cli.api.put(namespace, 'k', '1');
  await loginAs('prod');
  await bare('rm a --recursive --yes', { terminal: true });
  expect(cli.api.server.requests.map(({ path }) => path)).not.toContain('/api/v1/cluster');
  const { stderr } = await bare('rm b --recursive', { terminal: true, typed: ['n'] });
  expect(stderr).toContain(`(aaaaaaaa) at ${cli.api.url}, context prod [y/N]`);
});

test('a command stays on its cluster if another shell switches the context', async () => {
  await loginAs('staging', (await otherCluster()).url);
  await loginAs('prod');
  cli.write({ 'files/shop/k': '1' });
  cli.api.intercept = () => {
    cli.write({ [`${CONTEXTS}/current`]: 'staging' });
    return null;
  };
  expect((await bare('apply files', { terminal: true, typed: ['n'] })).stderr).toContain('context prod [y/N]');
});

test('a question is about the cluster of settings that can be read only once, as from a pipe', async () => {
  await loginAs('staging', (await otherCluster()).url);
  cli.write({ settings: `endpoint: ${cli.api.url}\nkey: ${apiKey}\n` });
  cli.api.intercept = () => {
    cli.write({ settings: '' });
    return null;
  };
  const { stderr } = await bare(`put shop a=1 b --config ${cli.path('settings')}`, { terminal: true, typed: ['y'] });
  expect(stderr).toContain(`(aaaaaaaa) at ${cli.api.url} [y/N]`);
});

test.each(['key-file', 'ca'])('a command with a question reads --%s once, which may be a pipe', async (option) => {
  cli.write({ once: apiKey });
  cli.api.intercept = () => {
    rmSync(cli.path('once'), { force: true });
    return null;
  };
  const result = await cli.confman(`put shop a=1 b --${option} ${cli.path('once')}`, { terminal: true, typed: ['y'] });
  expect([result.code, cli.stored()], result.stderr).toEqual([0, ['shop a=1=b']]);
});

test.each([
  ['--context prod', 'prod'],
  ['--context prod --key KEY', 'none'],
  ['--endpoint URL --key KEY', 'none'],
  ['--timeout 1m', ''],
])('the program of run %s gets the context "%s", and no key', async (flags, expected) => {
  cli.api.put('shop', 'k', '1');
  await loginAs('prod');
  const script = `echo "$CONFMAN_CONTEXT/$CONFMAN_KEY" > ${cli.path('seen')}`;
  const words = flags.replace('URL', cli.api.url).replace('KEY', apiKey).split(' ');
  await cli.workspace.run(['run', ...words, '-n', 'shop', '--once', '--', '/bin/sh', '-c', script]);
  expect(readFileSync(cli.path('seen'), 'utf8')).toBe(`${expected}/\n`);
});

test.each([
  [[], 'none'],
  [['--hand-on-key'], 'prod'],
])('where CONFMAN_KEY replaces the credential of a context, the program of run %j gets the context "%s"', async (flags, expected) => {
  cli.api.put('shop', 'k', '1');
  await loginAs('prod');
  const program = ['/bin/sh', '-c', `echo "$CONFMAN_CONTEXT" > ${cli.path('seen')}`];
  await cli.workspace.run(['run', ...flags, '-n', 'shop', '--once', '--', ...program], {
    env: { CONFMAN_CONTEXT: 'prod', CONFMAN_KEY: apiKey },
  });
  expect(readFileSync(cli.path('seen'), 'utf8')).toBe(`${expected}\n`);
});
