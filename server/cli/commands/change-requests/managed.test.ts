/** What `apply` does about the writes of users in the namespaces that it manages. */
import { expect, test } from 'vitest';
import { stopsOf } from '../../../features/stops/testing/stops.ts';
import { type Publishing, publishingFixture } from './testing/publishing-fixture.ts';

const { prepared } = publishingFixture();

const planOf = (line: string): string => line.replace('apply', 'plan').replace(' --yes', '');

/** The files and the cluster have `a=0`, and `apply` has found that. */
async function managed(): Promise<{ readonly p: Publishing; readonly commit: (text: string) => string }> {
  const p = await prepared({});
  const commit = (text: string): string => p.apply({ [p.name]: text });
  await p.ok('requests close NS 1');
  await p.ok(commit('a: "0"'));
  return { p, commit };
}

test('a kill switch outlasts the next commit, until the files have it', async () => {
  const { p, commit } = await managed();
  await p.ok(commit('a: "0"\npayments: true'));
  expect((await p.run('put NS payments false', { user: 'bob' })).stderr).toContain(
    'stopped for pipelines: payments. Make the files in git agree',
  );
  const { code, stderr } = await p.run(commit('a: "1"\npayments: true'));
  expect([code, stderr]).toEqual([7, expect.stringContaining('payments is stopped, because bob has written outside of apply')]);
  expect(await p.r.ns.entries()).toEqual(['a=0@1', 'payments=false@2']);
  await p.ok(commit('a: "1"\npayments: false'));
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=1@2', 'payments=false@2'], []]);
});

test("neither a plan, nor an import, nor a viewer's apply marks a namespace, and a second apply writes nothing", async () => {
  const p = await prepared({});
  await p.ok('requests close NS 1');
  const line = p.apply({ [p.name]: 'a: "0"' });
  await p.ok(planOf(line));
  await p.ok(line.replace('apply', 'import'));
  await p.ok(line, { user: 'vic' });
  expect([(await p.run('put NS b 1')).stderr, await stopsOf(p.r.ns)]).toEqual(['', []]);
  const tokenOf = async (): Promise<unknown> => (JSON.parse(await p.ok(`${line} -o json`)) as { token: string }).token;
  expect(await tokenOf()).toBe(await tokenOf());
  expect((await p.run('put NS a 1 --when-approved')).stderr).toBe(`${p.name}: stopped for pipelines: a\n`);
});

test('another spelling or type ends the stop of a new value, but not that of an undo', async () => {
  const { p, commit } = await managed();
  await p.ok('set NS limits={"a":5,"b":2} maintenance=true');
  await p.ok(commit('limits:\n  b: 2\n  a: 5\nmaintenance: true'));
  expect(await stopsOf(p.r.ns)).toEqual([]);
  const { change } = JSON.parse(await p.ok(`${commit('maintenance: "true"')} -o json`)) as { change: string };
  expect((await p.run(`revert NS ${change} --yes`)).stderr).toContain('Make the files in git agree');
  expect((await p.run(commit('maintenance: "true"'))).code).toBe(7);
});

test('--overwrite replaces the ordinary writes that it names, and lifts nothing where the run stays out', async () => {
  const { p, commit } = await managed();
  await p.ok('set NS a=1 b=1 own=1', { user: 'bob' });
  const line = commit('a: "0"\nb: "0"');
  expect(await p.ok(`${planOf(line)} --overwrite NS --overwrite typo`)).toMatch(/do not cover this namespace[^]*this overwrites a, b/);
  expect([(await p.run(`${line} --overwrite NS:a`)).code, (await stopsOf(p.r.ns)).length]).toEqual([7, 3]);
  await p.ok(`${planOf(line)} --overwrite NS:a --overwrite NS:b --out overwrite.plan`);
  expect((await p.run('apply overwrite.plan')).stderr).toContain('this run overwrites a, b');
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=0@3', 'b=0@2', 'own=1@1'], ['own overwritten bob']]);
});

test('a deleted namespace stays deleted, and its stops end once pruned files lack it', async () => {
  const p = await prepared({});
  const [kept, gone] = [p.r.ns.below('kept'), p.r.ns.below('gone')];
  const commit = (...names: readonly string[]): string =>
    `${p.apply(Object.fromEntries(names.map((name) => [name, 'a: "0"'])))} --prefix NS --prune`;
  await p.ok(commit('kept', 'gone'));
  expect((await p.run(`rm ${gone.name} --recursive --yes`, { user: 'ada' })).stderr).toContain('stopped for pipelines: all its keys');
  expect([(await p.run(commit('kept', 'gone'))).code, await gone.entries()]).toEqual([7, []]);
  await p.ok(commit('kept'));
  expect([await stopsOf(gone), await kept.entries()]).toEqual([[], ['a=0@1']]);
});

test('a job that reverts after a failed smoke test lifts its own stop', async () => {
  const { p, commit } = await managed();
  const { change } = JSON.parse(await p.ok(`${commit('a: v2')} --wait 1m -o json`)) as { change: string };
  await p.ok(`revert shop ${change} --yes --wait 1m`);
  await p.ok(`rollout lift shop ${change}`);
  await p.ok(`${commit('a: v3')} --wait 1m`);
  expect(await p.r.ns.entries()).toEqual(['a=v3@4']);
});

test('a rerun that has kept the request of an earlier run lifts its stop by its own change id', async () => {
  const { p, commit } = await managed();
  await p.r.ns.setPolicy({ review: { approvals: 1 } });
  await p.ok(`${commit('a: v2')} --when-approved`);
  const { change } = JSON.parse(await p.ok(`${commit('a: v2')} --when-approved -o json`)) as { change: string };
  await p.r.ns.approve('bob', 2);
  await p.until(2, 'published');
  await p.r.ns.setPolicy({});
  await p.ok(`revert shop ${change} --yes`);
  await p.ok(`rollout lift shop ${change}`);
  expect(await stopsOf(p.r.ns)).toEqual([]);
});

test("a viewer's plan does not take the pipeline's own secret for an edit by hand", async () => {
  const { p, commit } = await managed();
  await p.r.ns.setPolicy({ restricted: ['token'] });
  const line = commit('a: "0"\ntoken: hunter2-hunter2');
  await p.ok(line);
  expect(await p.ok(`${planOf(line)} --read-only`, { user: 'vic' })).not.toContain('this overwrites');
});

test('recovering a namespace from an export without secrets keeps the current ones, and passes a stop', async () => {
  const { p } = await managed();
  await p.r.ns.setPolicy({ restricted: ['token', 'later'] });
  const admin = { user: 'ada' };
  await p.ok('set NS token=leaked db/password=leaked conn={"password":"leaked"}');
  await p.ok('export backup.json -n NS --format json --skip-secrets');
  await p.ok('set NS token=rotated db/password=rotated conn={"password":"rotated"} later=secret a=bad extra=1');
  await p.ok('import backup.json -n NS --yes', admin);
  expect(await p.r.ns.entries()).toEqual([
    'a=0@3',
    'conn={"password":"rotated"}@2',
    'db/password=rotated@2',
    'extra=1@1',
    'later=secret@1',
    'token=rotated@2',
  ]);
});

const cluster = publishingFixture();

test('status counts the stops and rollouts that the caller may see, and "rollout status /" lists them', async () => {
  const p = await cluster.prepared({});
  expect(await p.ok('status')).toContain('0 stopped keys, 0 running rollouts\n');
  const other = await p.sibling({});
  await p.r.ns.fixture.group('other');
  await p.r.ns.fixture.routed(other.name, 'other');
  await p.ok(p.apply({ [other.name]: 'x: "0"' }));
  await p.ok(`set ${other.name} x=1 y=1`);
  await p.r.connect();
  await p.ok('rollout start NS 1 --bake manual --detach');
  await p.until(1, 'running');
  expect(await p.ok('status')).toMatch(/2 stopped keys, 1 running rollout: see .*rollout status \//);
  expect(await p.ok('rollout status /')).toMatch(new RegExp(`^${p.name} #1 .* is rolling out\\n${other.name}: x, y are stopped`));
  const { secret } = (await p.r.ns.fixture.api.post('/api/v1/keys', { name: 'scoped', role: 'editor', scope: [p.name] })).json;
  expect(JSON.parse(await p.ok('status -o json', { user: String(secret) }))).toMatchObject({ counts: { stops: 0, rollouts: 1 } });
  expect(await p.ok('status', { user: 'vic' })).toContain('at least 2 stopped keys');
  expect((await p.run('rollout status / --watch')).code).toBe(2);
});
