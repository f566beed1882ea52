/** No undo returns a secret to a key whose restriction has been lifted, unless the user consents. */
import { afterAll, expect, test } from 'vitest';
import { type TestNamespace, put, reviewFixture } from '../../../features/change-requests/testing/review-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const make = reviewFixture();
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

/** `NS` stands for the namespace. */
async function cli(n: TestNamespace, line: string): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: n.fixture.urls[0] ?? '', CONFMAN_KEY: n.as('root').key };
  return workspace.run(line.replaceAll('NS', n.name).split(' '), { env });
}

const revertByRoute = async (n: TestNamespace): Promise<unknown> => n.act('root', '1/revert', { iteration: undefined });

/** Request 1 deletes or replaces the restricted `pin`. Returns the version before it. */
async function replaceSecret(n: TestNamespace, operation: object): Promise<string> {
  const { stdout } = await cli(n, 'put NS pin hunter2');
  await n.propose('ann', [operation]);
  expect(await n.act('ann', '1/publish')).toBe('published');
  return /\d+:\d+/.exec(stdout)?.[0] ?? '';
}

test.for([put('pin', 'unused'), { op: 'delete', key: 'pin' }])('every undo of $op refuses, and names the way out', async (operation) => {
  const n = await make({ restricted: ['pin'] });
  const before = await replaceSecret(n, operation);
  await n.setPolicy({});
  const entries = await n.entries();
  const { json } = await n.fixture.api.post(`${n.path}/change-requests/1/revert`, {}, n.as('root'));
  expect(json['code']).toBe('not-restricted');
  const [, command = '', version] = /"confman (revert \S+ (\S+) [^"]+)"/.exec(String(json['detail'])) ?? [];
  for (const line of [`revert NS ${version} --yes`, `revert NS ${version} --dry-run`, `restore NS --to ${before} --yes`]) {
    const { code, stdout, stderr } = await cli(n, line);
    expect([code === 0, stderr], line).toEqual([false, expect.stringContaining('pin was restricted')]);
    expect(stdout + stderr).not.toContain('hunter2');
  }
  expect(await n.entries()).toEqual(entries);
  const allowed = await cli(n, `${command.replaceAll("'", '')} --yes`);
  expect(allowed.code, allowed.stderr).toBe(0);
  expect(allowed.stdout).not.toContain('hunter2');
  expect(await n.entries()).toEqual(['pin=hunter2@3']);
});

test.for(['the route', 'revert NS --request 1 --yes --propose'])(
  'the request of "%s" is published only while its key is restricted',
  async (line) => {
    const n = await make({ restricted: ['pin'] });
    await replaceSecret(n, put('pin', 'unused'));
    await n.setPolicy({ restricted: ['pin'], review: { approvals: 1 } });
    if (line === 'the route') expect(await revertByRoute(n)).toBe('open');
    else expect(await cli(n, line)).toMatchObject({ code: 0 });
    await n.setPolicy({});
    expect(await n.act('ann', '2/publish')).toBe('not-restricted');
    await n.setPolicy({ restricted: ['pin'] });
    expect(await n.act('root', '2/publish')).toBe('published');
  },
);

test('a value that every reader could read when it was replaced returns without consent', async () => {
  const n = await make({ restricted: ['pin'] });
  await cli(n, 'put NS pin 1');
  await n.setPolicy({});
  await n.propose('ann', [put('pin', '2')]);
  await n.act('ann', '1/publish');
  expect(await revertByRoute(n)).toBe('open');
  expect(await n.act('ann', '2/publish')).toBe('published');
});

test('history and diff mask what was restricted, and values that contain it, but a script gets the same as before', async () => {
  const n = await make({ restricted: ['lic'] });
  const env = { CONFMAN_ENDPOINT: n.fixture.urls[0] ?? '', CONFMAN_KEY: n.as('root').key };
  const onTerminal = async (line: string): Promise<string> =>
    (await workspace.run(line.replaceAll('NS', n.name).split(' '), { env, terminal: true })).stdout;
  const lines = ['history NS'];
  for (const key of ['LIC', 'NOTE']) {
    const { stdout } = await cli(n, `put NS ${key} ${key === 'LIC' ? '' : 'uses-'}Old-Secret-111`);
    await cli(n, `put NS ${key} replaced-${key}`);
    lines.push(`history NS ${key}`, `diff NS ${key}`, `diff NS --change ${/\d+:\d+/.exec(stdout)?.[0]}`);
  }
  await n.setPolicy({});
  await cli(n, 'put NS OTHER Public-Value-1');
  for (const line of lines) {
    const shown = await onTerminal(line);
    expect(shown, line).toMatch(/\*{8}|NOTE \(masked\)/);
    expect(shown, line).not.toContain('Old-Secret');
  }
  expect(await onTerminal('history NS LIC --reveal')).toContain('Old-Secret-111');
  const piped = await cli(n, 'history NS LIC --output json');
  expect([piped.stdout, piped.stderr]).toEqual([expect.stringContaining('Old-Secret-111'), '']);
  expect(piped.stdout).not.toContain('"secret"');
  await cli(n, 'put NS LIC Public-Value-2');
  expect(await onTerminal('history NS LIC')).toContain('Public-Value-2');
});

test('restore --to returns no secret, and prints the commands that keep and return it', async () => {
  const n = await make({ restricted: ['pin'] });
  const secrets = (word: string): string => `pin=${word} DB_PASSWORD=${word}-Pw1 LOGIN=app/${word}-Pw1 DSN=postgres://app:${word}@db`;
  await cli(n, 'put NS doc {"password":"a"} --type json');
  const version = /\d+:\d+/.exec((await cli(n, `set NS pool=1 ${secrets('leaked')}`)).stdout)?.[0];
  await cli(n, `set NS pool=0 doc={"password":"b"} ${secrets('rotated')}`);
  await cli(n, 'rm NS DSN');
  const before = await n.entries();
  const { code, stdout, stderr } = await cli(n, `restore NS --to ${version} --yes -m Outage`);
  expect([code, await n.entries()]).toEqual([4, before]);
  expect(stdout + stderr).not.toMatch(/leaked|rotated/);
  const commandAfter = (words: string): string => new RegExp(`${words}: \\S+ (.*)`).exec(stderr)?.[1]?.replaceAll("'", '') ?? '';
  expect(commandAfter('to undo the rest')).toContain('--message Outage');
  for (const words of ['to undo the rest', 'earlier pin back']) expect(await cli(n, commandAfter(words))).toMatchObject({ code: 0 });
  expect(await n.entries()).toEqual([
    'DB_PASSWORD=rotated-Pw1@2',
    'LOGIN=app/rotated-Pw1@2',
    'doc={"password":"b"}@2',
    'pin=leaked@3',
    'pool=1@3',
  ]);
});

test('restore --to uncovers no inherited secret that an own one has replaced', async () => {
  const [source, n] = [await make({}), await make({})];
  await cli(source, 'set NS DB_PASSWORD=leaked-Pw1 pin=leaked region=eu');
  await source.setPolicy({ sharedWith: [n.name], restricted: ['pin'] });
  const version = /\d+:\d+/.exec((await cli(n, 'put NS pool 1')).stdout)?.[0];
  await n.setPolicy({ inherits: [source.name] });
  await cli(n, 'set NS pool=0 DB_PASSWORD=rotated-Pw1 pin=rotated region=us NEW_TOKEN=abc');
  const { code, stderr } = await cli(n, `restore NS --to ${version} --yes`);
  expect([code, stderr]).toEqual([4, expect.stringContaining('the inherited one comes back only')]);
  const rest = /to undo the rest: \S+ (.*)/.exec(stderr)?.[1] ?? '';
  expect(await cli(n, rest)).toMatchObject({ code: 0 });
  expect(await n.entries()).toEqual(['DB_PASSWORD=rotated-Pw1@1', 'pin=rotated@1', 'pool=1@3']);
});

test.for([{}, { review: { approvals: 1 } }])(
  'restore --to keeps a document only if a secret field would change, under %j',
  async (policy) => {
    const n = await make({});
    const db = (password: string, pool: number): string => JSON.stringify({ password, pool });
    for (const key of ['db', 'cache']) await cli(n, `put NS ${key} ${db('leaked-Pw1', 5)} --type json`);
    const version = /\d+:\d+/.exec((await cli(n, 'set NS JWT_TOKEN_TTL=15m TOKENIZER=bpe')).stdout)?.[0];
    await cli(n, `set NS JWT_TOKEN_TTL=1s TOKENIZER=none db=${db('rotated-Pw1', 0)} cache=${db('leaked-Pw1', 0)}`);
    await n.setPolicy(policy);
    const line = `restore NS --to ${version} --yes${'review' in policy ? ' --propose' : ''}`;
    const refused = await cli(n, line);
    expect([refused.code, refused.stderr]).toEqual([4, expect.stringContaining(`db in ${n.name} has a secret that would change`)]);
    const { code, stdout, stderr } = await cli(n, `${line} --keep db`);
    expect(code, stderr).toBe(0);
    expect(refused.stdout + refused.stderr + stdout + stderr).not.toMatch(/leaked|rotated|cache in \S+ gets an earlier/);
    expect(stdout).toContain('"1s" -> "15m"');
    await n.setPolicy({});
    if ('review' in policy) expect(await n.act('root', '1/publish')).toBe('published');
    expect(await n.entries()).toEqual([
      'JWT_TOKEN_TTL=15m@3',
      'TOKENIZER=bpe@3',
      `cache=${db('leaked-Pw1', 5)}@3`,
      `db=${db('rotated-Pw1', 0)}@2`,
    ]);
  },
);

test('revert returns the secret field of the change that it names, and says so', async () => {
  const n = await make({});
  await cli(n, 'put NS db {"password":"a"} --type json');
  const version = /\d+:\d+/.exec((await cli(n, 'set NS db={"password":"b"}')).stdout)?.[0];
  const { stdout, stderr } = await cli(n, `revert NS ${version} --yes`);
  expect(stdout + stderr).toContain(`db in ${n.name} gets an earlier value back, which may change a secret`);
  expect(await n.entries()).toEqual(['db={"password":"a"}@3']);
});

test('removing a secret field blocks restore --to, and revert does not claim that a secret returns', async () => {
  const n = await make({});
  const first = /\d+:\d+/.exec((await cli(n, 'put NS db {"pool":5} --type json')).stdout)?.[0];
  const second = /\d+:\d+/.exec((await cli(n, 'set NS db={"pool":5,"password":"x"}')).stdout)?.[0];
  expect(await cli(n, `restore NS --to ${first} --yes`)).toMatchObject({ code: 4 });
  const { stdout, stderr } = await cli(n, `revert NS ${second} --dry-run`);
  expect(stdout + stderr).toContain('which may change a secret');
});

test('restore --to uncovers an inherited document only if its secret fields are the same', async () => {
  const [source, n] = [await make({}), await make({})];
  for (const key of ['db', 'cache']) await cli(source, `put NS ${key} {"password":"a","pool":1} --type json`);
  await source.setPolicy({ sharedWith: [n.name] });
  const version = /\d+:\d+/.exec((await cli(n, 'put NS pool 1')).stdout)?.[0];
  await n.setPolicy({ inherits: [source.name] });
  await cli(n, 'put NS db {"password":"b","pool":1} --type json');
  await cli(n, 'put NS cache {"password":"a","pool":0} --type json');
  expect(await cli(n, `restore NS --to ${version} --yes`)).toMatchObject({ code: 4 });
  expect(await cli(n, `restore NS --to ${version} --yes --keep db`)).toMatchObject({ code: 0 });
  expect(await n.entries()).toEqual(['db={"password":"b","pool":1}@1', 'pool=1@1']);
});

test('the value of a flattened pair is a secret by the name beside it', async () => {
  const n = await make({});
  const env = { CONFMAN_ENDPOINT: n.fixture.urls[0] ?? '', CONFMAN_KEY: n.as('root').key };
  const first = await cli(n, 'set NS env/0/name=DB_PASSWORD env/0/value=leak env/1/name=REGION env/1/value=eu-west');
  const second = await cli(n, 'set NS env/0/value=rotated-Pw1 env/1/value=us-east');
  const restore = `restore NS --to ${/\d+:\d+/.exec(first.stdout)?.[0]} --yes`;
  expect(await cli(n, restore)).toMatchObject({ code: 4 });
  const revert = `revert NS ${/\d+:\d+/.exec(second.stdout)?.[0]} --dry-run`;
  const lines = ['ls NS --values', 'history NS env/0/value', 'diff NS env/0/value', 'search Pw1', revert];
  for (const line of lines) {
    const { stdout, stderr } = await workspace.run(line.replaceAll('NS', n.name).split(' '), { env, terminal: true });
    expect(stdout + stderr, line).toMatch(/\*{8}|masked/);
    expect(stdout + stderr, line).not.toMatch(/leak|rotated/);
  }
  expect((await cli(n, 'ls NS --values')).stdout).toContain('us-east');
});
