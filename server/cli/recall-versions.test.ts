/** The first command at an address that no command has used before. */
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { problem, ScriptedServer } from '../../lib/client/testing/scripted-server.ts';
import { shardsFixture } from '../features/shards/testing/shards-fixture.ts';
import { type CliResult, TestWorkspace } from './testing/test-io.ts';
import { apiKey, TestNode } from './testing/test-node.ts';

const nodes = shardsFixture();
let workspace: TestWorkspace;
beforeEach(() => {
  workspace = new TestWorkspace();
});
afterEach(() => workspace.remove());

const confman = async (url: string | undefined, line: string): Promise<CliResult> =>
  workspace.run(line.split(' '), { env: { CONFMAN_ENDPOINT: url ?? '', CONFMAN_KEY: apiKey } });

/** Writes through n1 what n2 does not apply. @returns the address of n2 */
async function laggingNode(group = 'default'): Promise<string | undefined> {
  const { apis, urls } = nodes();
  if (group !== 'default') {
    await nodes().group(group);
    await nodes().routed('app', group);
  }
  await confman(urls[0], 'put app changed old');
  apis.cluster.engine('n2').pauseApply(true, group);
  for (const entry of ['app changed', 'app created', 'other k']) await confman(urls[0], `put ${entry} new`);
  return urls[1];
}

test.each([
  ['changed', 'default'],
  ['created', 'default'],
  ['changed', 'g'],
])('a lagging node does not hide the %s entry in the group %s', async (key, group) => {
  const ended = await confman(await laggingNode(group), `get app ${key} --max-wait 1ms --on-timeout forward`);
  expect(ended).toMatchObject({ code: 0, stdout: 'new', stderr: '' });
});

test('a read fails if the node stays behind', async () => {
  expect(await confman(await laggingNode(), 'get app changed --max-wait 1ms')).toMatchObject({ code: 5, stdout: '' });
});

test('the read is repeated at the same endpoint', async () => {
  const second = await ScriptedServer.start();
  onTestFinished(() => second.stop());
  second.script(() => problem('forbidden'));
  const ended = await confman(`${await laggingNode()},${second.url}`, 'get app changed --max-wait 1ms --on-timeout forward');
  expect([ended.stdout, second.requests]).toEqual(['new', []]);
});

test('run starts no program on older values', async () => {
  expect((await confman(await laggingNode(), 'run -n app --no-state --max-wait 1ms -- true')).stderr).toContain('was asked for');
});

test('a saved version that the cluster refuses is dropped', async () => {
  const [before, after] = await Promise.all([TestNode.start(), TestNode.start()]);
  for (const node of [before, after]) {
    onTestFinished(() => node.stop());
    node.put('app', 'k', 'kept');
  }
  await confman(before.url, 'put app k lost');
  after.intercept = ({ headers }) => {
    const [history = ''] = String(headers['x-confman-min-version'] ?? '').split('/');
    return history === '' ? null : problem('version-from-the-future', { history });
  };
  const { stdout, stderr } = await confman(after.url, 'get app k');
  expect([stdout, stderr]).toEqual(['kept', expect.stringContaining('values have returned')]);
});

test('status does not wait for the version', async () => {
  expect(await confman(await laggingNode(), 'status --max-wait 1ms')).toMatchObject({ code: 0, stderr: '' });
});

test('another cluster gets no token but its own, and removes none', async () => {
  const url = await laggingNode();
  const other = await TestNode.start({ clusterId: 'bbbbbbbb' });
  onTestFinished(() => other.stop());
  other.put('app', 'k', 'other');
  expect(await confman(other.url, 'get app k')).toMatchObject({ stdout: 'other', stderr: '' });
  expect(new Set(other.server.requests.map(({ headers }) => headers['x-confman-min-version']))).toEqual(new Set([undefined]));
  expect(await confman(url, 'get app changed --max-wait 1ms --on-timeout forward')).toMatchObject({ stdout: 'new', stderr: '' });
});
