import { afterAll, expect, onTestFinished, test } from 'vitest';
import { type TestNamespace, reviewFixture } from '../../../features/change-requests/testing/review-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const make = reviewFixture();
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

/** `NS` stands for the namespace. */
async function cli(n: TestNamespace, line: string, { stdin = '', user = 'root' } = {}): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: n.fixture.urls[0] ?? '', CONFMAN_KEY: n.as(user).key };
  return workspace.run(line.replaceAll('NS', n.name).split(' '), { env, stdin });
}

async function ok(n: TestNamespace, line: string, stdin = ''): Promise<string> {
  const { code, stdout, stderr } = await cli(n, line, { stdin });
  expect(code, `${line}: ${stderr}`).toBe(0);
  return stdout;
}

const versionIn = (text: string): string => /\d+:\d+/.exec(text)?.[0] ?? '';
const failure = (code: number, text: string): object => ({ code, stderr: expect.stringContaining(text) as string });

test('one command reverts an import of two batches, and a second run finishes it', async () => {
  const n = await make({});
  await ok(n, 'put NS k0 1 --type number --description Size');
  await ok(n, 'import - --from env -n NS --yes --retype', Array.from({ length: 1010 }, (_, at) => `k${at}=bad\n`).join(''));
  const { stdout, stderr } = await cli(n, 'revert NS --dry-run');
  const command = `revert NS ${versionIn(stderr)} --yes`;
  expect(stdout).toMatch(/takes 2 batches.*\nPlan: 0 to add, 1 to change, 1009 to delete/);
  await ok(n, 'put NS later 1');
  // As an interrupted run leaves it.
  await ok(n, `${command} --keep k1009`);
  expect(await n.entries()).toEqual(['k0=1@3', 'k1009=bad@1', 'later=1@1']);
  expect(await ok(n, command)).toContain('0 changed, 1 deleted');
  expect(await ok(n, command)).toContain('Nothing is left to undo');
  expect(JSON.parse(await ok(n, 'get NS k0 -o json'))).toMatchObject({ type: 'number', description: 'Size' });
});

test('a conflict, a missing version or a missing confirmation writes nothing', async () => {
  const n = await make({});
  const token = /token: (.*)/.exec(await ok(n, 'apply - --from env -n NS --yes', 'a=1\nb=1'))?.[1];
  await ok(n, 'put NS a 2');
  expect(await cli(n, `revert NS ${token} --yes`)).toMatchObject(failure(4, `a in ${n.name} has been changed`));
  expect(await cli(n, 'revert NS --yes')).toMatchObject(failure(2, 'needs the version'));
  expect(await cli(n, 'revert NS')).toMatchObject(failure(2, 'without a terminal'));
  expect(await cli(n, 'revert NS a')).toMatchObject(failure(2, 'is not a version'));
  expect(await cli(n, 'revert NS 1:1')).toMatchObject(failure(3, 'has no change'));
  expect(await cli(n, 'restore NS a 1 --dry-run')).toMatchObject(failure(2, 'only with --to'));
  expect(await cli(n, 'restore NS a')).toMatchObject(failure(2, 'either a key and a revision'));
  expect(await n.entries()).toEqual(['a=2@2', 'b=1@1']);
  await ok(n, `restore NS --to ${token} --yes`);
  expect(await n.entries()).toEqual(['a=1@3', 'b=1@1']);
});

test('a restricted value needs the permission, and is not printed', async () => {
  const n = await make({ restricted: ['k'] });
  await ok(n, 'put NS k hunter2');
  const command = `revert NS ${versionIn(await ok(n, 'put NS k other'))} --yes`;
  expect(await cli(n, command, { user: 'ann' })).toMatchObject(failure(6, 'reveal'));
  expect(await ok(n, command)).not.toContain('hunter2');
  expect(await n.entries()).toEqual(['k=hunter2@3']);
});

test('an inherited change names its source, where a move under review is reverted in order', async () => {
  const source = await make({ sharedWith: ['shop'] });
  await ok(source, 'put NS broker bad');
  const n = await make({ inherits: [source.name] });
  const bad = versionIn(await ok(source, 'put NS broker worse'));
  expect((await cli(n, 'revert NS')).stderr).toMatch(new RegExp(`Reaches 1 .* revert ${source.name} ${bad}`));
  const own = versionIn(await ok(n, 'put NS k own'));
  expect(await ok(n, `restore NS --to ${own} --yes`)).toContain('inherited values and links stay');
  const command = `revert NS ${versionIn(await ok(source, 'put NS k own'))} --yes`;
  await ok(n, 'rm NS k');
  await source.setPolicy({ sharedWith: ['shop'], review: { approvals: 1 } });
  await n.setPolicy({ inherits: [source.name], review: { approvals: 1 } });
  expect((await cli(source, command)).stderr).toContain(`${command.replace('NS', source.name)} --when-approved`);
  expect((await cli(source, `${command} --propose`, { user: 'ann' })).stdout).toContain(`it waits for ${n.name} #1`);
  expect(await cli(source, `${command} --propose`, { user: 'ann' })).toMatchObject(failure(4, 'already proposed'));
  await source.approve('bob');
  expect(await source.act('root', '1/publish')).toBe('request-state');
  await n.approve('bob');
  for (const one of [n, source]) await one.act('root', '1/publish');
  expect([await n.entries(), await source.entries()]).toEqual([['k=own@3'], ['broker=worse@2']]);
});

test('a lagging node does not report that nothing is left to undo', async () => {
  const n = await make({});
  const good = versionIn(await ok(n, 'put NS k good'));
  const lagging = n.fixture.apis.cluster.engine('n2');
  lagging.pauseApply(true, 'default');
  onTestFinished(() => lagging.pauseApply(false, 'default'));
  await n.fixture.api.put(`${n.path}/config/k`, { value: 'bad' });
  await ok(n, `restore NS --to ${good} --yes --max-wait 20ms --endpoint ${n.fixture.urls.toReversed().join()}`);
  expect(await n.entries()).toEqual(['k=good@3']);
});
