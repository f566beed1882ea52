import { describe, expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const DB = { type: 'object', required: ['host'], properties: { pool: { type: 'integer', maximum: 50 } } };
const SCHEMAS = [
  { keys: 'db', schema: DB },
  { keys: 'port*', schema: { type: 'integer' } },
];
const POOL = '/pool must be at most 50 (schema-mismatch, policy of shop)';

async function setPolicy(policy: object): Promise<void> {
  write({ 'policy.json': JSON.stringify(policy) });
  expect((await confman('policy set shop --file policy.json --yes')).code).toBe(0);
}

const viewer = async (): Promise<string> => `--key ${(await confman('keys create ci --role viewer --scope shop/prod')).stdout.trim()}`;
const errorsOf = ({ stderr }: { readonly stderr: string }): readonly string[] =>
  stderr.split('\n').filter((line) => /^(?!confman)./.test(line));

describe.each([
  ['on the server', async () => ''],
  ['as a viewer', async () => `--read-only ${await viewer()}`],
])('plan %s', (_, optionsOf) => {
  test('gives one line for each schema error, with the line of the value in the file', async () => {
    await setPolicy({ schemas: SCHEMAS });
    const options = await optionsOf();
    write({
      'a.yaml': 'name: shop\ndb:\n  # The primary.\n  host: db\n  pool: 500\nport: http\nport2: ftp\n',
      'b.json': '{\n  // Comment\n  "db": { "tags": [1, 2, 3],\n\n    "host": "db", "pool": 500 }\n}',
      'c.toml': '[other]\npool = 1\n[db]\nhost = "db"\npool = 500\n',
      'keys/db.yaml': 'host: db\npool: 500\n',
    });
    const port = 'the value must be of type "integer", but the entry has the type text: change its type (schema-mismatch, policy of shop)';
    const ended = await confman(`plan a.yaml -n shop/prod ${options}`);
    expect([ended.code, errorsOf(ended)]).toEqual([1, [`a.yaml:5: db: ${POOL}`, `a.yaml:6: port: ${port}`, `a.yaml:7: port2: ${port}`]]);
    for (const file of ['b.json', 'c.toml'])
      expect(errorsOf(await confman(`plan ${file} -n shop/prod ${options}`))).toEqual([`${file}:5: db: ${POOL}`]);
    await setPolicy({ schemas: [{ keys: 'db.yaml', schema: DB }] });
    expect(errorsOf(await confman(`plan keys -n shop/prod ${options}`))).toEqual([`keys/db.yaml:2: ${POOL}`]);
  });

  test('refuses a prune that deletes or leaves out a required key, and otherwise notes a missing one', async () => {
    cli.api.put('shop/prod', 'PORT', '80');
    await setPolicy({ required: ['PORT', 'HOST', 'PASSWORD'] });
    const options = await optionsOf();
    write({ '.env': 'PROT=80\n' });
    const pruned = await confman(`plan .env -n shop/prod --prune --keep PASSWORD ${options}`);
    expect([pruned.code, errorsOf(pruned)]).toEqual([
      1,
      [
        'shop/prod HOST: it is missing, and the policy of shop requires it (required-key)',
        expect.stringMatching(/^shop\/prod PORT: the policy of shop requires PORT .*\(required-key\)$/),
      ],
    ]);
    const added = await confman(`plan .env -n shop/prod ${options}`);
    expect([added.code, added.stdout]).toEqual([0, expect.stringContaining('note: shop/prod HOST: it is missing')]);
  });

  test('validates flattened keys against the schema of their document', async () => {
    await setPolicy({ schemas: [...SCHEMAS, { keys: 'tag*', schema: { type: 'string' } }] });
    const options = await optionsOf();
    write({
      'bad.yaml': 'db:\n  host: db\n  pool: 500\n',
      'good.yaml': 'db: {host: db, pool: 5}\ntags: {a: b}',
      'part.yaml': 'db: {pool: 5}',
    });
    expect(errorsOf(await confman(`plan bad.yaml -n shop/prod --flatten --separator __ ${options}`))).toEqual([
      `bad.yaml:3: db__pool: in db, ${POOL}`,
    ]);
    expect((await confman(`plan bad.yaml -n shop/prod --spring-profile default ${options}`)).stderr).toContain(`db.pool: in db, ${POOL}`);
    const good = await confman(`plan good.yaml -n shop/prod --flatten ${options}`);
    expect([good.code, good.stdout.match(/^note: .{30}/gm)]).toEqual([0, ['note: shop/prod db: its schema does ']]);
    expect((await confman(`plan part.yaml -n shop/prod --flatten ${options}`)).code).toBe(0);
    expect((await confman(`plan part.yaml -n shop/prod --flatten --prune ${options}`)).stderr).toContain('must have the property "host"');
  });

  test('says that changes need review, and warns of values that YAML 1.1 reads differently', async () => {
    await setPolicy({ schemas: SCHEMAS, review: { approvals: 1 } });
    write({ 'a.yaml': 'db:\n  host: NO\nfree:\n  host: NO\n' });
    const { code, stdout } = await confman(`plan a.yaml -n shop/prod ${await optionsOf()}`);
    expect([code, stdout.match(/^note: .*/gm)]).toEqual([
      0,
      [expect.stringMatching(/a.yaml:1: db: .* as a boolean/), expect.stringContaining('need review')],
    ]);
  });
});

test('a read-only plan tells a viewer nothing about a restricted value', async () => {
  cli.api.put('shop/prod', 'pin', '1234');
  await setPolicy({ restricted: ['pin'], schemas: [{ keys: 'pin', schema: { pattern: '^\\d+$' } }] });
  const options = await viewer();
  const planOf = async (pin: string): Promise<unknown> => {
    write({ '.env': `pin=${pin}` });
    return confman(`plan .env -n shop/prod --read-only --exit-code ${options}`);
  };
  expect(await planOf('1234')).toEqual(await planOf('9999'));
  expect(await planOf('abcd')).toMatchObject({ code: 1, stderr: expect.stringContaining('must match the pattern') as string });
});

test('import validates flattened keys, keeps required ones, and has a dry run for viewers', async () => {
  cli.api.put('shop/prod', 'PORT', '80');
  await setPolicy({ schemas: SCHEMAS, required: ['PORT'] });
  write({ 'bad.yaml': 'db: {host: db, pool: 500}', 'good.yaml': 'db: {host: db, pool: 5}' });
  const options = `--from yaml -n shop/prod --dry-run ${await viewer()}`;
  expect(await confman(`import good.yaml ${options}`)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('may not write') as string,
  });
  expect((await confman(`import bad.yaml ${options}`)).stdout).toContain(POOL);
  expect((await confman('import good.yaml --from yaml -n shop/prod --prune --yes')).stderr).toContain('requires PORT');
  expect((await confman('import bad.yaml --from yaml -n shop/prod --flatten --skip-refused --yes')).code).toBe(1);
  expect(stored()).toEqual(['shop/prod PORT=80', 'shop/prod db/host=db']);
});

test('rm and promote cannot delete a required key', async () => {
  cli.api.put('shop/prod', 'PORT', '80');
  cli.api.put('shop/dev', 'other', '1');
  expect((await confman('policy set shop required=PORT,HOST')).stdout).toContain('HOST is missing in shop/dev, shop/prod');
  for (const line of ['rm shop/prod PORT', 'rm shop/prod PORT --propose', 'promote shop/dev shop/prod PORT --yes'])
    expect((await confman(line)).stderr, line).toContain('requires PORT');
  expect((await confman('rm shop/prod --recursive --yes')).stderr).toContain('--confirm shop/prod');
  expect(stored()).toContain('shop/prod PORT=80');
});

test('check covers a subtree, and reports missing required keys', async () => {
  for (const namespace of ['shop/dev', 'shop/prod/eu', 'shopping']) cli.api.put(namespace, 'port', 'http');
  cli.api.put('shop/prod', 'port', '80', 'number');
  await setPolicy({ schemas: SCHEMAS });
  expect((await confman('check shop/prod')).code).toBe(0);
  const { code, stdout, stderr } = await confman('check shop --subtree');
  expect([code, stdout.match(/^shop\S*/gm)]).toEqual([1, ['shop/dev', 'shop/prod/eu']]);
  expect(stderr).toContain('1 of 3 entries with a schema match it');
  expect((await confman('check / --subtree -o json')).stdout).toContain('"shop/prod/eu"');
  expect((await confman('check shpo --subtree')).code).toBe(3);
  await setPolicy({ required: ['HOST'] });
  expect(await confman('check shop/prod')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^HOST +is required, and missing +shop/m) as string,
  });
});

test('put warns of a value that YAML 1.1 reads differently from its schema', async () => {
  await setPolicy({ schemas: SCHEMAS });
  expect(await confman("put shop/prod db 'host: NO' --type yaml")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('as a boolean') as string,
  });
  expect((await confman("put shop/prod free 'host: NO' --type yaml")).stderr).toBe('');
});
