/** `revert` stops the keys of the named change, wherever its values have got to since. */
import { expect, test } from 'vitest';
import { put } from '../../../features/change-requests/testing/review-fixture.ts';
import { batch, stopsOf } from '../../../features/stops/testing/stops.ts';
import { type Publishing, publishingFixture } from '../change-requests/testing/publishing-fixture.ts';

const { prepared } = publishingFixture();
const REQUIRED = { rollout: { required: true, stages: [100], bake: '1s' } };

async function ready(policy: object = REQUIRED): Promise<Publishing> {
  const p = await prepared(policy);
  await p.ok('requests close NS 1');
  await p.r.connect();
  return p;
}

const commit = (p: Publishing, text: string): string => `${p.apply({ [p.name]: text })} --when-approved`;
const codeOf = async (p: Publishing, text: string): Promise<number> => (await p.run(commit(p, text))).code;
const changeOf = async (p: Publishing, line: string): Promise<string> =>
  (JSON.parse(await p.ok(`${line} -o json`)) as { change: string }).change;
const latestVersion = async (p: Publishing): Promise<string> => /^\d+:\d+/m.exec(await p.ok('history NS'))?.[0] ?? '';

test("it ends the colleague's request that has superseded the change, and stops only the change's own key", async () => {
  const p = await ready();
  await p.ok(commit(p, 'a: bad'));
  await p.until(2, 'running');
  const version = await latestVersion(p);
  await p.ok(commit(p, 'a: bad\nb: new'));
  const { code, stderr } = await p.run(`revert NS ${version} --yes`, { user: 'bob' });
  expect([code, stderr]).toEqual([0, expect.stringContaining('and ends #3, which would change it')]);
  expect(stderr).not.toContain('another change');
  expect([await p.phase(3), await stopsOf(p.r.ns)]).toEqual([expect.stringMatching(/cancelled|rolled-back/), ['a undone bob']]);
  expect(await p.ok(`revert NS ${version} --yes`)).toContain('Nothing is left to undo');
  expect([await codeOf(p, 'a: bad\nb: new'), await codeOf(p, 'a: "0"\nb: new')]).toEqual([7, 0]);
});

test("it undoes the value that the colleague's request has published, and nothing else of that", async () => {
  const p = await ready();
  const change = await changeOf(p, commit(p, 'a: bad'));
  await p.ok(commit(p, 'a: bad\nb: new'));
  await p.accept(3);
  await p.ok(`revert NS ${change} --yes --emergency outage`, { user: 'ada' });
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=0@3', 'b=new@1'], ['a undone ada']]);
});

test('it only names a write by a user that has published the same value', async () => {
  const p = await ready();
  const change = await changeOf(p, commit(p, 'a: fixed'));
  await p.ok(commit(p, 'a: "0"'));
  await p.ok('put NS a fixed --emergency outage', { user: 'ada' });
  expect(await p.ok(`revert NS ${change} --yes`)).toContain(`confman revert ${p.name} ${await latestVersion(p)} undoes it`);
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=fixed@2'], ['a overwritten ada']]);
});

test('it stops a value that a canary has rejected first', async () => {
  const p = await ready();
  const change = await changeOf(p, commit(p, 'a: bad'));
  await p.until(2, 'running');
  await p.reject(2);
  await p.ok(`revert NS ${change} --yes`, { user: 'bob' });
  expect(await codeOf(p, 'a: bad\nb: new')).toBe(7);
});

test.each([
  ['0', ''],
  ['7', ' --keep a'],
])('it stops a value that a user has replaced by %s first', async (value, keep) => {
  const p = await ready({});
  const change = await changeOf(p, commit(p, 'a: bad'));
  await p.ok(`put NS a ${value}`);
  await p.ok(`revert NS ${change} --yes${keep}`, { user: 'bob' });
  expect([await codeOf(p, 'a: bad\nb: new'), await p.ok('get NS a')]).toEqual([7, value]);
});

test('files agree with the undo of a change of type only if they have the earlier type', async () => {
  const p = await ready({});
  await p.ok('put NS port 80 --type text');
  const retype = `${commit(p, 'a: "0"\nport: 80')} --retype-key port`;
  await p.ok(`revert NS ${await changeOf(p, retype)} --yes`, { user: 'bob' });
  expect((await p.run(retype)).code).toBe(7);
  await p.ok(commit(p, 'port: "80"'));
  expect(await stopsOf(p.r.ns)).toEqual([]);
});

test.each([
  ['the CLI', async (p: Publishing) => p.ok('put NS a bad')],
  ['a plain PUT', async (p: Publishing) => batch(p.r.ns, [put('a', 'bad')])],
])('the stops of a write by %s are lifted by its version', async (_, write) => {
  const p = await ready({});
  await write(p);
  const version = await latestVersion(p);
  await p.ok(`revert NS ${version} --yes`);
  await p.ok(`rollout lift NS ${version}`);
  expect(await stopsOf(p.r.ns)).toEqual([]);
});

test('with --only, it ends the whole rollout and stops that key alone', async () => {
  const p = await ready();
  const change = await changeOf(p, commit(p, 'a: bad\nb: new'));
  await p.until(2, 'running');
  await p.ok(`revert NS ${change} --only a --yes`, { user: 'bob' });
  expect([await p.phase(2), await stopsOf(p.r.ns)]).toEqual(['closed', ['a undone bob']]);
  expect(await codeOf(p, 'a: "0"\nb: new')).toBe(0);
  await p.until(3, 'running');
});

test('a run that has reverted one key ends its stop, and is told to lift that of the other', async () => {
  const p = await ready();
  await p.ok(`revert NS ${await changeOf(p, commit(p, 'a: bad\nb: new'))} --yes`, { user: 'bob' });
  const { stderr } = await p.run(commit(p, 'a: "0"\nb: new'));
  expect(await stopsOf(p.r.ns)).toEqual(['b rolled-back bob']);
  await p.ok(/to lift it: \.\/confman (.+)/.exec(stderr)?.[1] ?? '');
  expect(await codeOf(p, 'a: "0"\nb: new')).toBe(0);
});

test('an undo that awaits its publication says what it will stop', async () => {
  const p = await ready({});
  const change = await changeOf(p, 'put NS a bad');
  await p.r.ns.setPolicy({ review: { approvals: 1 } });
  const { stderr } = await p.run(`revert NS ${change} --yes --when-approved`);
  expect([stderr, await stopsOf(p.r.ns)]).toEqual([expect.stringContaining('once the undo is published: a\n'), []]);
});

test('--key with the name of an entry points to --only', async () => {
  const p = await ready();
  expect(await p.run('revert NS --key a --dry-run')).toMatchObject({ code: 6, stderr: expect.stringContaining('--only KEY') as string });
});

test('the restore of a key through a request is an undo', async () => {
  const p = await ready({});
  await p.ok('put NS a bad');
  await p.ok('restore NS a 1 --emergency outage', { user: 'ada' });
  expect(await stopsOf(p.r.ns)).toEqual(['a undone ada']);
});

test.each(['requests close NS 2', 'rollout rollback NS', 'rollout pause NS'])('"%s" of a running undo stops nothing', async (line) => {
  const p = await ready({});
  const change = await changeOf(p, 'put NS a bad');
  await p.r.ns.setPolicy(REQUIRED);
  await p.ok(`revert NS ${change} --yes --when-approved`, { user: 'bob' });
  await p.until(2, 'running');
  await p.ok(line, { user: 'bob' });
  expect(await stopsOf(p.r.ns)).toEqual([]);
});
