/** What a pipeline does about the keys that a user has stopped, and what an emergency does about the queue. */
import { describe, expect, test } from 'vitest';
import { stopsOf } from '../../../features/stops/testing/stops.ts';
import { type Publishing, publishingFixture } from './testing/publishing-fixture.ts';

const { prepared } = publishingFixture();
const REQUIRED = { rollout: { required: true, bake: 'manual' } };

interface Pipeline {
  readonly p: Publishing;
  /** Another namespace of the same repository, without a policy. */
  readonly other: string;
  /** The command line for a commit with these documents. */
  readonly commit: (own: string, others?: string) => string;
}

/** A commit has set `a` from 0 to bad, and request 2 is rolling that out. */
async function rollingOut(): Promise<Pipeline> {
  const p = await prepared(REQUIRED);
  await p.ok('requests close NS 1');
  const { name: other } = await p.sibling({});
  await p.ok(`put ${other} x 0`);
  await p.r.connect();
  const commit = (own: string, others = 'x: "0"'): string => p.apply({ [p.name]: own, [other]: others });
  await p.ok(`${commit('a: bad')} --when-approved`);
  await p.until(2, 'running');
  return { p, other, commit };
}

const planOf = (line: string): string => line.replace('apply', 'plan').replace(' --yes', '');

async function openNumbers({ r }: Publishing): Promise<readonly number[]> {
  return r.ns.listed('root', '?state=open');
}

/** Runs the command that follows a label in the output, as printed. */
async function follow(p: Publishing, output: string, label: string): Promise<string> {
  const command = new RegExp(`${label}: ./confman (.+)`).exec(output)?.[1];
  expect(command, output).toBeDefined();
  return p.ok(command ?? '', { user: 'cat' });
}

test.each([
  ['rollout rollback NS', 'bob has rolled back #2'],
  ['rollout pause NS', 'bob has paused #2'],
  ['revert NS --request 2 --yes', 'bob has rolled back #2'],
  ['put NS a 0 --emergency outage', 'ada has made an emergency write'],
])('after "%s", the next commit leaves the namespace alone, publishes the others, and fails', async (line, reason) => {
  const { p, other, commit } = await rollingOut();
  const stopping = await p.run(line, { user: line.includes('emergency') ? 'ada' : 'bob' });
  expect([stopping.code, stopping.stderr]).toEqual([0, expect.stringContaining(`${p.name}: stopped for pipelines: a`)]);
  const before = await openNumbers(p);
  const { code, stderr } = await p.run(`${commit('a: bad\nb: new', 'x: "1"')} --when-approved`);
  expect([code, stderr]).toEqual([7, expect.stringContaining(`${p.name} was left alone: a is stopped, because ${reason}`)]);
  expect([await p.ok(`get ${other} x`), (await openNumbers(p)).filter((one) => !before.includes(one))]).toEqual(['1', []]);
  expect(await p.phase(2)).not.toBe('running');

  expect((await p.run(`${commit('a: fixed', 'x: "1"')} --wait 1s`)).code).toBe(7);

  const reverted = await p.run(`${commit('a: "0"\nb: new', 'x: "1"')} --when-approved`);
  expect([reverted.code, reverted.stderr, await stopsOf(p.r.ns)]).toEqual([0, expect.stringContaining('agrees with a'), []]);
  const [next = 0] = await openNumbers(p);
  await p.until(next, 'running');
});

test('a rerun fails, and neither closes nor starts the stopped request', async () => {
  const { p, commit } = await rollingOut();
  const rerun = commit('a: bad');
  const codes = async (): Promise<unknown> => [(await p.run(`${rerun} --when-approved`)).code, (await p.run(`${rerun} --wait 1s`)).code];
  await p.ok('rollout pause NS', { user: 'bob' });
  expect([await codes(), await p.phase(2)]).toEqual([[7, 7], 'paused']);
  await p.ok('rollout rollback NS', { user: 'bob' });
  expect([await codes(), await p.phase(2)]).toEqual([[7, 7], 'rolled-back']);
  await p.ok('requests close NS 2');
  expect([await codes(), await openNumbers(p)]).toEqual([[7, 7], []]);
});

test('a rerun as an emergency fails, and its plan says that it leaves the namespace alone', async () => {
  const { p, commit } = await rollingOut();
  await p.ok('rollout rollback NS', { user: 'bob' });
  const { code, stdout, stderr } = await p.run(`${commit('a: bad')} --emergency outage`, { user: 'ada' });
  expect([code, await p.ok('get NS a')]).toEqual([7, '0']);
  expect(stdout + stderr).toContain(`A run leaves ${p.name} alone`);
});

test('the printed command lifts the stop, and the next run rolls the change out with the same request', async () => {
  const { p, commit } = await rollingOut();
  await p.ok('rollout rollback NS', { user: 'bob' });
  const { stderr } = await p.run(`${commit('a: bad')} --when-approved`);
  expect(await follow(p, stderr, 'to lift it')).toContain(`${p.name}: lifted the stop of a`);
  await p.ok(`${commit('a: bad')} --when-approved`);
  await p.until(2, 'running');
  expect((await p.run('rollout lift NS a')).code).toBe(3);
});

test('viewers see a stop in the plan and in the status of the service', async () => {
  const { p, commit } = await rollingOut();
  await p.ok('rollout rollback NS', { user: 'bob' });
  const plan = `${commit('a: bad\nb: new').replace('apply', 'plan').replace(' --yes', '')} --read-only`;
  const text = 'a is stopped, because bob has rolled back #2';
  expect(await p.ok(plan, { user: 'vic' })).toContain(text);
  expect(JSON.parse(await p.ok(`${plan} -o json`, { user: 'vic' }))).toMatchObject({ stops: [{ key: 'a', request: 2 }] });
  for (const user of ['vic', 'ann']) expect(await p.ok('rollout status NS', { user })).toContain(text);
  for (const line of ['requests list shop', 'rollout rollback shop']) expect((await p.run(line, { user: 'vic' })).code, line).toBe(6);
  const ofService = JSON.parse(await p.ok('rollout status shop -o json', { user: 'vic' })) as { namespace: string }[];
  expect(ofService.find(({ namespace }) => namespace === p.name)).toMatchObject({ stops: [{ key: 'a', request: 2 }] });
  expect(await p.ok('rollout status shop', { user: 'vic' })).toContain(`${p.name}: ${text}`);
});

test('an emergency for one namespace does not publish the value that has crashed a canary in another', async () => {
  const { p, other, commit } = await rollingOut();
  await p.reject(2);
  const { code, stderr } = await p.run(`${commit('a: bad', 'x: fix')} --emergency outage`, { user: 'ada' });
  expect([code, stderr]).toEqual([7, expect.stringContaining('an instance has rejected the rollout of #2')]);
  expect([await p.ok('get NS a'), await p.ok(`get ${other} x`)]).toEqual(['0', 'fix']);
});

test('after a crash, a commit to another namespace crashes no canary, and a correction needs no manual step', async () => {
  const { p, other, commit } = await rollingOut();
  await p.reject(2);
  const { code, stderr } = await p.run(`${commit('a: bad', 'x: "1"')} --when-approved`);
  expect([code, await p.phase(2), await p.ok(`get ${other} x`)]).toEqual([7, 'rolled-back', '1']);
  expect(stderr).toContain(`confman rollout start ${p.name} 2`);
  await p.ok(`${commit('a: fixed', 'x: "1"')} --when-approved`);
  await p.until(3, 'running');
});

test("a reviewer's block outlasts a colleague's commit, but not the revert of its own", async () => {
  const p = await prepared({ review: { approvals: 1 } });
  const blocks = async (text: string): Promise<number> => {
    await p.ok(`${p.apply({ [p.name]: text })} --when-approved`);
    return (await p.r.ns.show('ann', (await openNumbers(p))[0])).reviews.length;
  };
  await blocks('a: bad');
  await p.ok('requests request-changes NS 2 -m no', { user: 'bob' });
  expect([await blocks('a: bad\nb: new'), await blocks('a: "0"\nc: new'), await blocks('a: good\nb: new')]).toEqual([1, 0, 0]);
});

/** `a` was set to bad, and undone. */
async function undone(): Promise<Publishing> {
  const p = await prepared();
  await p.ok('requests close NS 1');
  const { change } = JSON.parse(await p.ok('put NS a bad -o json')) as { change: string };
  expect((await p.run(`revert NS ${change} --yes`, { user: 'bob' })).stderr).toContain('stopped for pipelines: a\n');
  return p;
}

test.each(['', ' --when-approved'])(
  'apply%s changes no stopped key, and ends the stop only when it really runs and agrees',
  async (how) => {
    const p = await undone();
    const lineOf = (a: string): string => p.apply({ [p.name]: `a: "${a}"\nb: new` });
    const { code, stderr } = await p.run(`${lineOf('other')}${how} --overwrite NS`);
    expect([code, stderr]).toEqual([7, expect.stringContaining(`${p.name} was left alone: a is stopped, because bob has undone a change`)]);
    await p.ok(planOf(lineOf('0')));
    expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=0@3'], ['a undone bob']]);
    await p.ok(lineOf('0') + how);
    expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=0@3', 'b=new@1'], []]);
  },
);

test('import and promote neither obey nor end a stop', async () => {
  const p = await undone();
  const { name } = await p.sibling({});
  for (const text of ['a: "0"\nb: new', 'a: imported']) await p.ok(p.apply({ [p.name]: text }).replace('apply', 'import'));
  await p.ok(`set ${name} a=promoted b=new`);
  await p.ok(`promote ${name} NS`, { terminal: true, typed: ['y', 'y'] });
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=promoted@5', 'b=new@1'], ['a undone bob']]);
});

test('commands that name a stopped key pass, and end no stop', async () => {
  const p = await undone();
  const { name } = await p.sibling({});
  await p.ok(`put ${name} a promoted`);
  for (const line of ['put NS a 1', 'set NS a=2', `promote ${name} NS a --yes`]) await p.ok(line);
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=promoted@6'], ['a undone bob']]);
});

test('files agree with a deleted key only if they are pruned', async () => {
  const p = await prepared();
  const { change } = JSON.parse(await p.ok('set NS b=bad c=bad -o json')) as { change: string };
  await p.ok(`revert NS ${change} --yes`, { user: 'bob' });
  await p.ok('put NS c 1 --type number');
  const files = (text: string): string => p.apply({ [p.name]: text }).replace(' --documents', `/${p.name}.yaml -n NS`);
  await p.ok(files('a: "0"'));
  expect(await stopsOf(p.r.ns)).toEqual(['b undone bob', 'c undone bob']);
  expect((await p.run(`${files('a: "0"')} --prune`)).code).toBe(7);
  expect(await stopsOf(p.r.ns)).toEqual(['c undone bob']);
});

test('a saved plan ends only the stops that it has read, while their entries are those that it has read', async () => {
  const p = await undone();
  const save = async (file: string): Promise<string> =>
    p.ok(
      `${p
        .apply({ [p.name]: 'a: "0"' })
        .replace('apply', 'plan')
        .replace(' --yes', '')} --out ${file}`,
    );
  await save('old.plan');
  await p.ok('put NS a 7 --emergency outage', { user: 'ada' });
  await p.ok('put NS a 0');
  await p.ok('apply old.plan');
  expect(await stopsOf(p.r.ns)).toEqual(['a overwritten ada']);
  await save('new.plan');
  await p.ok('apply new.plan');
  expect(await stopsOf(p.r.ns)).toEqual([]);
});

test("a viewer's plan names the writes that it overwrites, unless an apply has made them", async () => {
  const p = await prepared();
  await p.ok(p.apply({ [p.name]: 'direct: "1"' }));
  await p.r.ns.setPolicy({ review: { approvals: 1 } });
  await p.ok(`${p.apply({ [p.name]: 'reviewed: "1"' })} --when-approved`);
  await p.ok('requests approve NS 2', { user: 'bob' });
  await p.until(2, 'published');
  const plan = p
    .apply({ [p.name]: 'a: "2"\ndirect: "2"\nreviewed: "2"' })
    .replace('apply', 'plan')
    .replace(' --yes', ' --read-only');
  expect((await p.ok(plan, { user: 'vic' })).match(/this overwrites \w+/g)).toEqual(['this overwrites a']);
});

describe('in a cluster with no other namespace to prune', () => {
  const alone = publishingFixture();

  test('a namespace whose change depends on a stopped one is left alone too', async () => {
    const p = await alone.prepared();
    const source = await p.sibling({ sharedWith: [p.name] });
    await p.ok(`put ${source.name} x 0`);
    await p.r.ns.setPolicy({ inherits: [source.name] });
    await p.ok('put NS b 0');
    await p.ok(`put ${source.name} x bad`);
    await p.ok(`restore ${source.name} x 1`);
    const move = p.apply({ [p.name]: 'b: "0"', [source.name]: 'x: bad\na: "0"' }).replace(' --documents', '/shop --documents');
    const { code, stderr } = await p.run(`${move} --prefix shop --prune --when-approved`);
    expect([code, stderr]).toEqual([7, expect.stringContaining(`depend on that: ${p.name}`)]);
    expect(await p.r.ns.entries()).toEqual(['a=0@1', 'b=0@1']);
  });
});

test.each(['put NS a 0', 'set NS a=0'])('"%s" names the rollout that will change its value, and an emergency ends that', async (line) => {
  const { p } = await rollingOut();
  const plain = await p.run(line);
  expect([plain.code, plain.stdout, plain.stderr]).toEqual([
    0,
    expect.stringContaining('unchanged'),
    expect.stringContaining('#2 is going to change a'),
  ]);
  expect(await p.run(`${line} --when-approved`)).toMatchObject({ code: 4, stderr: expect.stringContaining('key-queued') as string });
  expect(await p.ok(`${line} --emergency outage`, { user: 'ada' })).toContain(`${p.name} #2: ended by the emergency write #4`);
  expect(await p.phase(2)).toBe('rolled-back');
});

test.each(['put NS a 0', 'set NS a=0'])('"%s" in an emergency stops its key, although that has the value already', async (line) => {
  const p = await prepared({});
  await p.ok('requests close NS 1');
  await p.ok(`${line} --emergency outage`, { user: 'ada' });
  expect([(await p.run(p.apply({ [p.name]: 'a: bad' }))).code, await p.r.ns.entries()]).toEqual([7, ['a=0@2']]);
});

test("a reviewer's block outlasts a later run whose request is refused and closed", async () => {
  const p = await prepared({ review: { approvals: 1 } });
  await p.ok('requests close NS 1');
  await p.ok(`${p.apply({ [p.name]: 'a: bad' })} --propose`);
  await p.r.ns.act('bob', '2/reviews', { verdict: 'request-changes' });
  await p.r.ns.propose('cat', [{ op: 'put', key: 'b', value: 'queued' }]);
  await p.r.ns.act('cat', '3/publish', { whenApproved: true, rollout: {} });
  const next = p.apply({ [p.name]: 'a: bad\nb: "1"' });
  expect([(await p.run(`${next} --rollout`)).code, await openNumbers(p)]).toEqual([4, [3]]);
  await p.ok(`${next} --propose`);
  expect((await p.r.ns.show('ann', 5)).reviews).toMatchObject([{ verdict: 'request-changes', from: 2 }]);
});

test('a correction of a queued value is refused, leaves no request, and passes after the printed command', async () => {
  const { p } = await rollingOut();
  const { code, stderr } = await p.run('put NS a 30 --when-approved');
  expect([code, await openNumbers(p)]).toEqual([4, [2]]);
  await p.ok(/"\.\/confman (rollout rollback [^"]+)"/.exec(stderr)?.[1] ?? '');
  await p.ok('put NS a 30 --when-approved');
  await p.until(4, 'running');
});

test("a reverted commit that waits for the user's undo publishes its other changes", async () => {
  const p = await prepared({});
  await p.ok('requests close NS 1');
  const { change } = JSON.parse(await p.ok('put NS a bad -o json')) as { change: string };
  await p.r.ns.setPolicy({ rollout: { required: true, stages: [100], bake: '1s' } });
  await p.r.connect();
  await p.ok(`revert NS ${change} --yes --when-approved`, { user: 'bob' });
  await p.ok(`${p.apply({ [p.name]: 'a: "0"\nb: new' })} --when-approved`);
  for (const number of [2, 3]) await p.accept(number);
  expect(await p.r.ns.entries()).toEqual(['a=0@3', 'b=new@1']);
});
