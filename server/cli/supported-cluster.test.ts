import { expect, test } from 'vitest';
import { versioned } from '../../lib/client/testing/scripted-server.ts';
import type { Session } from '../../lib/contract/schemas/access.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { apiKey } from './testing/test-node.ts';

const cli = new CliFixture({ nodes: ['n1', 'n2', 'n3'] });
const SESSION = '/api/v1/session';
const REFUSAL = /upgrade its nodes to 0\.10\.0 and run "\S*confman finalize-upgrade", or use the CLI of the cluster's release/;

/** Stores some entries, and replaces the `capabilities` of the session. Returns the requests that follow. */
async function oldCluster(hasCapabilities = true): Promise<() => readonly string[]> {
  for (const value of ['1', '2']) cli.api.put('shop/prod', 'a', value);
  cli.api.put('shop/dev', 'a', '3');
  cli.write({ 'config/shop/prod/a': '4' });
  const response = await fetch(cli.api.url + SESSION, { headers: { authorization: `Bearer ${apiKey}` } });
  const session = (await response.json()) as Session;
  const capabilities = hasCapabilities ? { ...session.capabilities, hasKeyStops: false } : undefined;
  const requests: string[] = [];
  cli.api.intercept = ({ method, path }) => {
    requests.push(`${method} ${path}`);
    return method === 'GET' && path === SESSION ? versioned('1:1', { ...session, capabilities }) : null;
  };
  return () => requests;
}

test.each([
  'import config',
  'plan config',
  'apply config --yes',
  'apply config --yes --when-approved',
  'promote shop/dev shop/prod --yes',
  'revert shop/prod 1:3 --yes',
  'restore shop/prod a 1',
  'restore shop/prod --to 1:3 --yes',
  'put shop/prod a 4 --propose',
  'set shop/prod a=4 --when-approved',
  'rm shop/prod a --rollout',
  'requests publish shop/prod 1',
  'rollout status shop/prod',
  'rollout lift shop/prod a',
  'policy get shop/prod',
])('"%s" refuses a cluster that is not finalized at 0.10.0 before it writes', async (line) => {
  const requests = await oldCluster();
  const { code, stderr } = await cli.confman(line);
  expect([code, stderr]).toEqual([4, expect.stringMatching(REFUSAL)]);
  expect(requests().filter((request) => !request.startsWith('GET '))).toEqual([]);
});

test('a session without capabilities is refused too', async () => {
  await oldCluster(false);
  const { code, stderr } = await cli.confman('apply config --yes');
  expect([code, stderr]).toEqual([4, expect.stringMatching(REFUSAL)]);
});

test.each(['status', 'whoami', 'backup cluster.backup', 'members rm n3 --yes', 'finalize-upgrade --yes'])(
  '"%s" works on a cluster that is not finalized',
  async (line) => {
    await oldCluster();
    const { code, stderr } = await cli.confman(line);
    expect(code, stderr).toBe(0);
  },
);

test('login works on a cluster that is not finalized', async () => {
  await oldCluster();
  const { code, stderr } = await cli.workspace.run(['login', cli.api.url], { stdin: apiKey });
  expect(code, stderr).toBe(0);
});

test.each(['get shop/prod a', 'put shop/prod a 4'])('"%s" does not read the session', async (line) => {
  const requests = await oldCluster();
  expect((await cli.confman(line)).code).toBe(0);
  expect(requests()).not.toContain(`GET ${SESSION}`);
});
