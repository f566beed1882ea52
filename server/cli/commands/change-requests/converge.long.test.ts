/** A pipeline that runs `apply` under review, one situation at a time. `converge-model.test.ts` mixes them. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pipelineFixture } from './testing/pipeline-fixture.ts';

const p = pipelineFixture();
const keys = (prefix: string, count: number): string => Array.from({ length: count }, (_, at) => `${prefix}${at}=1\n`).join('');

test('a revert supersedes the reverted commit, although nothing differs', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  await p.job({ 'prod.env': 'pool=99' });
  p.commit({ 'prod.env': 'pool=10' });
  const plan = await p.ok('ci', `plan ${p.SOURCE}`);
  expect(plan).toContain('note: shop/prod #1: the request "Set pool" by ci is open for pool: apply supersedes it');
  expect(await p.ok('bob', `plan ${p.SOURCE}`)).toContain('is open for pool: it can still be published');
  expect((await p.run('ci', `apply ${p.SOURCE} --propose`, { terminal: true, typed: ['n'] })).code).toBe(1);
  expect(await p.ok('ci', `apply ${p.SOURCE} --when-approved`)).toContain('shop/prod #1: superseded and closed');
  expect([(await p.run('bob', 'requests approve shop/prod 1')).code, (await p.run('bob', 'requests reopen shop/prod 1')).code]).toEqual([
    4, 4,
  ]);
  expect(p.stored()).toEqual(['shop/prod pool=10']);
});

test.each([
  ['plain', ''],
  ['restricted', 'restricted=pool'],
])('a rerun keeps the request for a %s value with its approval, and the next commit replaces it', async (_kind, policy) => {
  await p.start({ 'prod.env': 'pool=10' }, `review.approvals=2 ${policy}`);
  await p.job({ 'prod.env': 'pool=20' });
  await p.ok('bob', 'requests approve shop/prod 1');
  expect(await p.job()).toContain('#1: change request is still open');
  expect(await p.open()).toMatchObject([{ number: 1, reviews: [{ verdict: 'approve' }], whenApproved: { name: 'ci' } }]);
  await p.job({ 'prod.env': 'pool=30' });
  expect(await p.open()).toMatchObject([{ number: 2, reviews: [] }]);
  await p.ok('cat', 'requests approve shop/prod 2');
  await p.approveAll();
  expect(p.stored()).toEqual(['shop/prod pool=30']);
});

test('requests for a namespace that has vanished from the files are superseded, except for what --keep names', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  await p.job({ 'prod.env': 'pool=10', 'new.env': 'a=1', 'other.env': 'b=1' });
  await p.job({ 'prod.env': 'pool=10' }, '--keep b');
  expect(await p.open()).toMatchObject([{ namespace: 'shop/other' }]);
});

test('requests of another author, for other files, or not of apply stay open', async () => {
  await p.start({ 'prod.env': 'a=0\nb=0' });
  p.cli.write({ 'a.env': 'a=1', 'b.env': 'b=1', 'none.env': 'a=0' });
  await p.ok('ci', 'apply b.env -n shop/prod --propose -y');
  await p.ok('bob', 'apply a.env -n shop/prod --propose -y');
  await p.ok('ci', 'import a.env --from env -n shop/prod --propose -y');
  await p.ok('ci', 'apply a.env -n shop/prod --propose -y');
  await p.ok('ci', 'apply none.env -n shop/prod --propose --keep-requests');
  expect(await p.open()).toHaveLength(4);
  expect(await p.ok('ci', 'apply none.env -n shop/prod --propose')).toContain('stays open: these files do not cover b');
  expect((await p.open()).map(({ number }) => number)).toEqual([3, 2, 1]);
});

test('a request of an earlier release is superseded, also by the successor of its API key', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  // Only a stored request can lack an origin.
  const changes = [{ op: 'put', key: 'pool', revision: 1, type: 'text', value: '99', description: null }] as const;
  const step = { kind: 'create', title: 'Commit 1', description: '', draft: false, reverts: null, aliases: ['ci'], changes } as const;
  const body = { type: 'step-change', namespace: 'shop/prod', number: 0, iteration: 0, after: null, step } as const;
  const { cluster } = p.cli.api.apis;
  const actor = { keyId: 'key_0123456789abcdef', name: 'ci' };
  cluster.append({ level: 4, epoch: cluster.commitIndex, actor, requestId: '', idempotency: null, body });
  expect((await p.open()).map(({ origin }) => origin)).toEqual([undefined]);
  await p.rotateKey();
  await p.job();
  expect(await p.open()).toEqual([]);
});

test.each(['supersede', 'dryRun=true', '/change-requests/1'])('an approval just before %s makes the run plan again', async (moment) => {
  await p.start({ 'prod.env': 'pool=10\nother=1' });
  await p.job({ 'prod.env': 'pool=99\nother=1' });
  p.before(({ path }) => path.includes(moment), p.approveAll);
  const ended = await p.run('ci', 'apply - --from env -n shop/prod --when-approved -y', { stdin: 'pool=10\nother=2' });
  expect([ended.code, ended.stderr]).toEqual([0, expect.stringContaining('planning again')]);
  await p.approveAll();
  expect(p.stored()).toEqual(['shop/prod other=2', 'shop/prod pool=10']);
});

test('the rerun of a job that died before it turned automatic publication on does that', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  p.commit({ 'prod.env': 'pool=20' });
  await p.ok('ci', `apply ${p.SOURCE} --propose -y`);
  await p.job();
  expect(await p.open()).toMatchObject([{ number: 1, whenApproved: { name: 'ci' } }]);
});

test('a direct apply supersedes the requests from the time of review', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  p.commit({ 'prod.env': 'pool=99' });
  await p.ok('ci', `apply ${p.SOURCE} --propose -y`);
  await p.ok('root', 'policy rm shop --yes');
  p.commit({ 'prod.env': 'pool=10' });
  expect(JSON.parse(await p.ok('ci', `apply ${p.SOURCE} -y -o json`))).toMatchObject({ superseded: [{ number: 1, state: 'closed' }] });
});

test('a saved plan supersedes too, and is refused if such a request was published after it was made', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  const revert = async (): Promise<void> => {
    await p.job({ 'prod.env': 'pool=99' });
    p.commit({ 'prod.env': 'pool=10' });
    await p.ok('ci', `plan ${p.SOURCE} --out plan`);
  };
  await revert();
  expect(await p.ok('ci', 'apply plan --when-approved')).toContain('#1: superseded');
  await revert();
  await p.approveAll();
  const { code, stderr } = await p.run('ci', 'apply plan --when-approved');
  expect([code, stderr]).toEqual([4, expect.stringContaining('change request 2 has')]);
});

test.each([
  ['changes the same key', 'pool=99', 'pool=30'],
  ['reverts it', 'pool=99', 'pool=10'],
  ['follows one without changes', 'pool=10', 'pool=30'],
])('a saved plan is refused after the run of a commit that %s', async (_kind, older, newer) => {
  await p.start({ 'prod.env': 'pool=10' });
  p.commit({ 'prod.env': older });
  await p.ok('ci', `plan ${p.SOURCE} --out plan`);
  for (const _ of ['run', 'rerun']) await p.ok('ci', 'apply plan --when-approved');
  await p.job({ 'prod.env': newer });
  const { code, stderr } = await p.run('ci', 'apply plan --when-approved');
  expect([code, stderr]).toEqual([4, expect.stringContaining('a later run of apply')]);
  await p.approveAll();
  expect(p.stored()).toEqual([`shop/prod ${newer}`]);
});

test('a saved plan of a viewer, who sees no requests, supersedes those that were open', async () => {
  await p.start({ 'prod.env': 'pool=10' });
  await p.job({ 'prod.env': 'pool=99' });
  p.commit({ 'prod.env': 'pool=10' });
  const { secret } = JSON.parse(await p.ok('root', 'keys create planner --role viewer -o json')) as { secret: string };
  await p.cli.confman(`plan ${p.SOURCE} --read-only --out plan`, { env: { CONFMAN_KEY: secret } });
  expect(await p.ok('ci', 'apply plan --when-approved')).toContain('#1: superseded');
});

test('the parts of a rename are numbered, published in order, and kept by a rerun', async () => {
  await p.start({ 'prod.env': keys('old', 501) });
  await p.job({ 'prod.env': keys('new', 501) }, '--allow-split -m Rename');
  expect(await p.open()).toMatchObject([2, 1].map((index) => ({ title: 'Rename', part: { index, count: 2 } })));
  expect((await p.run('bob', 'requests approve shop/prod 2')).stderr).toContain('only after #1');
  expect((await p.run('bob', 'requests publish shop/prod 2')).code).toBe(4);
  expect((await p.job(undefined, '--allow-split')).match(/still open/g)).toHaveLength(2);
  expect(p.stored()).toHaveLength(501);
  await p.approveAll();
  expect(p.stored().filter((line) => line.includes(' new'))).toEqual(p.stored());
  expect(p.stored()).toHaveLength(501);
});

test('a rerun keeps the rest of a change whose first part is published, and replaces one whose first part is closed', async () => {
  await p.start({ 'prod.env': 'a=1' });
  await p.job({ 'prod.env': keys('k', 1001) }, '--allow-split');
  await p.ok('bob', 'requests close shop/prod 1');
  await p.ok('bob', `rollout lift shop/prod ${(await p.open())[0]?.change}`);
  expect(await p.job(undefined, '--allow-split')).toContain('#2: superseded');
  await p.ok('bob', 'requests approve shop/prod 3');
  await p.ok('bob', 'requests publish shop/prod 3');
  expect(await p.job(undefined, '--allow-split')).toContain('#4 (part 2 of 2): change request is still open');
});

test('a saved plan does not bring back a key that was deleted after it', async () => {
  const { confman, write, stored } = p.cli;
  write({ 'c/a/new': '1', 'c/a/again': '1' });
  for (const line of ['put a again 0', 'rm a again', 'plan c --out plan', 'apply plan', 'apply plan', 'rm a new'])
    expect((await confman(line)).code, line).toBe(0);
  expect([(await confman('apply plan')).code, stored()]).toEqual([4, ['a again=1']]);
  await confman('rm a --recursive --yes');
  expect([(await confman('apply plan')).code, stored()]).toEqual([4, []]);
});

test('a saved plan of the previous format is applied', async () => {
  const { confman, write, stored } = p.cli;
  write({ 'c/a/k': '1' });
  await confman('plan c --out plan');
  const { cluster } = JSON.parse(readFileSync(p.cli.path('plan'), 'utf8')) as { cluster: string };
  const namespaces = [{ namespace: 'a', operations: [{ op: 'put', key: 'k', value: '1', type: 'text', ifNoneMatch: '*' }] }];
  write({ plan: JSON.stringify({ format: 'confman-plan-1', cluster, unchanged: 0, namespaces }) });
  expect([(await confman('apply plan')).code, stored()]).toEqual([0, ['a k=1']]);
  await confman('rm a k');
  await confman('rollout lift a k');
  const again = await confman('apply plan');
  expect(again.stdout).toContain('note: a k: it was deleted');
  expect(again.code).toBe(0);
});
