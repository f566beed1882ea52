import { afterAll, expect, test } from 'vitest';
import { type TestNamespace, reviewFixture } from '../../../features/change-requests/testing/review-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const reviewed = reviewFixture({ nodes: ['n1'] });
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

/** Runs a command line as a user. `NS` stands for the namespace. */
async function cli(n: TestNamespace, user: string, line: string): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: n.fixture.urls.join(), CONFMAN_KEY: n.as(user).key, EDITOR: 'printf new >' };
  return workspace.run(line.replaceAll('NS', n.name).split(' '), { env, stdin: 'k=new\n' });
}

async function ok(n: TestNamespace, user: string, line: string): Promise<string> {
  const { code, stdout, stderr } = await cli(n, user, line);
  expect(code, `${line}: ${stderr}`).toBe(0);
  return stdout;
}

test.each([
  ['put NS k new', ['k=new@3']],
  ['edit NS k', ['k=new@3']],
  ['rm NS k', []],
  ['rm NS --recursive --yes', []],
  ['restore NS k 1', ['k=new@3']],
  ['promote NS-dev NS k --yes', ['k=new@3']],
  ['import - --from env -n NS --yes', ['k=new@3']],
  ['apply - --from env -n NS --yes', ['k=new@3']],
])('"%s" under review takes --propose and --emergency', async (line, after) => {
  const n = await reviewed({});
  for (const [suffix, value] of [
    ['-dev', 'old'],
    ['-dev', 'new'],
    ['', 'new'],
    ['', 'old'],
  ])
    await n.fixture.api.put(`${n.path}${suffix}/config/k`, { value });
  await n.setPolicy({ review: { approvals: 1 } });
  // A refused `edit` would keep its temporary file.
  if (!line.startsWith('edit')) expect((await cli(n, 'ada', line)).stderr).toContain('change request');
  expect(await ok(n, 'ann', `${line} --propose`)).toContain('#1: change request is open');
  expect(await n.entries()).toEqual(['k=old@2']);
  expect(await ok(n, 'ada', `${line} --emergency outage`)).toContain('#2: published');
  expect(await n.entries()).toEqual(after);
});

test('plans and dry runs pass under review, and open nothing', async () => {
  const n = await reviewed();
  expect(await ok(n, 'ann', 'plan - --from env -n NS')).toContain('--when-approved');
  await ok(n, 'ann', 'put NS k v --propose --dry-run');
  await ok(n, 'ann', 'import - --from env -n NS --propose --dry-run');
  expect(await n.listed('ann')).toEqual([]);
});

test('two users review, publish and revert a request', async () => {
  const n = await reviewed({});
  await ok(n, 'ada', 'policy set NS review.approvals=1 review.approvers=editors --yes');
  await ok(n, 'ann', 'put NS password hunter2 --when-approved -m Rotate');
  expect(await ok(n, 'bob', 'requests list NS --waiting')).toMatch(/1 +Rotate +ann +Needs 1 approval/);
  await ok(n, 'bob', 'requests comment NS 1 Why?');
  expect(await ok(n, 'bob', 'requests show NS 1')).toMatch(/when approved[^]*\+ password \(text\)\n +\(secret[^]*bob +comment\n +Why\?/);
  expect(await ok(n, 'bob', 'requests show NS 1 -o json')).not.toContain('hunter2');
  expect(await ok(n, 'bob', 'requests show NS 1 --reveal')).toContain('+hunter2');

  await n.act('ann', '1/edits', { title: 'Edited' });
  expect((await cli(n, 'bob', 'requests approve NS 1')).stderr).toContain('--iteration 2');
  await ok(n, 'bob', 'requests approve NS 1 --iteration 2');
  await ok(n, 'cat', 'requests request-changes NS 1');
  expect((await cli(n, 'ann', 'requests publish NS 1')).code).toBe(4);
  await ok(n, 'ada', 'requests dismiss NS 1 cat Absent');
  await ok(n, 'ann', 'requests publish NS 1');
  expect(await n.entries()).toEqual(['password=hunter2@1']);
  expect(await ok(n, 'ann', 'revert NS --request 1 --yes --propose')).toContain('#2: change request is open');
  expect(await ok(n, 'ann', 'requests close NS 2')).toContain('#2: closed');
});

test('put and get take descriptions, which change no revision', async () => {
  const n = await reviewed({});
  for (const rest of ['v --description One', 'v --description Two', '--description Three']) {
    await ok(n, 'ann', `put NS k ${rest}`);
    expect([await ok(n, 'ann', 'get NS k --description'), await n.entries()]).toEqual([rest.split(' ').at(-1), ['k=v@1']]);
  }
});
