/** The ways to name what `revert` undoes, its emergency, and the commands that it suggests. */
import { expect, test } from 'vitest';
import type { CliResult } from '../../testing/test-io.ts';
import { type Publishing, publishingFixture } from '../change-requests/testing/publishing-fixture.ts';

const REVIEW = { review: { approvals: 1 } } as const;
const ROLLOUT = { rollout: { required: true, bake: 'manual' } } as const;
const CONFIRMS = { terminal: true, typed: ['y'] };
const ADMIN = { user: 'ada' };
const { prepared } = publishingFixture();

function printed({ stderr }: CliResult, pattern: string): string {
  const command = new RegExp(`confman (${pattern})$`, 'm').exec(stderr)?.[1];
  expect(command, stderr).toBeDefined();
  return command?.replaceAll("'", '') ?? '';
}

async function write(p: Publishing, pairs: string): Promise<string> {
  return /version (\d+:\d+)/.exec(await p.ok(`set NS ${pairs}`))?.[1] ?? '';
}

const values = async (p: Publishing): Promise<string[]> => (await p.r.ns.entries()).map((one) => one.replace(/@\d+$/, ''));

test('--only undoes one key of a named change, or the latest change of that key', async () => {
  const p = await prepared();
  await write(p, 'b=1 c=1 d=1');
  const version = await write(p, 'b=2 c=2 d=2');
  await write(p, 'd=3');
  await p.ok(`revert NS ${version} --only b --yes`);
  expect(await values(p)).toEqual(['a=0', 'b=1', 'c=2', 'd=3']);
  expect(await p.ok(`revert NS ${version} --only b --yes`)).toContain('Nothing is left');
  await p.ok('revert NS --only c', CONFIRMS);
  for (const [line, code] of [
    ['--only d --yes', 2],
    [`${version} --request 1`, 2],
    [`${version} --only typo --yes`, 3],
    ['--only typo --dry-run', 3],
    ['--only d --only a --dry-run', 3],
    ['--request 9 --yes', 3],
  ] as const)
    expect((await p.run(`revert NS ${line}`)).code, line).toBe(code);
  expect(await values(p)).toEqual(['a=0', 'b=1', 'c=1', 'd=3']);
});

test.each(['rollback NS b', 'revert NS b'])('"%s" names the command that undoes the key', async (line) => {
  const p = await prepared();
  for (const pairs of ['b=1', 'b=2', 'c=1']) await write(p, pairs);
  const refused = await p.run(line);
  expect(refused.code).toBe(2);
  await p.ok(printed(refused, 'revert .*'), CONFIRMS);
  expect(await values(p)).toEqual(['a=0', 'b=1', 'c=1']);
});

test('--only ends a rollout with that key as a whole, and no other one', async () => {
  const p = await prepared();
  for (const pairs of ['c=1', 'c=2']) await write(p, pairs);
  await p.r.connect();
  await p.ok('set NS a=5 b=5 --rollout --bake manual --detach');
  expect((await p.run('revert NS --only c', CONFIRMS)).stderr).toContain('#2 (a, b) continues');
  expect([await p.phase(2), await values(p)]).toEqual(['running', ['a=0', 'c=1']]);
  expect((await p.run('revert NS --only a', CONFIRMS)).stderr).toContain('so b will not be published either');
  expect(await p.phase(2)).toBe('closed');
  expect(await p.ok('revert NS --request 2 --only a --yes')).toContain('Nothing is left');
});

test('--request names a published, a waiting or a running request, also one without a change id', async () => {
  const p = await prepared();
  await p.ok('put NS b 1 --when-approved');
  await p.ok('revert NS --request 2 --yes');
  expect(await values(p)).toEqual(['a=0']);
  await p.r.connect();
  await p.r.start();
  for (const key of ['c', 'd']) await p.ok(`put NS ${key} 1 --rollout --bake manual --detach`);
  await p.until(3, 'waiting');
  await p.ok('revert NS --request 3 --yes');
  expect(await Promise.all([1, 3, 4].map(async (number) => p.phase(number)))).toEqual(['running', 'closed', 'waiting']);
  await p.ok('revert NS --request 1 --yes');
  expect((await p.r.show()).state).toBe('rolled-back');
  await p.until(4, 'running');
});

test('only an administrator whom the policy allows it is told of --emergency, which works as printed', async () => {
  const p = await prepared();
  const line = `revert NS ${await write(p, 'a=bad b=1')} --only a --yes`;
  await p.r.ns.setPolicy({ ...ROLLOUT, emergency: false });
  expect((await p.run(line, ADMIN)).stderr).toMatch(/--when-approved\n$/);
  await p.r.ns.setPolicy(ROLLOUT);
  expect((await p.run(line)).stderr).toMatch(/--when-approved\n$/);
  const command = printed(await p.run(line, ADMIN), 'revert .* --emergency .*');
  const { code, stdout, stderr } = await p.run(command, ADMIN);
  expect([code, await values(p)], stderr).toEqual([0, ['a=0', 'b=1']]);
  expect(stdout + stderr).not.toContain('requires rollouts, so');
});

test.each(['proposed', 'waiting', 'running'])('an emergency takes the place of the same undo that is %s', async (phase) => {
  const p = await prepared();
  const line = `revert NS ${await write(p, 'a=bad')} --yes`;
  await p.r.ns.setPolicy(phase === 'proposed' ? REVIEW : ROLLOUT);
  await p.r.connect();
  if (phase === 'waiting') await p.ok('put NS b 1 --when-approved');
  await p.ok(`${line} --when-approved`);
  await p.ok(printed(await p.run(`${line} --when-approved`, ADMIN), 'revert .* --emergency .*'), ADMIN);
  expect([await values(p), await p.phase(phase === 'waiting' ? 3 : 2)]).toEqual([['a=0'], 'closed']);
});

test('an emergency returns all instances of a rollout at once', async () => {
  const p = await prepared(ROLLOUT);
  await p.r.connect();
  await p.r.start({});
  await p.ok('revert NS --request 1 --yes --emergency outage', ADMIN);
  expect(await p.r.show()).toMatchObject({ state: 'rolled-back', immediate: true });
});

test('an emergency speeds up the rollback that an earlier revert has begun', async () => {
  const p = await prepared(ROLLOUT);
  await p.r.connect();
  await p.ok('put NS b 1 --when-approved');
  const isImmediate = async (): Promise<unknown> =>
    (await p.r.ns.fixture.api.get(`${p.r.ns.path}/change-requests/2/rollout`)).json['immediate'];
  await p.ok('revert NS --request 2 --yes');
  expect(await isImmediate()).toBe(false);
  const { stderr } = await p.run('revert NS --request 2 --yes --emergency outage', ADMIN);
  expect(await isImmediate(), stderr).toBe(true);
});

test.each(['the same', 'another'])('a request that is published after its rollback, in %s change, is shown as published', async (kind) => {
  const p = await prepared();
  await Promise.all([p.r.connect(), p.r.connect()]);
  await p.ok('put NS b 1 --rollout --bake manual --detach');
  await p.ok('rollout rollback NS 2');
  expect(await p.ok('history NS')).toContain('(rollout rolled back) b');
  if (kind === 'another') await p.ok('requests edit NS 2 c 1', { user: 'bob' });
  await p.ok(`requests publish NS 2 --emergency outage --iteration ${kind === 'another' ? 2 : 1}`, ADMIN);
  const history = await p.ok('history NS');
  expect(history).toContain(kind === 'another' ? 'its request was published later' : '(published after a rollback) b (none) → 1');
  expect(history).not.toMatch(/\(rollout rolled back\)|partly/);
  expect(await p.ok('rollout status NS 2')).toContain('the request was published afterwards');
  expect((await p.run('revert NS', CONFIRMS)).stderr).not.toContain('rolled back already');
  expect(await values(p)).toEqual(['a=0']);
});
