/** One run is one change: its size, its id, its types, and the writes that it replaces. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { BATCH_OPERATIONS_MAX } from '../../../../lib/contract/batch-limits.ts';
import { pipelineFixture } from '../change-requests/testing/pipeline-fixture.ts';

const p = pipelineFixture();
const { cli } = p;
const keys = (length: number, value: string): string => Array.from({ length }, (_, at) => `k${at}=${value}\n`).join('');
const batches = () => cli.api.server.requests.filter(({ path }) => path.includes('/batch'));
const writes = () => batches().filter(({ path }) => !path.includes('dryRun'));
const typeOf = (namespace: string, key: string): unknown => cli.api.entries(namespace).find((one) => one.key === key)?.type;

test('import and promote are atomic up to the limit, and a larger import says first that it is not', async () => {
  cli.write({ 'a.env': keys(BATCH_OPERATIONS_MAX, 'a'), 'b.env': keys(BATCH_OPERATIONS_MAX + 1, 'b') });
  expect(await cli.confman('import a.env -n dev')).toMatchObject({ code: 0, stderr: 'confman: created the namespace dev\n' });
  await p.ok('root', 'promote dev prod --create --yes');
  expect(writes()).toHaveLength(2);
  const unconfirmed = await cli.confman('import b.env -n dev');
  expect([unconfirmed.stderr, writes().length]).toEqual([expect.stringContaining('this is not atomic'), 2]);
  await p.ok('root', 'import b.env -n dev --yes');
  expect((await cli.confman('promote dev qa --create --yes')).stderr).toContain(
    '1001 changes do not fit in one atomic batch (1000 changes',
  );
  expect(writes()).toHaveLength(4);
});

test('one dry run finds every invalid value', async () => {
  await p.ok('root', `policy set app 'schemas=[{"keys":"*","schema":{"maxLength":1}}]' --yes`);
  cli.write({ 'a.env': keys(30, 'long') });
  expect((await cli.confman('plan a.env -n app')).stderr.match(/a\.env:\d+.*schema-mismatch/g)).toHaveLength(30);
  // The client may repeat a slow request.
  expect(new Set(batches().map(({ body }) => JSON.stringify(body))).size).toBe(1);
});

test('a commit that changes a type in one environment is reverted in all', async () => {
  p.commit({ 'staging.yaml': 'pool: 5\ncache: "off"\n', 'prod.yaml': 'pool: 5\n' });
  await p.ok('root', `apply ${p.SOURCE} --yes`);
  const before = p.stored();
  p.commit({ 'staging.yaml': 'pool: 0\ncache: false\n', 'prod.yaml': 'pool: 0\n' });
  const [, token] = /Version token: (\S+)/.exec(await p.ok('root', `apply ${p.SOURCE} --yes -m Bad`)) ?? [];
  await p.ok('root', `revert shop ${token} --yes`);
  expect(p.stored()).toEqual(before);
});

test('the printed version names the change, even if later batches had only unchanged secrets', async () => {
  await p.ok('root', `policy set shop 'restricted=secrets/**'`);
  const editor = (await cli.confman('keys create editor --role editor')).stdout.trim();
  const apply = async (pool: number): Promise<string> => {
    p.commit({ 'prod.yaml': `pool: ${pool}\n`, 'prod/secrets.yaml': 'a: plum\n', 'staging/secrets.yaml': 'a: pear\n' });
    return (await cli.confman(`apply ${p.SOURCE} --yes --key ${editor}`)).stdout;
  };
  await apply(5);
  const before = p.stored();
  const [, token] = /secrets: unchanged\nVersion token: (\S+)/.exec(await apply(0)) ?? [];
  const { code, stderr } = await cli.confman(`revert shop ${token} --yes --key ${editor}`);
  expect(code, stderr).toBe(0);
  expect(p.stored()).toEqual(before);
});

test.each([
  ['0.6.0', '"operations"', '"retypedBy": "file", "operations"'],
  ['0.10.0', '"op"', '"typeOrigin": "file", "op"'],
])('a saved plan of %s that changes a type is applied', async (_, field, withOrigin) => {
  cli.write({ 'plain.env': 'port=80\n', 'typed.env': '# confman: {"type":"number"}\nport=80\n' });
  await p.ok('root', 'apply plain.env -n app --yes');
  await p.ok('root', 'plan typed.env -n app --out plan');
  cli.write({ plan: readFileSync(cli.path('plan'), 'utf8').replace(field, withOrigin) });
  await p.ok('root', 'apply plan');
  expect(typeOf('app', 'port')).toBe('number');
});

test('a plan names the writes that it overwrites, except those of apply', async () => {
  await p.start({ 'prod.env': 'pool=0\nflag=on\nown=1' });
  await p.ok('root', 'put shop/prod pool 40 -m Repair --emergency outage');
  await p.ok('root', 'rm shop/prod flag --emergency outage');
  for (const key of ['pool', 'flag']) await p.ok('root', `rollout lift shop/prod ${key}`);
  await p.job({ 'prod.env': 'pool=0\nflag=on\nown=2' });
  const notes = async (): Promise<unknown> => (await p.ok('ci', `plan ${p.SOURCE}`)).match(/this overwrites .*/g);
  expect(await notes()).toEqual([expect.stringMatching(/pool, last changed by \S.*: Repair/), expect.stringContaining('flag,')]);
  await p.approveAll();
  p.commit({ 'prod.env': 'pool=1\nflag=on\nown=3' });
  expect(await notes()).toBeNull();
  const { secret } = JSON.parse(await p.ok('root', 'keys create planner --role viewer -o json')) as { secret: string };
  expect(await p.ok('ci', `plan ${p.SOURCE} --read-only --key ${secret}`)).not.toContain('this overwrites');
});

test.each([
  ['its title is edited', ['--title Better'], 1],
  ['its value is edited and restored', ['CACHE b', 'CACHE a'], 2],
])('the next run keeps the approved requests that a source can still release: %s', async (_, edits, number) => {
  await p.start({ 'api.env': 'CACHE=a', 'shared.env': '# nothing' });
  await p.ok('root', 'policy set shop/shared sharedWith=shop --yes');
  await p.ok('root', 'policy set shop/api inherits=shop/shared --emergency start');
  await p.job({ 'api.env': '# nothing', 'shared.env': 'CACHE=a' });
  const dependent = async () => (await p.open()).find(({ namespace }) => namespace === 'shop/api')!;
  await p.approve(await dependent());
  for (const edit of edits) await p.ok('ci', `requests edit shop/shared 1 ${edit}`);
  await p.job();
  expect(await dependent()).toMatchObject({ number, approved: number === 1 });
  for (const request of await p.open()) if (!request.approved) await p.approve(request);
  await p.untilNone(() => true);
  expect(p.stored()).toEqual(['shop/shared CACHE=a']);
});
