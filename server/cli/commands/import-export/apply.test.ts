import { existsSync, readFileSync, statSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;

test('plan shows a diff of values, masks secrets, and signals drift', async () => {
  cli.api.put('shop/prod', 'db/pool', '10', 'number');
  cli.api.put('shop/prod', 'url', 'postgres://app:hunter1@db');
  cli.api.put('shop/prod', 'motd', 'a\nb\n');
  await confman('policy set shop secret=pin');
  write({ 'config/prod.yaml': 'db: {pool: 20, password: hunter2}\npin: hunter3\nmotd: "a\\nc\\n"\n' });
  const source = 'config --documents --flatten --prefix shop --prune';
  const ended = await confman(`plan ${source} --exit-code`);
  expect(ended.stdout).toBe(`shop/prod
  ~ db/pool (number): "10" -> "20"
  + db/password (text): ********
  + pin (text): ********
  ~ motd (text)
    | @@ -1,2 +1,2 @@
    |  a
    | -b
    | +c
  - url (text): ********

note: shop/prod: this overwrites db/pool, last changed by tester in 1:3
note: shop/prod: this overwrites motd, last changed by tester in 1:5
note: shop/prod: this overwrites url, last changed by tester in 1:4
Plan: 2 to add, 2 to change, 1 to delete, 0 unchanged.
`);
  expect(ended.code).toBe(8);
  expect((await confman(`plan ${source} -o json`)).stdout).not.toContain('hunter');
  expect((await confman(`apply ${source}`)).code).toBe(2);
  expect((await confman(`apply ${source}`, { terminal: true, typed: ['y'] })).code).toBe(0);
  expect(new Set(cli.api.entries('shop/prod').map(({ version }) => version)).size).toBe(1);
  expect(await confman(`plan ${source} --exit-code`)).toMatchObject({ code: 0, stdout: 'No changes: 4 unchanged.\n' });
});

test('errors name file and line, and nothing is saved or applied', async () => {
  cli.api.put('a', 'PORT', '80', 'number');
  write({ 'docs/a.env': 'A=1\nPORT=8O\n', 'docs/b.toml': 'a = 1\n\nb =\n', 'docs/c.ini': 'a=1', 'docs/d.ymal': '' });
  write({ 'keys/a/new.json': '{\n,}', 'keys/a/text': 'a\n<<<<<<< HEAD\n=======\n>>>>>>> b\n' });
  const locations = async (line: string): Promise<unknown> => (await confman(line)).stderr.match(/^\w+\/\S+/gm);
  expect(await locations('plan docs --documents --out plan')).toEqual(['docs/a.env:2:', 'docs/b.toml:3:', 'docs/d.ymal:']);
  expect(await locations('apply keys -y')).toEqual(['keys/a/new.json:2:', 'keys/a/text:2:']);
  expect((await confman('apply docs --documents -y')).code).toBe(1);
  expect([existsSync(cli.path('plan')), stored()]).toEqual([false, ['a PORT=80']]);
});

const SOPS = 'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]';
const POINTER = `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 12\n`;

test.for([
  ['a.env', `PASSWORD=${SOPS}\nsops_mac=${SOPS}\nsops_version=3.9.0\n`, 'SOPS'],
  ['a.yaml', `PASSWORD: ${SOPS}\nsops:\n    mac: ${SOPS}\n`, 'SOPS'],
  ['a.json', JSON.stringify({ PASSWORD: SOPS, sops: { mac: SOPS } }), 'SOPS'],
  [
    'a.env',
    'DOTENV_PUBLIC_KEY_PRODUCTION="02ab"\nPASSWORD="encrypted:BDqDBibm4wsYqMpCjTQ6BsDHmMadg9K3dAt+Z9HPMfLEIRVz50hmLXPXRuDBXaJi"\n',
    'dotenvx',
  ],
  ['a.properties', '$ANSIBLE_VAULT;1.1;AES256\n3132\n', 'Ansible Vault'],
  ['a.properties', POINTER, 'Git LFS'],
] as const)('a file that is still encrypted, or only a pointer, replaces nothing: %s %#', async ([name, text, tool]) => {
  cli.api.put('a', 'PASSWORD', 'live');
  write({ [name]: text, 'keys/a/PASSWORD': text });
  for (const line of [
    `apply ${name} -n a --prune -y`,
    `import ${name} --from ${name.slice(2)} -n a -y`,
    'apply keys -y',
    'import keys -y',
  ]) {
    const { code, stdout, stderr } = await confman(line);
    expect([code, stdout + stderr], line).toEqual([1, expect.stringContaining(tool)]);
  }
  expect(stored()).toEqual(['a PASSWORD=live']);
});

test('an entry that holds an encrypted file on purpose takes the next one, and survives an export', async () => {
  cli.api.put('a', 'secrets', `sops:\n  mac: ${SOPS}\n`);
  const document = (await confman('export -n a --format json')).stdout;
  expect((await confman('import --from json - --prefix copy', { stdin: document })).code).toBe(0);
  cli.api.put('a', 'vault', '$ANSIBLE_VAULT;1.1;AES256\n31\n');
  write({ 'keys/a/vault': '$ANSIBLE_VAULT;1.1;AES256\n32\n' });
  expect((await confman('apply keys -y')).code).toBe(0);
});

test('plan checks permissions and schemas on the server', async () => {
  write({ 'a.yaml': 'name: x\npool: 500\n' });
  const key = (await confman('keys create ci --role viewer')).stdout;
  expect((await confman(`plan a.yaml -n a --key ${key}`)).code).toBe(6);
  expect((await confman(`plan a.yaml -n a --key ${key} --read-only`)).code).toBe(0);
  expect((await confman(`policy set a 'schemas=[{"keys":"pool","schema":{"maximum":100}}]'`)).code).toBe(0);
  expect((await confman('plan a.yaml -n a')).stderr).toMatch(/^a.yaml:2: pool: .*schema-mismatch/);
});

test('a saved plan writes what was reviewed, once, and only to its cluster', async () => {
  write({ 'c/a/k': 'reviewed' });
  await confman('plan c --out plan');
  expect(statSync(cli.path('plan')).mode & 0o777).toBe(0o600);
  const text = readFileSync(cli.path('plan'), 'utf8');
  write({ 'c/a/k': 'later', foreign: text.replace('aaaaaaaa', 'bbbbbbbb'), cut: text.slice(0, 80) });
  expect((await confman('apply foreign')).code).toBe(4);
  expect((await confman('apply cut')).stderr).toContain('damaged');
  expect((await confman('apply plan --prefix p')).code).toBe(2);
  expect((await confman('plan c --out c/a/k')).code).toBe(2);
  expect([(await confman('apply plan')).code, (await confman('apply plan')).code]).toEqual([0, 0]);
  expect(cli.api.entry('a', 'k')).toMatchObject({ value: 'reviewed', revision: 1 });
});

test('a change after the plan stops all namespaces, and one during the write its own', async () => {
  write({ 'c/a/k': '1', 'c/b/k': '1', 'c/b/other': '1' });
  await confman('plan c --out plan');
  cli.api.put('b', 'k', 'theirs');
  expect((await confman('apply plan')).code).toBe(4);
  expect(stored()).toEqual(['b k=theirs']);
  cli.api.intercept = ({ path }) => {
    if (path.endsWith('/b/batch')) cli.api.put('b', 'k', 'raced');
    return null;
  };
  const ended = await confman('apply c -y');
  expect(ended.stdout).toContain('a: applied (1 added, 0 changed, 0 deleted)\nb: not applied\n');
  // The run has marked the namespace before, so the other write has stopped its key.
  expect([ended.code, stored()]).toEqual([7, ['a k=1', 'b k=raced']]);
});

test('a namespace is split only when asked', async () => {
  write({ 'a.env': Array.from({ length: 1001 }, (_, at) => `K${at}=1\n`).join('') });
  expect((await confman('apply a.env -n a -y')).stderr).toContain('--allow-split writes 2 batches');
  expect(stored()).toEqual([]);
  await confman('apply a.env -n a -y --allow-split');
  expect(stored()).toHaveLength(1001);
});

test('--prune deletes only below the prefix, and spares what is ignored', async () => {
  for (const namespace of ['p', 'p/app', 'p/gone', 'p/manual', 'p2']) cli.api.put(namespace, 'old', '1');
  cli.api.put('p/app', 'a.local', '1');
  write({ 'c/.confmanignore': '*.md\n*.local\n/manual/\n', 'c/README.md': '' });
  expect((await confman('apply c --prefix p --prune -y')).stderr).toContain('there are no files');
  write({ 'c/app/.confmanignore': '!terms.md\r\n', 'c/app/terms.md': 'x\n', 'c/app/notes.md': '' });
  expect((await confman('apply c --prune -y')).code).toBe(2);
  expect((await confman('apply c --prefix p --prune -y --trim-newline')).code).toBe(0);
  expect(stored()).toEqual(['p old=1', 'p/app a.local=1', 'p/app terms.md=x', 'p/manual old=1', 'p2 old=1']);
});

test('each document is a namespace', async () => {
  for (const namespace of ['s/ignored', 's/empty', 's/gone']) cli.api.put(namespace, 'k', '0');
  write({ 'c/.confmanignore': 'ignored.yaml\n.env.example\n', 'c/.env.example': 'k=', 'c/empty.env': '# none' });
  write({ 'c/.env.a': 'k=1', 'c/b/.env': 'k=2', 'c/c.properties': 'k=3', 'c/d.json': '{"k":4}', 'c/e.ini': '[x]\nk=5' });
  expect((await confman('apply c --documents --prefix s --prune --infer-types -y')).stdout).toContain(
    's/ignored: .confmanignore protects 1',
  );
  expect(stored()).toEqual(['s/a k=1', 's/b k=2', 's/c k=3', 's/d k=4', 's/e x/k=5', 's/ignored k=0']);
  expect((await confman('export -n s/a --format json --plain')).stdout).toBe('{\n  "k": 1\n}\n');
});

test('a required review is a note in a plan, and stops apply', async () => {
  write({ 'c/a/k': '1', 'c/b/k': '1' });
  expect((await confman('policy set a review.approvals=1')).stderr).toContain('--yes');
  await confman('policy set a review.approvals=1 --yes');
  expect((await confman('plan c')).stdout).toContain('note: a: changes need review');
  expect([(await confman('apply c -y')).code, stored()]).toEqual([6, []]);
});

test('changes that are refused together are one error, however many batches they fill', async () => {
  const file = (name: string): string => Array.from({ length: 501 }, (_, at) => `${name}${at}: x\n`).join('');
  write({ 'old.yaml': file('old'), 'new.yaml': file('new') });
  await confman('apply old.yaml -n a -y');
  await confman('policy set a protected=true');
  const rename = 'apply new.yaml -n a --prune --allow-split -y';
  const unconfirmed = await confman(rename);
  expect(unconfirmed.code).toBe(4);
  expect(unconfirmed.stderr).toMatch(/^a: .*deleting 501 entries needs --confirm a;.*\nconfman: nothing was applied\n$/);
  const key = (await confman('keys create ci --role viewer')).stdout;
  const forbidden = await confman(`${rename} --key ${key}`);
  expect(forbidden.code).toBe(6);
  expect(forbidden.stderr).toMatch(/^a: .*\nconfman: nothing was applied\n$/);
});

test('the note on a value that a shell reads differently names quotes that keep its references', async () => {
  write({ 'a.env': 'HOST=db\nDSN=tcp(${HOST})\n' });
  expect((await confman('plan a.env -n a')).stdout).toContain('double quotes');
  write({ 'a.env': 'HOST=db\nDSN="tcp(${HOST})"\n' });
  expect((await confman('plan a.env -n a')).stdout).toMatch(/"tcp\(db\)"\n\nPlan/);
});

test('an import refuses a pointer for a new key too, and stores nothing beside an encrypted file', async () => {
  write({ 'keys/a/big.json': POINTER });
  expect(await confman('import keys -y')).toMatchObject({ code: 1, stdout: expect.stringContaining('Git LFS') as string });
  write({ 'other/a/vault': '$ANSIBLE_VAULT;1.1;AES256\n31\n', 'other/a/port': '1' });
  expect([(await confman('import other -y')).code, stored()]).toEqual([1, []]);
  expect((await confman('import other -y --allow-encrypted')).code).toBe(0);
});
