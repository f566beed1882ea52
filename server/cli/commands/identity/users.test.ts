import { expect, onTestFinished, test } from 'vitest';
import { IdentityFixture, PASSWORD } from '../../../features/identity/testing/identity-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';
import { apiKey, TestNode } from '../../testing/test-node.ts';

test('users add, list, reset and rm, access remove-user, and a backup-only key', async () => {
  const [api, workspace] = [await IdentityFixture.start(), new TestWorkspace()];
  onTestFinished(() => workspace.remove());
  const confman = async (line: string, key = api.apis.adminKey): Promise<CliResult> =>
    workspace.run(line.split(' '), { env: { CONFMAN_ENDPOINT: api.urls[0] ?? '', CONFMAN_KEY: key } });
  expect((await confman('users add ana --scope shop')).stderr).toContain('needs a --role');
  await confman('users add ana --role editor --scope shop --scope */prod --group a --group b');
  expect((await confman('users list')).stdout).toMatch(/ana\s+a,b\s+invited\s+editor in shop,\*\/prod/);
  const { session, status } = await api.accept((await confman('users reset ana')).stdout.trim(), PASSWORD);
  expect(status).toBe(200);
  expect((await confman('users rm ana')).stdout).toBe('ana: removed, with their sessions and personal access tokens\n');
  expect((await api.send(session, 'GET /session')).status).toBe(401);
  const { id } = await api.ok('POST /users', { username: 'bo' });
  await confman(`access remove-user ${String(id)}`);
  expect((await api.ok('GET /users'))['items']).toEqual([]);

  const key = (await confman('keys create nightly --backup-only')).stdout.trim();
  expect(await confman('backup nightly.confman-backup', key)).toMatchObject({ code: 0 });
  expect((await confman('get shop k', key)).stderr).toContain('backup-only');
});

test.each([
  ['keys create deploy --role editor', /the key \S+ was created, but .* revoke it/],
  ['users add bo --role editor', /bo is invited, but .* users reset bo/],
  ['users reset ana', /ana is invited, but .* users reset ana/],
])('%s says what exists and what to do if its first response is lost', async (line, advice) => {
  const [node, workspace] = [await TestNode.start(), new TestWorkspace()];
  onTestFinished(async () => node.stop());
  onTestFinished(() => workspace.remove());
  const confman = async (words: string): Promise<CliResult> =>
    workspace.run(words.split(' '), { env: { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: apiKey } });
  await confman('users add ana');
  node.intercept = (request) => {
    node.intercept = () => null;
    return { handle: (response) => node.pass(request).handle?.(Object.assign(response, { writeHead: () => response.destroy() })) };
  };
  expect(await confman(line)).toMatchObject({ code: 1, stdout: '', stderr: expect.stringMatching(advice) as unknown });
});
