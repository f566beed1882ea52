/** A pull request plans encrypted files as a viewer, and its merge applies the decrypted ones. `CONFMAN_SEEDS=20` runs more seeds. */
import { existsSync, rmSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const keys = { viewer: '', editor: '', revealer: '' };

const enc = (type = 'str'): string => `ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:${type}]`;
const AGE = '-----BEGIN AGE ENCRYPTED FILE-----\nYQ==\n-----END AGE ENCRYPTED FILE-----\n';
/** As SOPS 3.13 writes it. `npm run test:release -- tools` runs the real program. */
const METADATA = {
  env: `sops_age__list_0__map_enc=${AGE.replaceAll('\n', '\\n')}\nsops_mac=${enc()}\nsops_version=3.13.1\n`,
  yml: `sops:\n    age:\n        - enc: |\n${AGE.replaceAll(/^(?=.)/gm, ' '.repeat(12))}    mac: ${enc()}\n    version: 3.13.1\n`,
  ini: `\n[sops]\nage__list_0__map_enc = """${AGE}"""\nmac     = ${enc()}\nversion = 3.13.1\n`,
};
const sopsJson = (content: object): string => JSON.stringify({ ...content, sops: { age: [{ enc: AGE }], mac: enc() } }, null, '\t');

interface PlanData {
  readonly changes: readonly Readonly<Record<'action' | 'namespace' | 'key', string>>[];
  readonly mayDelete?: readonly Readonly<Record<'namespace' | 'key', string>>[];
}

async function ok(line: string): Promise<string> {
  const { code, stdout, stderr } = await confman(line);
  expect(code, `${line}: ${stderr}`).toBe(0);
  return stdout;
}

const planned = async (line: string): Promise<PlanData> => JSON.parse(await ok(`plan ${line} -o json`)) as PlanData;

beforeEach(async () => {
  await ok('policy set shop restricted=**password');
  for (const [name, rights] of [
    ['viewer', 'viewer'],
    ['editor', 'editor'],
    ['revealer', 'editor --reveal'],
  ] as const)
    keys[name] = `--key ${(await ok(`keys create ${name} --role ${rights} --scope shop`)).trim()}`;
});

const NESTED = `#${enc('comment')}\ndb:\n    user: ${enc()}\n    none: {}\nhosts:\n    - ${enc('comment')}\n    - ${enc()}\nsops_x: null\n${METADATA.yml}`;

test.for([
  ['env', '', `export A=${enc()}\nB=\nC_unencrypted=$A\nsops=${enc()}\n#${enc('comment')}\n${METADATA.env}`, 'A B C_unencrypted sops'],
  ['yml', '', `A: ${enc()}\n${METADATA.yml}`.replaceAll('\n', '\r\n'), 'A'],
  ['yml', '', NESTED, 'db hosts sops_x'],
  ['yml', '--flatten --lists index --separator _', NESTED, 'db_user db_none hosts_0 sops_x'],
  ['yml', '', `${METADATA.yml}device:\n    mac: ${enc()}\n`, 'device'],
  ['yml', '', METADATA.yml, ''],
  ['json', '--flatten', sopsJson({ db: { port: enc('float'), user: '' }, on: enc('bool') }), 'db/port db/user on'],
  ['ini', '--dialect php', `; ${enc('comment')}\n[db]\nuser = ${enc()}\n${METADATA.ini}`, 'db/user'],
] as const)('a plan has the keys of an encrypted file, and nothing stores it: %s %s %#', async ([extension, shape, text, names]) => {
  await ok('policy set shop restricted=** --yes');
  write({ [`c/prod.${extension}`]: text });
  const source = `c --documents --prefix shop ${shape} --secrets prod.*`;
  const additions = (names.match(/\S+/g) ?? []).map((key) => ({ action: 'add', key, type: null, encrypted: true }));
  for (const caller of ['', `--read-only ${keys.viewer}`]) expect((await planned(`${source} ${caller}`)).changes).toMatchObject(additions);
  for (const command of ['apply -y', 'apply -y --propose', 'import -y --skip-refused', 'plan --out saved'])
    expect(await confman(`${command} ${source} --allow-encrypted`), command).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`sops decrypt --in-place 'c/prod.${extension}'`) as string,
    });
  expect([stored(), existsSync(cli.path('saved'))]).toEqual([[], false]);
});

test.for([
  ['a.env', `password=${enc()}\n${METADATA.env}`, '', "plan its keys with --secrets 'a.env'"],
  ['a.env', `user=${enc()}\n${METADATA.env}`, '--secrets a.env', 'declared as secret, but not restricted: user'],
  ['a.env', `a_password=${enc()}\n#${enc('comment')}\nDB_PASSWORD=${enc()}\n${METADATA.env}`, '--secrets a.env', 'the comment in line 2'],
  ['a.env', `password=${enc()}\n${METADATA.env}`.replaceAll('\n', '\r\n'), '--secrets a.env', 'lines end in CRLF'],
  ['a.toml', sopsJson({ data: enc() }), '--secrets a.toml', 'encrypted it as a whole'],
  ['.env.a', sopsJson({ data: enc() }), '--secrets .env.a', 'encrypted it as a whole'],
  ['a.json', sopsJson({ confman: enc('float'), entries: [{ key: enc() }] }), '--secrets a.json', 'its keys depend on values'],
  ['a.yml', `apiVersion: ${enc()}\nkind: ${enc()}\n${METADATA.yml}`, '--secrets a.yml', 'its keys depend on values'],
] as const)('a plan refuses what it cannot read or apply would refuse: %s %#', async ([name, text, options, reason]) => {
  write({ [name]: text });
  expect(await confman(`plan ${name} -n shop ${options}`)).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) as string });
});

test('an encrypted document that is not declared is not stored either', async () => {
  write({ 'a.env': `pin=${enc()}\n${METADATA.env}`, 'a.yml': `pin: ${enc()}\n${METADATA.yml}` });
  for (const source of ['a.env', 'a.yml --flatten --lists index'])
    for (const command of ['plan', 'apply -y', 'import -y --skip-refused']) {
      const { code, stdout, stderr } = await confman(`${command} ${source} -n shop --allow-encrypted`);
      expect([code, stored()], `${command} ${source}`).toEqual([1, []]);
      expect(stdout + stderr).toContain('still encrypted with SOPS');
    }
});

test('a plan names the entries that only its own .confmanignore may protect', async () => {
  const names = Array.from({ length: 12 }, (_, at) => `${at + 10}password`);
  write({ 'old.env': names.map((name) => `${name}=x\n`).join(''), 'c/prod.yaml': '{}', 'c/.confmanignore': 'secrets.yaml\n' });
  await ok('apply old.env -n shop/prod/secrets -y');
  expect(await ok(`plan c --documents --prefix shop --prune --read-only ${keys.viewer}`)).toContain(
    `an apply without that rule may delete them: ${names.join(', ')}\n`,
  );
});

test('encrypted values meet required keys, pass schemas and links, and are never equal', async () => {
  write({ 'schema.json': '[{"keys":"password","schema":{"type":"integer"}}]', 'c/base.yaml': 'port: 1', 'c/prod.yaml': '{}' });
  await ok('put shop/base password 1 --type number');
  await ok('put shop/prod empty_password -');
  for (const policy of ['shop/base sharedWith=shop', 'shop/prod inherits=shop/base required=new_password'])
    await ok(`policy set ${policy} --yes`);
  await ok('policy set shop schemas=@schema.json --yes');
  write({ 'c/base.env': `password=${enc()}\n${METADATA.env}`, 'c/prod.env': `empty_password=\nnew_password=${enc()}\n${METADATA.env}` });
  for (const caller of ['', `--read-only ${keys.viewer}`]) {
    const { code, stdout } = await confman(`plan c --documents --prefix shop --prune --secrets *.env --exit-code ${caller}`);
    expect(code).toBe(8);
    expect(stdout).toContain('~ password (number, restricted, encrypted, if it differs): ********');
    expect(stdout).toContain('+ new_password (restricted, encrypted): ********');
    expect(stdout).toContain('Plan: 2 to add, 0 to change, 2 to compare when written, 0 to delete');
  }
});

test('a plan names every deletion that depends on the reveal permission, and does not count it as drift', async () => {
  const names = Array.from({ length: 12 }, (_, at) => `${at + 10}password`);
  write({ 'old.env': names.map((name) => `${name}=x\n`).join(''), 'c/prod.yaml': '{}' });
  await ok('apply old.env -n shop/prod -y');
  const source = 'c --documents --prefix shop';
  const text = await ok(`plan ${source} --prune --exit-code --read-only ${keys.viewer}`);
  for (const name of names) expect(text).toContain(`- ${name} (text, restricted, if applied with the reveal permission)`);
  expect(text).toContain('0 to delete, 12 to delete if applied with the reveal permission');
  expect(await planned(`${source} --prune ${keys.editor}`)).toMatchObject({ changes: [], mayDelete: names.map((key) => ({ key })) });
  expect(await ok(`import ${source} --prune --dry-run ${keys.viewer}`)).toContain(`--prune-restricted: ${names.join(', ')}\n`);
  // A saved plan deletes what it lists, whoever applies it.
  expect(await ok(`plan ${source} --prune --out saved ${keys.editor}`)).toContain('No changes');
  await ok('apply saved');
  expect(stored()).toHaveLength(12);
});

test('a plan says if it cannot see all that apply may delete', async () => {
  await ok('put shop/eu pool 1');
  write({ 'c/prod.yaml': 'pool: 1' });
  const line = 'plan c --documents --prefix shop --prune --read-only';
  const narrow = (await ok('keys create narrow --role viewer --scope shop/prod')).trim();
  expect(await ok(`${line} --key ${narrow}`)).toContain('note: shop/*: you may not read all of it');
  expect(await ok(`${line} ${keys.viewer}`)).not.toContain('may not read');
});

test('a saved plan takes no ciphertext, and its retry names the write of its caller', async () => {
  const secrets = '--secrets a.env';
  write({ 'a.env': 'password=one' });
  await ok(`plan a.env -n shop ${secrets} --out saved ${keys.editor}`);
  const line = `apply saved --secrets-from a.env ${secrets}`;
  write({ 'a.env': `password=${enc()}\n${METADATA.env}` });
  expect(await confman(`${line} --allow-encrypted`)).toMatchObject({ code: 1, stderr: expect.stringContaining('sops decrypt') as string });
  write({ 'a.env': 'password=one' });
  await ok(`${line} ${keys.editor}`);
  const own = `you have written this entry in ${cli.api.entry('shop', 'password')?.version}`;
  expect(await confman(`${line} ${keys.editor}`)).toMatchObject({ code: 4, stderr: expect.stringContaining(own) as string });
  await ok(`${line} ${keys.revealer}`);
  await ok('put shop password two');
  expect((await confman(`${line} ${keys.editor}`)).stderr).toContain('somebody has changed');
});

/** Writes a file of secrets; `value` is encrypted or not. */
const SECRET_FILES: Readonly<Record<string, (names: readonly string[], value: string, isEncrypted: boolean) => string>> = {
  env: (names, value, isEncrypted) => `${names.map((name) => `${name}=${value}\n`).join('')}# ${value}\n${isEncrypted ? METADATA.env : ''}`,
  yml: (names, value, isEncrypted) =>
    `db_password:\n    password: ${value}\n${names.map((name) => `${name}: ${value}\n`).join('')}${isEncrypted ? METADATA.yml : ''}`,
  json: (names, value, isEncrypted) => (isEncrypted ? sopsJson : JSON.stringify)(Object.fromEntries(names.map((name) => [name, value]))),
};

test.each(modelSeeds(1, 5))('a merge adds and deletes no entry that the plan of its pull request did not name: seed %i', async (seed) => {
  const random = new Random(seed, 'pull-request');
  const some = (names: readonly string[]): readonly string[] => names.filter(() => random.chance(0.6));
  const ids = (): readonly string[] => stored().map((line) => line.replace(/=[^]*/, ''));
  let deletions = 0;
  for (let commit = 0; commit < 12; commit += 1) {
    if (random.chance(0.4)) await ok(`put shop/${random.pick(['prod', 'eu', 'prod/secrets'])} ${random.pick(['hand', 'hand_password'])} x`);
    const environments = ['prod', ...some(['eu', 'prod/secrets'])].map((name) => ({
      name,
      plain: `${random.pick(['', '# confman-keep = hand*\n'])}port: 1\n${some(['pool', 'size'])
        .map((key) => `${key}: ${commit}\n`)
        .join('')}`,
      extension: name === 'prod' || random.chance(0.7) ? random.pick(Object.keys(SECRET_FILES)) : null,
      secrets: some(['password', 'a_password', 'b/password']),
    }));
    const checkOut = (isEncrypted: boolean): void => {
      rmSync(cli.path('c'), { recursive: true, force: true });
      for (const { name, plain, extension, secrets } of environments) {
        const text = SECRET_FILES[extension ?? '']?.(secrets, isEncrypted ? enc() : `plum${commit}`, isEncrypted);
        write({ [`c/${name}.yaml`]: plain, ...(text !== undefined && { [`c/${name}.${extension}`]: text }) });
      }
    };
    const declared = environments.flatMap(({ name, extension }) => (extension === null ? [] : `--secrets ${name}.${extension}`));
    const overwritten = ['prod', 'eu', 'prod/secrets'].map((name) => `--overwrite shop/${name}`);
    const options = [...declared, ...overwritten, ...some(['--flatten']), random.pick(['', '', '--prune-restricted', '--keep a_*'])];
    const source = `c --documents ${random.pick(['--prefix', '-n'])} shop --prune --retype ${options.join(' ')}`;
    checkOut(true);
    const request = `${source} --read-only ${keys.viewer}`;
    const [{ changes, mayDelete = [] }, text] = [await planned(request), await ok(`plan ${request}`)];
    const before = ids();
    checkOut(false);
    await ok(`apply ${source} -y ${random.pick([keys.editor, keys.revealer])}`);
    const after = ids();
    const named = (action: string): readonly string[] =>
      [...changes.filter((one) => one.action === action), ...(action === 'delete' ? mayDelete : [])].map(
        (one) => `${one.namespace} ${one.key}`,
      );
    const deleted = before.filter((id) => !after.includes(id));
    expect(after.filter((id) => !before.includes(id)).toSorted(), text).toEqual(named('add').toSorted());
    expect(named('delete'), text).toEqual(expect.arrayContaining(deleted));
    for (const id of deleted) expect(text).toMatch(new RegExp(`^${id.replace(' ', '\\n(?:  .*\\n)*  - ')} \\(`, 'm'));
    deletions += deleted.length;
  }
  expect(deletions).toBeGreaterThan(0);
  expect(stored().join()).not.toContain('ENC[');
});

test.for([
  ['env', `a_password=${enc()}\nnew_password='plain'\n${METADATA.env}`, 'new_password'],
  ['env', `a_password=${enc()}\n${METADATA.env}sops_unencrypted_suffix=_open\nnew_password=''\n`, 'new_password'],
  ['yml', `password:\n    old: ${enc()}\n    new: [plain]\n${METADATA.yml}`, 'password/new/0'],
  ['json', sopsJson({ password: 1 }), 'password'],
  ['ini', `[db]\npassword = plain\n${METADATA.ini}`, 'db/password'],
] as const)('a plan refuses a value that was added without SOPS: %s %#', async ([extension, text, name]) => {
  write({ [`a.${extension}`]: text });
  const { code, stdout, stderr } = await confman(`plan a.${extension} -n shop --secrets a.*`);
  expect([code, stderr]).toEqual([1, expect.stringContaining(`not encrypted, and readable in git: ${name}. SOPS cannot decrypt`)]);
  expect(stdout + stderr).not.toContain('plain');
});

test.for([
  ['env', `password=${enc()}\nopen_password=plain\n${METADATA.env}sops_unencrypted_suffix=n_password\n`],
  ['env', `password=${enc()}\nopen_password=plain\n${METADATA.env}sops_unencrypted_regex=^open\n`],
  ['yml', `password: ${enc()}\nopen_password: {a: plain}\n${METADATA.yml}    unencrypted_suffix: n_password\n`],
  ['yml', `password: ${enc()}\nopen_password: plain\n${METADATA.yml}    encrypted_regex: ^pass\n`],
] as const)('a value that SOPS leaves readable is not called encrypted: %s %#', async ([extension, text]) => {
  write({ [`a.${extension}`]: text });
  const output = await ok(`plan a.${extension} -n shop --secrets a.*`);
  expect(output).toContain('+ password (restricted, encrypted): ********\n  + open_password (restricted, not encrypted): ********');
  expect(output).toContain('not encrypted, and readable in git: open_password');
});

test.for([
  ['env', `password='plum'\n${METADATA.env}sops_encrypted_regex=^stringData$\n`],
  ['yml', `#${enc('comment')}\npassword: plum\n${METADATA.yml}    encrypted_suffix: _secret\n`],
  ['yml', `password: plum\n${METADATA.yml}    unencrypted_regex: .*\n`],
  ['yml', `password: plum\n${METADATA.yml}    unencrypted_suffix: word\n`],
] as const)('a plan refuses a file whose rule has encrypted nothing: %s %#', async ([extension, text]) => {
  write({ [`a.${extension}`]: text });
  const { code, stdout, stderr } = await confman(`plan a.${extension} -n shop --secrets a.*`);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/readable in git: password\. .* has encrypted no value/)]);
  expect(stdout + stderr).not.toContain('plum');
});

test.for(["password='k7'Qx2'm9Z'\n", "password='k7'Qx'\nm9Z_password='abc' # the vendor's\n"])(
  'a secret that would lose its quotes is refused, and not printed: %#',
  async (text) => {
    write({ 'a.env': `a_password='a'\n${text}` });
    for (const command of ['plan', 'apply -y', 'import -y --skip-refused']) {
      const { code, stdout, stderr } = await confman(`${command} a.env -n shop --secrets a.env`);
      expect([code, stored(), stderr]).toEqual([1, [], expect.stringContaining('a.env:2: this value would lose the quotes')]);
      expect(stdout + stderr).not.toMatch(/k7|Qx|m9Z|abc/);
    }
    await ok('apply a.env -n shop -y');
  },
);

test('a quote that spans lines does not delete the entry of a later line', async () => {
  const line = 'a.env -n shop/prod --prune --secrets a.env';
  write({ 'a.env': "x_password='abc\nYQ==\nother=1'\ny_password=def\n" });
  await ok(`apply ${line} -y`);
  const before = stored();
  write({ 'a.env': "x_password='abc\ny_password=def'\n" });
  for (const command of [`apply ${line} -y`, `import ${line} -y`]) {
    const { code, stderr } = await confman(command);
    expect([code, stored()]).toEqual([1, before]);
    expect(stderr).toContain('a.env:1: x_password: its quotes enclose the line of y_password');
  }
});

test('a plan says that deletions need --confirm, also those that depend on the reveal permission', async () => {
  write({ 'old.env': Array.from({ length: 11 }, (_, at) => `${at}password=x\n`).join(''), 'c/prod.yaml': '{}' });
  await ok('apply old.env -n shop/prod/secrets -y');
  await ok('policy set shop/prod protected=true');
  for (const options of ['--prune-restricted', '']) {
    const line = `plan c --documents --prefix shop --prune --read-only ${keys.viewer} ${options}`;
    expect(await ok(line), options).toContain('11 deletions need --confirm shop/prod/secrets');
    expect(await ok(`${line} --confirm shop/prod/secrets`)).not.toContain('--confirm');
  }
});

test('one command restricts the new names of all environments, in the policy that has the list', async () => {
  write({ 'c/prod.env': 'URL=a\nDSN=b', 'c/qa.env': 'URL=c\nPIN=d' });
  const line = 'plan c --documents --prefix shop --secrets *.env';
  const commands = (await confman(line)).stderr.match(/policy set .*/g) ?? [];
  expect(new Set(commands)).toEqual(new Set(["policy set shop 'restricted=**password,URL,DSN,PIN'"]));
  await ok(`${commands[0]?.replaceAll("'", '')} --yes`);
  await ok(line);
});

test('the note on an escaped line break does not advise the quotes that would lose it', async () => {
  write({ 'a.env': 'password="a\\nb"' });
  const output = await ok('apply a.env -n shop --secrets a.env -y');
  expect(output).toContain('are stored as line breaks');
  expect(output).not.toContain('single quotes');
  expect(cli.api.entry('shop', 'password')?.value).toBe('a\nb');
});
