/** `plan`, `apply`, `import` and `export` of namespaces that are linked. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { problem } from '../../../../lib/client/testing/scripted-server.ts';
import { type Files, pipelineFixture } from '../change-requests/testing/pipeline-fixture.ts';

const p = pipelineFixture();
const [API, SHARED, WEB] = ['shop/api', 'shop/shared', 'shop/web'];
const EMPTY = '# nothing\n';
const HELD = { 'api.env': 'CACHE=a', 'shared.env': EMPTY, 'web.env': 'CACHE=a' };
const MOVED = { 'api.env': EMPTY, 'shared.env': 'CACHE=a', 'web.env': EMPTY };

/** @param reviewed the namespaces that require an approval */
async function start(files: Files, reviewed: readonly string[] = []): Promise<void> {
  await p.start(
    files,
    `review.approvals=1 review.except=${[API, SHARED, WEB].filter((one) => !reviewed.includes(one)).join() || 'shop/x'}`,
  );
  await p.ok('root', `policy set ${SHARED} sharedWith=shop --yes`);
  for (const consumer of [API, WEB]) await p.ok('root', `policy set ${consumer} inherits=${SHARED} --emergency start`);
}

/** Records what a consumer resolves a key to after each command. */
function follow(consumer: string, key = 'CACHE'): ReadonlySet<string | undefined> {
  const { api } = p.cli;
  const now = (): string | undefined => (api.entry(consumer, key) ?? api.entry(SHARED, key))?.value;
  const seen = new Set([now()]);
  api.apis.cluster.engine('n1').onApplied('default', () => seen.add(now()));
  return seen;
}

async function plan(files: Files, options = ''): Promise<string> {
  p.commit(files);
  const { stdout, stderr } = await p.run('ci', `plan ${p.SOURCE} ${options}`);
  return stdout + stderr;
}

const requestIn = async (namespace: string) => (await p.open()).find((one) => one.namespace === namespace)!;

test('a key moves into a source and out again, and is never absent', async () => {
  await start(HELD);
  const seen = [follow(API), follow(WEB)];
  expect(await plan(MOVED)).toContain(`Resolved in ${API}, ${WEB}\n  = CACHE (text, own -> ${SHARED}): "a"\n`);
  await p.ok('ci', `apply ${p.SOURCE} -y`);
  p.commit(HELD);
  await p.ok('ci', 'import config --documents --prefix shop --prune -y');
  expect([p.stored(), ...seen]).toEqual([[`${API} CACHE=a`, `${WEB} CACHE=a`], new Set(['a']), new Set(['a'])]);
});

test.each([
  ['restricted', 'restricted=CACHE'],
  ['secret', 'secret=CACHE'],
])('a plan masks a %s key that moves into a source, and warns unless that protects it too', async (kind, mark) => {
  const value = 'CACHE=hidden';
  await start({ ...HELD, 'api.env': value, 'web.env': value });
  await p.ok('root', `policy set ${API} ${mark}`);
  p.commit({ ...MOVED, 'shared.env': value, 'web.env': value });
  const planned = async (options = ''): Promise<string> =>
    p.ok('root', `plan ${p.SOURCE} ${kind === 'restricted' ? '--allow-unrestricted' : ''} ${options}`);
  expect(await planned()).toContain(`CACHE is ${kind} in ${API}, but not in ${SHARED}`);
  expect((await planned()) + (await planned('-o json'))).not.toContain('hidden');
  await p.ok('root', `policy set ${SHARED} ${mark} --yes`);
  expect(await planned()).not.toContain('but not in');
});

test.each([
  ['moves', 'root', EMPTY],
  ['stays, because the pipeline may not read it', 'ci', EMPTY],
  ['stays for a later commit', 'root', 'CACHE=hidden'],
])('a restricted value is masked in its new source and in other consumers, if the own entry %s', async (_, who, own) => {
  const files = { 'api.env': 'CACHE=hidden', 'shared.env': EMPTY, 'web.env': 'PORT=1' };
  await start(files);
  await p.ok('root', `policy set ${API} restricted=CACHE`);
  p.commit({ ...files, 'api.env': own, 'shared.env': 'CACHE=hidden' });
  const refused = await p.run(who, `plan ${p.SOURCE}`);
  expect([refused.code, refused.stdout + refused.stderr]).toEqual([1, expect.not.stringContaining('hidden')]);
  const text = await p.ok(who, `plan ${p.SOURCE} --allow-unrestricted`);
  expect(text + (await p.ok(who, `apply ${p.SOURCE} -y -o json --allow-unrestricted`))).not.toContain('hidden');
  expect(text.match(/CACHE is restricted in shop\/api, but not in shop\/shared/g)).toHaveLength(1);
});

test('a plan that lists resolved values lists those of all consumers', async () => {
  await start({ 'api.env': 'T=7', 'shared.env': 'T=500', 'web.env': 'PORT=1' });
  expect(await plan({ 'api.env': 'T=7', 'shared.env': 'T=600', 'web.env': 'PORT=1' })).not.toContain('Resolved in');
  const text = await plan({ 'api.env': EMPTY, 'shared.env': 'T=600', 'web.env': 'PORT=1' });
  expect(text).toContain(`Resolved in ${API}\n  ~ T (text, own -> ${SHARED}): "7" -> "600"`);
  expect(text).toContain(`Resolved in ${WEB}\n  ~ T (text, from ${SHARED}): "500" -> "600"`);
});

test('a consumer keeps its entry if the write to the source fails', async () => {
  await start(HELD);
  p.commit(MOVED);
  p.before(
    ({ path }) => path.endsWith(`batch?namespace=${SHARED}`),
    async () => {
      await p.ok('root', `put ${SHARED} CACHE other`);
    },
  );
  expect((await p.run('ci', `apply ${p.SOURCE} -y`)).code).toBe(7);
  expect(p.stored()).toEqual([`${API} CACHE=a`, `${SHARED} CACHE=other`, `${WEB} CACHE=a`]);
});

test('keys that move both ways are refused, with the two steps', async () => {
  await start({ ...HELD, 'shared.env': 'DB=b' });
  p.commit({ 'api.env': 'DB=b', 'shared.env': 'CACHE=a', 'web.env': 'DB=b' });
  const { code, stderr } = await p.run('ci', `apply ${p.SOURCE} -y`);
  expect([code, stderr, p.stored().length]).toEqual([1, expect.stringMatching(/opposite order.*two steps/), 3]);
  await p.ok('ci', 'apply config --documents --prefix shop -y');
  await p.ok('ci', `apply ${p.SOURCE} -y`);
});

test.each([
  ['the source', [SHARED]],
  ['all', [API, SHARED, WEB]],
])('with review of %s, deletions are published only after the addition', async (_, reviewed) => {
  await start(HELD, reviewed);
  await p.ok('root', `policy set ${API} required=CACHE`);
  const seen = [follow(API), follow(WEB)];
  expect(await p.job(MOVED)).toMatch(/shop\/api #1: change request is open.*waits for shop\/shared #1/);
  for (const consumer of [API, WEB]) await p.approve(await requestIn(consumer));
  for (const how of ['', '--emergency now'])
    expect((await p.run('root', `requests publish ${API} 1 ${how}`)).stderr).toContain('only after shop/shared #1');
  expect(await p.ok('bob', `requests show ${API} 1`)).toMatch(/It can be published only after[^]*= CACHE \(text, own -> shop\/shared\)/);
  expect(await p.ok('bob', `requests show ${SHARED} 1`)).toMatch(/wait for it: shop\/\w+ #1[^]*Reaches 2 inheriting/);
  expect((await p.job()).match(/is still open/g)).toHaveLength(3);
  await p.approve(await requestIn(SHARED));
  await p.untilNone(() => true);
  expect([p.stored(), ...seen]).toEqual([[`${SHARED} CACHE=a`], new Set(['a']), new Set(['a'])]);
});

test('where rollouts are required, every refusal of a move names steps that work', async () => {
  await start(HELD);
  await p.ok('root', 'policy set shop rollout.stages=100 rollout.bake=1s rollout.required=true');
  const steps = /--when-approved/;
  expect(await plan(MOVED, '--read-only')).toMatch(steps);
  expect((await p.run('ci', `apply ${p.SOURCE} -y --rollout`)).stderr).toMatch(steps);
  const { stdout, stderr } = await p.run('ci', `apply ${p.SOURCE} -y --when-approved`);
  expect(stderr).toMatch(/no-instances.*change request 1 was opened/s);
  expect(stdout).not.toContain('No change request was opened');
  await p.ok('ci', `apply ${p.SOURCE} -y --propose`);
  expect((await requestIn(API)).status).toBe(`It can be published only after ${SHARED} #1 (iteration 1).`);
  await p.ok('ci', `rollout start ${API} 1 --detach`);
});

test('a rollout without instances fails the run, and delays only what relies on it', async () => {
  await start(HELD);
  await p.ok('root', `policy set ${SHARED} rollout.required=true`);
  p.commit({ ...MOVED, 'web.env': 'CACHE=b' });
  for (const attempt of ['first', 'second']) {
    const { code, stderr } = await p.run('ci', `apply ${p.SOURCE} -y --when-approved`);
    expect([code, stderr], attempt).toEqual([4, expect.stringMatching(/no-instances.*requests show shop\/shared 1/s)]);
    expect(p.stored()).toEqual([`${API} CACHE=a`, `${WEB} CACHE=b`]);
    expect((await requestIn(API)).waitsFor).toEqual([{ namespace: SHARED, number: 1, iteration: 1 }]);
  }
});

test.each(['closed', 'edited', 'superseded'])('deletions keep waiting if the addition is %s, until the next run', async (fate) => {
  await start(HELD, [SHARED]);
  const seen = follow(API);
  const files = { ...MOVED, 'shared.env': 'CACHE=a\nDB=b' };
  await p.job(files);
  if (fate === 'closed')
    for (const line of ['requests close NS 1', 'rollout lift NS CACHE', 'rollout lift NS DB'])
      await p.ok('bob', line.replace('NS', SHARED));
  if (fate === 'edited') {
    await p.ok('cat', `requests edit ${SHARED} 1 CACHE --drop`);
    await p.approve(await requestIn(SHARED));
    await p.ok('ci', `requests publish ${SHARED} 1`);
  }
  expect((await requestIn(API)).waitsFor).toEqual([{ namespace: SHARED, number: 1, iteration: 1 }]);
  await p.job(fate === 'superseded' ? MOVED : files);
  expect((await requestIn(API)).waitsFor).toEqual([{ namespace: SHARED, number: 2, iteration: 1 }]);
  await p.approveAll();
  expect([p.cli.api.entry(API, 'CACHE'), seen]).toEqual([null, new Set(['a'])]);
});

test('a request cannot depend on one that its author may not see', async () => {
  await start(HELD, [SHARED]);
  const key = JSON.parse(await p.ok('root', `keys create api --role editor --scope ${API} -o json`)) as { secret: string };
  const message = `Probe\nDepends-On: ${SHARED} #1 (iteration 1)`;
  expect((await p.cli.confman(`put ${API} k v --propose -m '${message}'`, { env: { CONFMAN_KEY: key.secret } })).code).toBe(6);
  expect(await p.open()).toEqual([]);
});

test('a later request cannot make an earlier one look harmless', async () => {
  await start(HELD, [API, SHARED, WEB]);
  const after = (namespace: string, number: number): string => `-m 'Later\nDepends-On: ${namespace} #${number} (iteration 1)'`;
  await p.ok('cat', `rm ${API} CACHE --propose`);
  await p.ok('cat', `put ${SHARED} CACHE a --propose ${after(API, 1)}`);
  expect(await p.ok('bob', `requests show ${API} 1`)).not.toContain('= CACHE');
  await p.ok('cat', `put ${SHARED} DB b --propose`);
  await p.ok('cat', `put ${WEB} DB c --propose ${after(SHARED, 2)}`);
  expect(await p.ok('bob', `requests show ${SHARED} 2`)).toContain('Reaches 2 inheriting');
});

test('the reach and the resolved values are those after the whole plan', async () => {
  await start({ 'api.env': 'T=5', 'shared.env': 'T=5', 'web.env': 'T=5' });
  const text = await plan({ 'api.env': EMPTY, 'shared.env': 'T=500', 'web.env': 'T=5' });
  expect(text).toContain(`Resolved in ${API}\n  ~ T (text, own -> ${SHARED}): "5" -> "500"\n`);
  expect(text).toContain('Reaches 1 inheriting namespace with 0 running instances; 1 overrides it');
});

test.each(['', '--read-only'])(
  'a required key may move into a source, and a source has to suit its consumers: plan %s',
  async (options) => {
    await start({ ...HELD, 'shared.env': 'DB=b' });
    await p.ok('root', `policy set ${API} required=CACHE,DB 'schemas=[{"keys":"DB","schema":{"maxLength":1}}]'`);
    expect(await plan({ ...MOVED, 'shared.env': 'CACHE=a\nDB=b' }, options)).toMatch(/2 to delete, 1 unchanged\.\n$/);
    expect(await plan({ ...MOVED, 'shared.env': 'DB=b' }, options)).toMatch(/requires CACHE in shop\/api/);
    expect(await plan(HELD, options)).toMatch(/shop\/api inherits from shop\/shared, and its policy requires DB/);
    expect(await plan({ ...HELD, 'shared.env': 'DB=long' }, options)).toMatch(/schema-mismatch, policy of shop\/api/);
  },
);

test('a key keeps its type when it is overridden or moves', async () => {
  await start(HELD);
  await p.ok('root', `put ${SHARED} POOL 20 --type number`);
  await p.ok('root', `put ${API} DEBUG true --type boolean`);
  await p.ok('root', `rollout lift ${API} DEBUG`);
  const files = { ...HELD, 'shared.env': 'POOL=20\nDEBUG=true' };
  expect(await plan({ ...files, 'api.env': 'POOL=2OO' })).toContain("not valid for the entry's type, number");
  await p.job({ ...files, 'api.env': 'POOL=200', 'web.env': 'DEBUG=false' });
  await p.untilNone(() => true);
  const types = [p.cli.api.entry(API, 'POOL'), p.cli.api.entry(SHARED, 'DEBUG'), p.cli.api.entry(WEB, 'DEBUG')].map((one) => one?.type);
  expect(types).toEqual(['number', 'boolean', 'boolean']);
});

test.each([`put ${SHARED} CACHE b`, `rm ${SHARED} CACHE`, `policy set ${API} inherits= --yes`])(
  'a saved plan is stale after %s',
  async (line) => {
    await start({ ...HELD, 'shared.env': 'CACHE=a' });
    await plan(MOVED, '--out plan.json');
    await p.ok('root', line);
    const { code, stderr } = await p.run('ci', 'apply plan.json');
    expect([code, stderr]).toEqual([4, expect.stringContaining('what it inherits has changed')]);
  },
);

test('a saved plan has nothing by which to confirm a guess of a secret that it only uncovers', async () => {
  await start({ ...HELD, 'shared.env': 'CACHE=1234' });
  await p.ok('root', `policy set ${SHARED} secret=CACHE`);
  await plan({ ...MOVED, 'shared.env': 'CACHE=1234' }, '--out plan.json');
  expect(readFileSync(p.cli.path('plan.json'), 'utf8')).not.toContain(hash('sha256', JSON.stringify(['text', '1234'])));
  await p.ok('ci', 'apply plan.json');
});

test('a saved plan is applied in order and may be repeated, also one of version 0.4.0', async () => {
  await start(HELD);
  const seen = [follow(API), follow(WEB)];
  const move = async (files: Files, edit: (saved: Record<string, unknown[]>) => object): Promise<void> => {
    await plan(files, '--out plan.json');
    p.cli.write({
      'plan.json': JSON.stringify(edit(JSON.parse(readFileSync(p.cli.path('plan.json'), 'utf8')) as Record<string, unknown[]>)),
    });
    await p.ok('ci', 'apply plan.json');
    expect(await p.ok('ci', 'apply plan.json')).toContain('No changes');
  };
  await move(MOVED, (saved) => ({ ...saved, resolved: undefined }));
  await move(HELD, (saved) => saved);
  expect(seen).toEqual([new Set(['a']), new Set(['a'])]);
});

test('an import that overrides a value needs a confirmation, and shows no secret of the source', async () => {
  await start({ ...HELD, 'shared.env': 'DB=live\nPIN=Marker-1' });
  await p.ok('root', `policy set ${SHARED} secret=PIN`);
  p.cli.write({ 'more.env': 'DB=sandbox\nPIN=Marker-2' });
  const line = `import more.env --from env -n ${API}`;
  const { code, stderr } = await p.run('ci', line);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`~ DB (text, ${SHARED} -> own): "live" -> "sandbox"`)]);
  expect(stderr + (await p.ok('ci', `${line} --dry-run -o json`))).not.toContain('Marker');
});

test('export says what it leaves out, and can include it', async () => {
  await start({ ...HELD, 'shared.env': 'CACHE=b\nDB=b' });
  const line = `export -n ${API} --format env`;
  expect(await p.run('ci', line)).toMatchObject({
    stdout: 'CACHE=a\n',
    stderr: expect.stringMatching(/left out 1 inherited value.*--resolved/) as unknown,
  });
  expect(await p.run('ci', `${line} --resolved`)).toMatchObject({ stdout: 'CACHE=a\nDB=b\n', stderr: '' });
  expect((await p.run('ci', 'export out --prefix shop')).stderr).toContain(`left out 2 inherited values of ${API}, ${WEB}`);
  expect((await p.run('ci', 'export -n shop/typo --format env --resolved')).code).toBe(3);
});

test('export does not depend on the sources', async () => {
  await start(HELD);
  p.cli.api.intercept = ({ path }) => (path.includes('/inherited') ? problem('internal-error') : null);
  expect(await p.run('ci', `export -n ${API} --format env`)).toMatchObject({
    code: 0,
    stdout: 'CACHE=a\n',
    stderr: expect.stringContaining('any inherited values are left out') as unknown,
  });
});
