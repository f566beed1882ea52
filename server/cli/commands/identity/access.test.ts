/** Access rules, removals and sign-ins from the command line. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { IdentityFixture, HOUR_MS, PASSWORD, bearer } from '../../../features/identity/testing/identity-fixture.ts';
import { type CliResult, TestWorkspace, type TestProcess } from '../../testing/test-io.ts';

async function start() {
  const [api, workspace] = [await IdentityFixture.start(), new TestWorkspace()];
  onTestFinished(() => workspace.remove());
  const run =
    (env: Readonly<Record<string, string>>) =>
    async (line: string, process: TestProcess = {}): Promise<CliResult> =>
      workspace.run(line.split(' '), { ...process, env: { CONFMAN_ENDPOINT: api.urls[0] ?? '', ...env, ...process.env } });
  return { api, workspace, admin: run({ CONFMAN_KEY: api.apis.adminKey }), user: run({}) };
}

test('access put keeps what is omitted, and says what the rule grants', async () => {
  const { api, admin } = await start();
  await admin('users add ana --role editor --scope shop');
  const widening = 'access put user-ana --issuer local --when sub=ana --role editor --reveal';
  const refused = await admin(widening);
  expect([refused.code, refused.stdout, refused.stderr]).toEqual([
    1,
    '',
    expect.stringMatching(/to go on: .*access put user-ana .*--reveal --yes\n$/),
  ]);
  const granted = await admin(`${widening} --yes`);
  expect((await api.ok('GET /access-rules/user-ana'))['rule']).toMatchObject({ namespaces: ['shop'], reveal: true });
  expect(granted.stdout).toContain('editor in shop, may read restricted values, for sub = ana');
  expect(granted.stderr).toContain('widens access: it allows reading restricted values');
  const narrowed = await admin('access put user-ana --role viewer');
  expect(narrowed.stdout).toContain('viewer in shop, may read restricted values');
  expect(narrowed.stderr).not.toContain('widens');
  expect((await admin('access put user-ana --no-reveal --all-namespaces --yes')).stdout).toContain('viewer in all namespaces, for');
  expect((await admin('access put user-ana --scope shop --all-namespaces')).code).toBe(2);
  expect(await admin('access put other --role viewer')).toMatchObject({ code: 2, stderr: expect.stringContaining('--issuer') as unknown });
});

test('a key or rule for a development environment reveals what it inherits, and nothing of production', async () => {
  const { admin, user } = await start();
  for (const namespace of ['app', 'app/dev', 'app/prod'])
    await admin(`put ${namespace} ${namespace === 'app/dev' ? 'pool' : 'db/password'} of-${namespace}`);
  await admin('policy set app restricted=db/password sharedWith=app/dev --yes');
  await admin('policy set app/dev inherits=app --yes');
  const created = await admin('keys create dev --role viewer --scope app/dev --reveal --reveal-sources app');
  expect(created.stderr).toContain('viewer+reveal+reveal-sources=app');
  const get = async (namespace: string): Promise<CliResult> =>
    user(`get ${namespace} db/password`, { env: { CONFMAN_KEY: created.stdout.trim() } });
  expect((await get('app/dev')).stdout.trim()).toBe('of-app');
  for (const namespace of ['app', 'app/prod']) expect(await get(namespace)).toMatchObject({ code: 6, stdout: '' });
  await admin('access put r --issuer local --when sub=ana --role viewer --scope app/dev --reveal --reveal-sources app');
  expect((await admin('access put r --role editor --yes')).stdout).toContain('also those inherited from app');
  expect((await admin('access put r --no-reveal')).stdout).toContain('editor in app/dev, for');
});

test('a widening is shown by a dry run, and on a terminal needs confirmation', async () => {
  const { api, admin } = await start();
  await admin('access put r --issuer local --when sub=ana --role editor --scope shop', { terminal: true });
  const revision = async (): Promise<unknown> => (await api.ok('GET /access-rules/r'))['revision'];
  expect((await admin('access put r --all-namespaces --dry-run')).stdout).toContain('all namespaces instead of only shop');
  const declined = await admin('access put r --all-namespaces', { terminal: true, typed: ['n'] });
  expect([declined.code, await revision()]).toEqual([1, 1]);
  expect(declined.stderr).toContain('all namespaces instead of only shop');
  await admin('access put r --all-namespaces', { terminal: true, typed: ['y'] });
  await admin('access put r --role admin --yes', { terminal: true });
  expect(await revision()).toBe(3);
});

test('concurrent changes of one rule both apply', async () => {
  const { api, admin } = await start();
  await admin('access put r --issuer local --when sub=ana --role editor --reveal');
  await Promise.all([admin('access put r --scope shop'), admin('access put r --no-reveal')]);
  const { rule } = await api.ok('GET /access-rules/r');
  expect(rule).toEqual({ issuer: 'local', when: [{ claim: 'sub', is: 'ana' }], role: 'editor', namespaces: ['shop'] });
});

test('users add --reveal and users set say what the user may do', async () => {
  const { admin } = await start();
  await admin('access put leads --issuer local --when groups=leads --role admin --scope pay');
  expect((await admin('users add ana --reveal')).code).toBe(2);
  expect((await admin('users add ana --role viewer --scope shop --reveal')).stderr).toContain('viewer+reveal in shop');
  expect((await admin('users set ana --group leads')).stdout).toBe('ana: groups leads; admin in pay; viewer+reveal in shop\n');
});

test('users rm lists what remains, and revokes only what was asked for', async () => {
  const { api, admin } = await start();
  const { session: ana } = await api.accept((await admin('users add ana --role admin')).stdout.trim(), PASSWORD);
  const key = bearer((await api.ok('POST /keys', { name: 'spare', role: 'admin' }, ana))['secret']);
  const { url } = await api.ok('POST /users', { username: 'cy' }, ana);
  await api.ok('PUT /webhooks/chat', { url: 'https://chat.example.com/hook' }, ana);
  await api.ok('POST /namespaces/shop/change-requests', { title: 'Change', operations: [{ op: 'put', key: 'k', value: 'v' }] }, ana);
  await api.ok('PUT /namespaces/shop/policy?confirm=true', { review: { approvals: 1, approvers: ['user-ana'] } });
  expect((await admin('keys list')).stdout).toMatch(/CREATED BY[^]*spare .* ana\n/);
  expect((await admin('users rm ana --revoke tokens')).code).toBe(2);

  const removed = await admin('users rm ana', { terminal: true, typed: ['y', 'n', 'y', 'n', 'n', 'n'] });
  expect(removed.stdout).toMatch(/remains: API key spare.*\n.*revoked: pending invitation of cy\n.*remains: access rule user-ana/);
  expect(removed.stderr).toContain('users leftovers ana --revoke all');
  expect([(await api.send(key, 'GET /session')).status, (await api.accept(url, PASSWORD)).status]).toEqual([200, 401]);

  const revoked = await admin('users leftovers ana --revoke all');
  expect(revoked.stdout).toMatch(
    /revoked: API key.*\n.*remains: access rule.*failed: the policy.*\n.*paused: webhook.*\n.*closed: open change/,
  );
  expect([revoked.code, (await api.send(key, 'GET /session')).status]).toEqual([1, 401]);
  expect(await api.ok('GET /webhooks/chat')).toMatchObject({ paused: true });
  expect((await admin('users leftovers ana')).stdout).toContain('ana: 2 found');
  expect((await admin('access list')).stdout).toContain('removed user');
});

test('a user accepts an invitation, approves, changes their password and signs out', async () => {
  const { api, workspace, admin, user } = await start();
  const { pathname, hash } = new URL((await admin('users add ana --role editor')).stdout.trim());
  const link = `${api.urls[0]}${pathname}${hash}`;
  await admin('put shop k v --propose');
  expect((await user(`login ${link.split('&')[0]}`)).stderr).toContain('incomplete');
  expect((await user(`login ${link}`, { terminal: true, typed: [PASSWORD, 'another'] })).stderr).toContain('do not match');
  const accepted = await user(`login ${link}`, { terminal: true, typed: [PASSWORD, PASSWORD] });
  expect(accepted.stdout).toMatch(/^signed in as ana until .*: editor everywhere/);
  const logins = join(workspace.cwd, 'state', 'confman', 'logins');
  expect(readdirSync(logins).map((name) => statSync(join(logins, name)).mode & 0o777)).toEqual([0o600]);
  expect(await user('requests approve shop 1 --iteration 1')).toMatchObject({ code: 0 });
  expect((await api.ok('GET /namespaces/shop/change-requests/1'))['reviews']).toMatchObject([{ reviewer: { name: 'ana' } }]);
  expect((await user('requests list', { env: { CONFMAN_ENDPOINT: api.urls[1] ?? '' } })).code).toBe(6);
  expect((await admin('keys list')).code).toBe(0);

  const next = ' seven lanterns in fog ';
  expect((await user('users password', { stdin: `${PASSWORD}\r\n${next}\n` })).stdout).toContain('password changed');
  expect((await user('requests list')).code).toBe(0);
  api.laterMs = 2 * HOUR_MS;
  expect((await user('requests list')).stderr).toContain('login');
  expect((await user('login ana', { stdin: PASSWORD })).stderr).toContain('wrong username or password');
  expect((await user('login ana', { stdin: next })).code).toBe(0);
  expect((await user('logout')).stdout).toContain('deleted');
  expect([readdirSync(logins), (await user('requests list')).code]).toEqual([[], 6]);
});
