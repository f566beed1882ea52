/** `--wait`, and the other ways in which a command follows its change requests. */
import { expect, test } from 'vitest';
import { nextLines } from './requests.ts';
import { publishingFixture } from './testing/publishing-fixture.ts';

const REVIEW = { review: { approvals: 1 } } as const;
const ROLLOUT = { rollout: { required: true, bake: '1s' } } as const;
const { prepared } = publishingFixture();

test('follows all namespaces to their publication, and has the id of the change', async () => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  const other = await p.sibling(REVIEW);
  await p.r.connect();
  const ended = p.run(`${p.apply({ [p.name]: 'a: new', [other.name]: 'a: new' })} --wait 1h -o json`);
  await p.until(2, 'scheduled');
  await p.r.ns.approve('bob', 2);
  await p.accept(2);
  await other.approve('bob', 1);
  const { code, stdout, stderr } = await ended;
  const { change, publishedVersion } = await p.r.ns.show('ann', 2);
  expect([code, change, stderr]).toEqual([0, expect.any(String), expect.stringContaining(`${other.name} #1: waits for 1 approval.\n`)]);
  expect(JSON.parse(stdout)).toMatchObject({
    change,
    requests: expect.arrayContaining([
      expect.objectContaining({ number: 2, state: 'published', outcome: 'published', version: publishedVersion }),
      expect.objectContaining({ number: 1, state: 'published', outcome: 'published' }),
    ]) as unknown,
  });
});

test('exits with 9 while its request waits or is paused, whatever earlier rollouts did', async () => {
  const p = await prepared(ROLLOUT);
  await p.r.connect();
  await p.ok('requests publish NS 1 --detach');
  const waiting = await p.run('put NS b 1 --wait 0');
  expect([waiting.code, waiting.stderr]).toEqual([9, expect.stringContaining('it waits for the rollout of #1')]);
  await p.accept(1);
  await p.until(2, 'running');
  await p.ok('rollout pause NS');
  for (const line of ['rollout status NS --wait 50ms', 'rollout start NS 2 --wait 0', 'requests publish NS 2 --wait 0'])
    expect(await p.run(line), line).toMatchObject({ code: 9, stderr: expect.stringContaining('its rollout is paused') as unknown });
});

test.each([
  ['requests close NS 2', 'closed by ann'],
  ['rollout rollback NS 2', 'cancelled by ann'],
  ['requests edit NS 2 --title Other', 'edited by ann'],
  ['apply - --from env -n NS --yes --propose', 'superseded'],
])('"%s" ends the wait with a conflict', async (line, reason) => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  const ended = p.run('apply - --from env -n NS --yes --wait 1h', { stdin: 'a=first\n' });
  await p.until(2, 'scheduled');
  await p.ok(line);
  expect(await ended).toMatchObject({ code: 4, stderr: expect.stringContaining(reason) as unknown });
});

test('an out-of-date request ends the wait', async () => {
  const p = await prepared(REVIEW);
  const ended = p.run('put NS a 2 --wait 1h');
  await p.until(2, 'scheduled');
  await p.ok('put NS a 3 --emergency outage', { user: 'ada' });
  expect(await ended).toMatchObject({ code: 4, stderr: expect.stringContaining('out of date: a changed') as unknown });
});

test('reports its own attempt, and neither an earlier nor a later one', async () => {
  const p = await prepared(ROLLOUT);
  await p.r.connect();
  const first = p.run('requests publish NS 1');
  await p.until(1, 'running');
  await p.r.control('rollback');
  await p.r.start({});
  expect(await first).toMatchObject({ code: 7, stdout: expect.stringContaining('rolled back: requested by bob') as unknown });
  await p.r.control('rollback');
  await p.ok('put NS b 1 --when-approved');
  const second = await p.run('requests publish NS 1 --wait 0');
  expect([second.code, second.stdout.includes('rolled back')]).toEqual([9, false]);
});

test('--watch follows the request that waits, and takes one that needed no rollout for published', async () => {
  const p = await prepared(REVIEW);
  await p.r.connect();
  await p.r.ns.approve('bob', 1);
  await p.ok('rollout start NS --bake 1s --detach');
  await p.accept(1);
  await p.ok('put NS b 1 --rollout --detach');
  expect(await p.run('rollout status NS --wait 0')).toMatchObject({
    code: 9,
    stdout: expect.stringContaining('#2 waits for 1 approval') as unknown,
  });
  await p.ok('put NS c 1 --emergency outage', { user: 'ada' });
  expect(await p.ok('rollout status NS 3 --watch')).toContain('published, version');
});

test('without --wait, a request that ends before its rollout starts exits with 1', async () => {
  const p = await prepared(REVIEW);
  await p.r.connect();
  const ended = p.run('put NS b 1 --rollout');
  await p.until(2, 'scheduled');
  await p.ok('requests close NS 2');
  expect(await ended).toMatchObject({ code: 1, stderr: expect.stringContaining('closed by ann') as unknown });
  const codes = ['--watch', '--wait 0'].map(async (flag) => (await p.run(`rollout status NS 2 ${flag}`)).code);
  expect(await Promise.all(codes)).toEqual([1, 4]);
});

test('"requests publish --wait" follows a planned rollout, and does not publish past it', async () => {
  const p = await prepared();
  await p.r.connect();
  await p.ok('rollout start NS --bake manual --detach');
  await p.ok('put NS b 1 --bake manual --detach');
  await p.until(2, 'waiting');
  for (const number of [1, 2]) expect((await p.run(`requests publish NS ${number} --wait 0`)).code).toBe(9);
  expect([await p.phase(1), await p.phase(2)]).toEqual(['running', 'waiting']);
});

test.each(['--wait 30', '--wait 8d', '--wait 1m --emergency why', '--wait 1m --detach'])('refuses %s before it writes', async (flags) => {
  const p = await prepared();
  expect([(await p.run(`put NS a 2 ${flags}`)).code, await p.r.ns.listed('ann')]).toEqual([2, [1]]);
});

test('an approval promises a turn', async () => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  await p.ok('put NS a 2 --when-approved');
  const request = { ...(await p.r.ns.show('ann', 2)), approved: true };
  expect(nextLines(request)).toEqual([expect.stringContaining('starts in its turn')]);
});

test('a plan says that a failed request is not started, and a wait says so once', async () => {
  const p = await prepared(ROLLOUT);
  await p.r.connect();
  await p.ok('apply - --from env -n NS --yes --when-approved');
  await p.until(2, 'running');
  await p.reject(2);
  const { code, stdout, stderr } = await p.run('apply - --from env -n NS --yes --wait 1h');
  expect([code, (stdout + stderr).match(/was left alone/g)?.length]).toEqual([7, 1]);
  expect(await p.ok('plan - --from env -n NS')).toContain('has failed, so apply does not start it again');
});
