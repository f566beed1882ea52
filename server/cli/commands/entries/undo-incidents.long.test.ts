/** The incidents of the guide, as an ordinary editor who follows the defaults. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { type ConfmanClient, createClient } from '../../../../lib/client/create-client.ts';
import { type TestNamespace, put, reviewFixture } from '../../../features/change-requests/testing/review-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const make = reviewFixture({ runsJobs: true });
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());
const PATIENT = { timeout: 30_000 };

/** Runs in a terminal, and confirms. `NS` stands for the namespace. */
async function cli(n: TestNamespace, line: string, user = 'ann'): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: n.fixture.urls[0] ?? '', CONFMAN_KEY: n.as(user).key };
  return workspace.run(line.replaceAll('NS', n.name).split(' '), { env, terminal: true, typed: ['y'] });
}

async function ok(n: TestNamespace, line: string, user?: string): Promise<string> {
  const { code, stdout, stderr } = await cli(n, line, user);
  expect(code, `${line}: ${stderr}`).toBe(0);
  return stderr + stdout;
}

const clientOf = (n: TestNamespace): ConfmanClient =>
  createClient({ endpoints: [...n.fixture.urls], key: n.as('bob').key, onNotice: () => undefined });
const valuesOf = async (...all: TestNamespace[]): Promise<string[]> =>
  Promise.all(all.map(async (n) => (await n.entries()).join().replaceAll(/@\d+/g, '')));
const keyFor = async (n: TestNamespace): Promise<string> =>
  String((await n.fixture.api.post('/api/v1/keys', { name: n.name.replaceAll('/', '-'), role: 'editor', scope: [n.name] })).json['secret']);

/** Saves one change in some namespaces, and returns its token. null deletes. */
async function save(all: readonly TestNamespace[], values: Readonly<Record<string, string | null>>, message = ''): Promise<string> {
  const client = clientOf(all[0]!).withChange();
  const operations = Object.entries(values).map(([key, value]) =>
    value === null ? ({ op: 'delete', key } as const) : ({ op: 'put', key, value } as const),
  );
  for (const { name } of all) await client.config.batch(name, { operations, message });
  return client.session.export().token ?? '';
}

async function badSave() {
  const shop = await make({});
  const [dev, prod] = [shop.below('dev'), shop.below('prod')];
  await save([dev, prod], { old: 'x', pool: '40' });
  return { shop, dev, prod, bad: await save([dev, prod], { old: null, new: 'x', pool: '0' }, 'Tune') };
}

test('a conflict in one environment keeps only that entry', async () => {
  const { shop, dev, prod, bad } = await badSave();
  await save([dev], { old: 'y', pool: '7' });
  const refused = await cli(shop, `revert NS ${bad} --yes`, 'bob');
  const flags = /--keep-in=.*/.exec(refused.stderr)?.[0].replaceAll("'", '');
  expect([refused.code, flags]).toEqual([4, `--keep-in=${dev.name}:old --keep-in=${dev.name}:pool`]);
  expect(await ok(shop, `revert NS ${bad} --dry-run ${flags}`, 'bob')).toContain('1 to add, 1 to change, 2 to delete');
  expect(await ok(shop, `revert NS ${bad}`, 'bob')).toContain(`not undone: pool in ${dev.name} has been changed by bob`);
  expect(await valuesOf(dev, prod)).toEqual(['old=y,pool=7', 'old=x,pool=40']);
  expect((await clientOf(shop).config.getRevision(prod.name, 'pool', 3)).data.message).toBe('Revert new, old, pool of "Tune"');
});

test('a commit is reverted in all environments, although it changed a type in one', async () => {
  const shop = await make({});
  mkdirSync(join(workspace.cwd, 'config'));
  const commit = async (files: Readonly<Record<string, string>>): Promise<string | undefined> => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(workspace.cwd, 'config', `${name}.yaml`), text);
    return /token: (.*)/.exec(await ok(shop, 'apply config --documents --prefix NS --retype --yes -m Deploy', 'bob'))?.[1];
  };
  await commit({ prod: 'pool: 40', staging: 'pool: 40\ncache: "off"' });
  await ok(shop, `revert NS ${await commit({ prod: 'pool: 0', staging: 'pool: 0\ncache: false' })} --yes`, 'bob');
  expect(await valuesOf(shop.below('prod'), shop.below('staging'))).toEqual(['pool=40', 'cache=off,pool=40']);
});

test('whatever stays is listed: a bare --keep, another path, and no permission', async () => {
  const { shop, dev, prod } = await badSave();
  expect(await ok(shop, 'revert NS --keep pool --dry-run')).toMatch(/dev is kept as requested\n.*prod is kept as requested/);
  expect(await ok(dev, 'revert NS --dry-run')).toContain(`pool in ${prod.name} is part of the change, but outside`);
  expect(await cli(shop, 'revert NS', 'vic')).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('you may not change pool') as string,
  });
  expect(await ok(shop, 'revert NS', await keyFor(dev))).toContain('namespaces that you cannot read');
  expect(await valuesOf(dev, prod)).toEqual(['old=x,pool=40', 'new=x,pool=0']);
});

const revertByRoute = async (n: TestNamespace): Promise<unknown> => clientOf(n).changeRequests.revert({ namespace: n.name, number: 1 }, {});

test.each(['revert NS', 'revert NS --request 1', 'the route'])('"%s" closes the remaining parts', async (line) => {
  const n = await make({});
  for (const index of [1, 2, 3])
    await n.propose('bob', [put(`k${index}`, '1')], { part: { index, count: 3, follows: index - 1 || undefined } });
  await n.propose('bob');
  await n.act('bob', '1/publish');
  await (line === 'the route' ? revertByRoute(n) : ok(n, line));
  expect(await n.listed('ann', '?state=closed')).toEqual([3, 2]);
});

test.each(['invalid', 'outdated'])('the route that reverts a request leaves the remaining parts open if the revert is %s', async (kind) => {
  const n = await make({});
  for (const index of [1, 2])
    await n.propose('bob', [put(`k${index}`, '1')], { part: { index, count: 2, follows: index - 1 || undefined } });
  await n.act('bob', '1/publish');
  await (kind === 'invalid' ? n.setPolicy({ required: ['k1'] }) : save([n], { k1: '2' }));
  if (kind === 'invalid') await expect(revertByRoute(n)).rejects.toThrow('k1');
  else await revertByRoute(n);
  expect(await n.listed('ann', '?state=closed')).toEqual([]);
});

test('a revert closes the requests of its change, but only below its path', async () => {
  const { shop, dev, prod } = await badSave();
  const client = clientOf(shop).withChange();
  const { version } = (await client.config.put(dev.name, 'ttl', { value: '1' })).data;
  await client.changeRequests.create(prod.name, { title: 'Other', operations: [{ op: 'put', key: 'ttl', value: '1' }] });
  expect(await ok(dev, 'revert NS')).toContain('#1 (ttl) stays open');
  expect((await prod.show()).state).toBe('open');
  await ok(shop, `revert NS ${version} --yes`);
  expect((await prod.show()).state).toBe('closed');
});

test('a duplicate is found by its operations, and not by its title', async () => {
  const { prod } = await badSave();
  await prod.propose('ann', [put('old', 'x'), { op: 'delete', key: 'new' }, put('pool', '41')], { title: 'Undo' });
  await ok(prod, 'revert NS --propose -m Undo');
  expect((await cli(prod, 'revert NS --propose -m Other')).stderr).toContain(`already proposed in ${prod.name} #2`);
});

test.each([
  ['revert', 'own'],
  ['restore', 'own'],
  ['revert', 'inherited'],
])('%s rolls back a running rollout of an %s value', async (command, kind) => {
  const source = await make({ sharedWith: ['shop'] });
  await save([source], { pool: '40' });
  const n = kind === 'own' ? source : await make({ inherits: [source.name] });
  const good = await save([n], { ttl: '60' });
  let pool: unknown;
  const view = await clientOf(n).subscribe(n.name, { apply: ({ entries }) => void (pool = entries.get('pool')?.value) });
  onTestFinished(() => view.close());
  await expect.poll(async () => (await clientOf(n).changeRequests.previewRollout(source.name)).data.instances, PATIENT).toBe(1);
  await ok(source, 'put NS pool 0 --rollout --bake 10m --detach');
  await expect.poll(() => pool, PATIENT).toBe('0');
  const firstLine = new RegExp(`^.*rollout rollback ${source.name} 1\n`);
  expect(await ok(n, `revert NS ${good} --dry-run`, 'bob')).toMatch(
    /^The rollout .* continues: .*makes way, and starts again afterwards\n/,
  );
  expect(await ok(n, `restore NS --to ${good} --dry-run`)).toMatch(firstLine);
  if (kind === 'inherited')
    expect(await cli(n, 'revert NS', await keyFor(n))).toMatchObject({ code: 6, stderr: expect.stringMatching(firstLine) as string });
  expect(await ok(n, command === 'revert' ? 'revert NS' : `restore NS --to ${good}`)).toMatch(firstLine);
  await expect.poll(() => pool, PATIENT).toBe('40');
  expect((await cli(n, 'revert NS')).stderr).toContain('was rolled back already');
  expect(await n.entries()).toContain('ttl=60@1');
});

test('a restore takes a token of two groups, and says what it undoes', async () => {
  const n = await make({});
  const eu = n.below('eu');
  await n.fixture.group('g');
  await n.fixture.routed(eu.name, 'g');
  const token = await save([n, eu], { pool: '1' });
  await save([n, eu], { pool: '2' }, 'Grow');
  expect((await cli(n, 'restore NS --to 400d --yes')).stderr).toContain('before the first entry');
  expect((await cli(n, 'restore NS --to 14:10 --yes')).stderr).toContain('was read as a version');
  const output = await ok(n, `restore NS --to ${token}`);
  expect(output).toMatch(/as of 2\d{3}-.*"Grow" by bob: pool.*not restored: \S+\/eu/s);
  expect(token).toContain('g=');
  expect(await valuesOf(n, eu)).toEqual(['pool=1', 'pool=2']);
});
