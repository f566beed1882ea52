/** Publishing obeys the policy, and the commands that the CLI recommends work. */
import { expect, test } from 'vitest';
import type { CliResult } from '../../testing/test-io.ts';
import { publishingFixture } from './testing/publishing-fixture.ts';

const REVIEW = { review: { approvals: 1 } } as const;
const ROLLOUT = { rollout: { required: true, bake: '1s' } } as const;
const APPLY = 'apply - --from env -n NS --yes';
const { prepared } = publishingFixture();

/** The last command in an output that begins with these words, without the name of the program. */
function printed({ stdout, stderr }: CliResult, words: string): string {
  const command = [...`${stdout}${stderr}`.matchAll(new RegExp(`confman (${words} [^"\\n]*)`, 'g'))].at(-1)?.[1];
  expect(command, stdout + stderr).toBeDefined();
  return command ?? '';
}

const jsonOf = (stdout: string): Record<string, unknown> => JSON.parse(stdout) as Record<string, unknown>;

test('"requests publish" needs the approvals, and then follows the required rollout to its end', async () => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  await p.r.connect();
  expect([(await p.run('requests publish NS 1')).code, await p.phase(1)]).toEqual([4, 'open']);
  const ended = p.run(printed(await p.run('requests approve NS 1', { user: 'bob' }), 'requests publish'));
  await p.until(1, 'running');
  await p.accept(1);
  expect(await ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/rolled out[^]*\npublished, version/) as unknown });

  await p.ok('revert NS --request 1 --yes --when-approved');
  expect((await p.run('requests approve NS 2', { user: 'bob' })).stderr).toMatch(/rollout status \S+ 2 --watch/);
  await p.until(2, 'running');
});

test('the advice of a refused publication works, also for an edited request without instances', async () => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  await p.ok('requests edit NS 1 --title Edited');
  await p.ok(printed(await p.run('requests publish NS 1'), 'requests publish'));
  await p.r.ns.approve('bob', 1, 2);
  await p.until(1, 'waiting');
  const status = await p.run('rollout status NS');
  expect(status.stdout).toContain('#1 "Edited" waits for 1 connected instance');
  const cancelled = await p.run(printed(await p.run('requests show NS 1'), 'rollout rollback'));
  expect(await p.phase(1)).toBe('cancelled');
  await p.r.connect();
  await p.ok(`${printed(cancelled, 'rollout start')} --detach`);
  expect(await p.phase(1)).toBe('running');
});

test.each([
  'put NS a new',
  'put NS a --description Text',
  'edit NS a',
  'rm NS a',
  'rm NS --recursive --yes',
  'restore NS a 1',
  'revert NS VERSION --yes',
  'promote NS-dev NS a --yes',
  'import - --from env -n NS --yes',
  `${APPLY} --overwrite NS`,
])('"%s" has its change id, directly and with a required rollout', async (line) => {
  const p = await prepared();
  const { api } = p.r.ns.fixture;
  const lineAfter = async (value: string): Promise<string> =>
    line.replace('VERSION', String((await api.put(`${p.r.ns.path}/config/a`, { value })).json['version']));
  await api.put(`${p.r.ns.path}-dev/config/a`, { value: 'new' });
  await p.r.ns.act('ann', '1/close');
  const direct = await lineAfter('1');
  if (!line.includes('--recursive')) expect(jsonOf(await p.ok(`${direct} -o json`))['change']).toMatch(/^\w{32}$/);
  const proposing = await lineAfter('2');
  await p.r.ns.setPolicy(ROLLOUT);
  await p.r.connect();
  const { change } = jsonOf(await p.ok(`${proposing} --when-approved -o json`));
  expect(await p.r.ns.show('ann', 2)).toMatchObject({ change, rollout: { state: 'running' } });
});

test('what changes nothing has no change id, and is not called published', async () => {
  const p = await prepared({ restricted: ['a'] });
  expect(await p.ok(`${APPLY} --when-approved`, { stdin: 'a=0' })).toContain('#2: unchanged\n');
  const dryRuns = ['put NS b 1 --dry-run', 'put NS a --description Text --dry-run'];
  for (const line of [APPLY, `${APPLY} --when-approved`, `${APPLY} --wait 1m`, 'import - --from env -n NS --yes', ...dryRuns])
    expect(jsonOf(await p.ok(`${line} -o json`, { stdin: 'a=0' }))['change'], line).toBeNull();
});

test('the revert of a request publishes as the policy requires', async () => {
  const p = await prepared();
  await p.ok('requests publish NS 1');
  expect(await p.ok('revert NS --request 1 --yes --when-approved')).toContain('#2: published');
  await p.r.ns.setPolicy(ROLLOUT);
  await p.r.connect();
  expect([(await p.run('revert NS --request 2 --yes --wait 0')).code, await p.phase(3)]).toEqual([9, 'running']);
});

test('a refused emergency leaves no open request', async () => {
  const p = await prepared({ ...REVIEW, emergency: false });
  const { version } = jsonOf(await p.ok('get NS a -o json'));
  for (const line of ['put NS a 2', APPLY, `revert NS ${String(version)} --yes`])
    expect((await p.run(`${line} --emergency why`)).code, line).toBe(6);
  expect(await p.r.ns.listed('ann')).toEqual([1]);
  expect((await p.run('put NS a 2 --emergency why', { user: 'ada' })).code).toBe(6);
  expect(await p.r.ns.listed('ann', '?state=open')).toEqual([1]);
});

test('a refusal stops no other namespace, and all are reported', async () => {
  const p = await prepared(ROLLOUT);
  const [second, third] = [await p.sibling({ rollout: { required: true } }), await p.sibling({})];
  await second.endFirstValues();
  const refused = await p.run(`${p.apply({ [p.name]: 'a: new', [second.name]: 'a: new', [third.name]: 'a: new' })} --when-approved`);
  expect([refused.code, refused.stderr.match(/no-instances/g)?.length, await third.entries()]).toEqual([4, 2, ['a=new@1']]);
  await p.r.connect();
  await p.ok(printed(refused, `requests publish ${p.name}`));
  expect(await p.phase(2)).toBe('running');
});

test('the rollout commands know the queue', async () => {
  const p = await prepared(ROLLOUT);
  await p.r.connect();
  await p.ok('requests publish NS 1 --detach');
  const proposed = await p.run('put NS b 1 --when-approved');
  expect(proposed.stdout).toContain('its rollout waits for the rollout of #1');
  expect(await p.ok(printed(proposed, 'rollout status'))).toContain('#2 "Set b" waits for the rollout of #1');
  for (const key of ['c', 'd']) await p.ok(`put NS ${key} 1 --when-approved`);
  expect(jsonOf(await p.ok('rollout status NS -o json'))).toMatchObject({
    number: 1,
    queue: [{ number: 2 }, { number: 3 }, { number: 4 }],
  });
  const paused = await p.run('rollout pause NS 3');
  expect(paused.code).toBe(4);
  await p.ok(printed(paused, 'rollout rollback'));
  const rolledBack = await p.run('rollout rollback NS');
  expect(rolledBack.stdout).toMatch(/#1: rolled back[^]*starts next: \S+ #2 [^]*then: \S+ #4 /);
  await p.until(2, 'running');
  await p.ok(printed(rolledBack, 'rollout rollback'));
  expect(await Promise.all([1, 2, 3, 4].map(async (number) => p.phase(number)))).toEqual([
    'rolled-back',
    'running',
    'cancelled',
    'cancelled',
  ]);
});

test("a user's rollback stands through later runs of apply", async () => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  await p.r.connect();
  await p.ok(`${APPLY} --when-approved`);
  await p.r.ns.approve('bob', 2);
  await p.until(2, 'running');
  await p.ok('rollout rollback NS', { user: 'bob' });
  const rerun = await p.run(`${APPLY} --when-approved`);
  expect(rerun).toMatchObject({ code: 7, stderr: expect.stringContaining('because bob has rolled back #2') as unknown });
  for (const flag of ['--wait 1h', '--rollout']) expect((await p.run(`${APPLY} ${flag}`)).code, flag).toBe(7);
  expect(await p.phase(2)).toBe('rolled-back');

  await p.ok('rollout start NS 2 --detach');
  const following = await p.run(`${APPLY} --wait 0`);
  expect([following.code, following.stderr]).toEqual([9, expect.stringContaining('#2 is not finished')]);
  await p.ok('rollout rollback NS', { user: 'bob' });
  const larger = await p.run(`${APPLY} --when-approved`, { stdin: 'a=new\nb=1\n' });
  expect([larger.code, larger.stderr]).toEqual([7, expect.stringContaining('was left alone: a is stopped')]);
  expect(await p.r.ns.listed('root', '?state=open')).not.toContain(3);
});

test('a kept request that nobody has set to be published is promised no rollout', async () => {
  const p = await prepared({ ...REVIEW, ...ROLLOUT });
  await p.ok(`${APPLY} --propose`);
  expect(await p.ok(`${APPLY} --propose`)).toMatch(/#2: change request is still open, with the same changes and its reviews\n$/);
});

test('a pause says whether it ends by itself', async () => {
  const p = await prepared();
  const { r } = p;
  await r.connect();
  await r.start({ stages: [100], bake: 'manual' });
  await r.until({ state: 'running', counts: { accepted: 1 } }, 'accepted');
  await r.ns.setPolicy({ schemas: [{ keys: 'a', schema: { const: '0' } }] });
  await r.control('advance');
  await r.until({ state: 'paused' }, 'accepted');
  const resume = `./confman rollout resume ${p.name} 1\n`;
  for (const line of ['rollout status NS', 'rollout status NS --wait 0'])
    expect((await p.run(line)).stdout, line).toContain(`\nit continues by itself once the cause is gone. To continue now: ${resume}`);
  expect(await p.ok('rollout pause NS')).toContain(`\nto continue: ${resume}`);
});

test('"requests publish" keeps the plan of a request that waits, was cancelled or was rolled back', async () => {
  const p = await prepared();
  await p.r.connect();
  await p.r.start();
  await p.ok('put NS b 1 --rollout --bake 17m --detach');
  expect(await p.ok('requests publish NS 2 --when-approved')).toContain('its rollout waits for the rollout of #1');
  await p.ok('requests publish NS 2 --detach');
  await p.ok('rollout rollback NS 2');
  await p.ok('requests publish NS 2 --detach');
  expect(await p.r.ns.show('ann', 2)).toMatchObject({ state: 'open', plan: { bake: '17m' } });
  await p.ok('requests close NS 2');
  await p.ok('rollout rollback NS 1');
  expect((await p.run('requests publish NS 1 --wait 0')).code).toBe(9);
  await p.until(1, 'running');
  expect([(await p.r.show()).plan.bake, await p.r.ns.entries()]).toEqual(['manual', ['a=0@1']]);
});

test('the advice for a request without approvals keeps its plan, and so does the choice of its author', async () => {
  const p = await prepared(REVIEW);
  await p.r.connect();
  await p.ok('put NS b 1 --rollout --bake 17m --detach');
  await p.ok(printed(await p.run('requests publish NS 2'), 'requests publish'));
  expect((await p.r.ns.show('ann', 2)).plan).toMatchObject({ bake: '17m' });
  await p.r.ns.propose('ann', undefined, { publishMode: 'gradual', dependsOn: [] });
  await p.r.ns.approve('bob', 3);
  await p.ok('requests publish NS 3 --detach');
  expect(await p.phase(3)).toBe('running');
});
