/** Changes that would expose a restricted value, or store an encrypted one. */
import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const SOPS = 'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]';

async function ok(line: string): Promise<string> {
  const { code, stdout, stderr } = await confman(line);
  expect(code, `${line}: ${stderr}`).toBe(0);
  return stdout + stderr;
}

/** Each command writes nothing and prints no secret. The last one then works with the flag. */
async function expectStopped(lines: readonly string[], reason: string, flag = '--allow-unrestricted'): Promise<void> {
  const before = stored();
  for (const line of lines) {
    const { code, stdout, stderr } = await confman(line);
    expect([code, stdout + stderr], line).toEqual([1, expect.stringMatching(`${reason}.*${flag}`)]);
    expect(stdout + stderr).not.toContain('hidden');
  }
  expect(stored()).toEqual(before);
  expect(await ok(`${lines.at(-1)} ${flag}`)).not.toContain('hidden');
  expect(stored()).not.toEqual(before);
}

const commandsFor = (file: string, options = ''): readonly string[] =>
  ['plan', 'plan --read-only', 'import --skip-refused -y', 'apply -y'].map(
    (command) => `${command} ${file} --from ${file.slice(2)} -n shop ${options}`,
  );

test.for([
  ['db/pin', 'a.yaml', 'db:\n  pin: hidden\nport: 1', '', 'db/pin.*--flatten'],
  ['db.pin', 'a.json', '{"db": {"pin": "hidden"}}', '', 'db.pin.*--flatten'],
  ['**/pin', 'a.yaml', 'users:\n- pin: hidden', '--flatten', 'users/0/pin.*restrict users'],
  ['db/login', 'a.yaml', 'db:\n  login: {pin: hidden}', '', 'db/login'],
  ['db', 'a.yaml', 'db:\n  pin: hidden', '--flatten', 'restricted value of db'],
  ['db.pin', 'a.yaml', 'db:\n  pin: hidden', '--flatten', 'restrict db/pin'],
  ['db__pin', 'a.yaml', 'db:\n  pin: hidden', '', 'db__pin'],
  ['url', 'a.yaml', 'url: &u postgres://a:hidden@h/d\nworker: *u', '', 'restricted value of url'],
  ['db', 'a.yaml', 'db: {password: hidden-1}\nreplica: {password: hidden-1, pool: 1}', '', 'restricted value of db'],
  ['PIN', 'a.env', 'PIN=hidden\nLOGIN=app/$PIN\nRUN=x$LOGIN', '', 'restricted value of PIN'],
  ['password', 'a.yaml', 'password: hidden-1\nlogin: app/hidden-1', '', 'restricted value of password'],
] as const)('a file cannot carry a value out of restricted=%s', async ([pattern, file, text, options, reason]) => {
  await ok(`policy set shop restricted=${pattern}`);
  write({ [file]: text });
  await expectStopped(commandsFor(file, options), reason);
  expect(await ok(`apply ${file} -n shop -y ${options}`)).toContain('No changes');
});

test('a rename, a promotion and a saved plan keep a value restricted', async () => {
  cli.api.put('shop', 'pin', 'hidden');
  cli.api.put('dev', 'port', '1');
  write({ 'a.env': 'code=hidden', 'b.yaml': 'db: {pin: hidden}' });
  await ok('plan b.yaml -n shop --out saved');
  await ok('policy set shop restricted=pin,db/pin');
  await expectStopped(['promote shop dev pin --dry-run', 'promote shop dev pin -y'], 'pin in shop');
  await expectStopped(['apply a.env -n shop --prune -y'], 'pin in shop');
  await expectStopped(['apply saved'], 'db/pin');
  expect(stored()).toEqual(expect.arrayContaining(['dev pin=hidden', 'shop code=hidden']));
});

test.for([
  ['shared', 'api', 'hidden'],
  ['api', 'shared', 'hidden-rotated'],
  ['vault', 'shared', 'hidden-rotated'],
] as const)('a restricted key does not move from %s to %s, nor back there by a revert', async ([from, to, value]) => {
  for (const namespace of ['shared', 'vault', 'api']) cli.api.put(`s/${namespace}`, 'port', '1');
  cli.api.put(`s/${from}`, 'pin', 'hidden');
  for (const policy of ['shared sharedWith=s', 'vault sharedWith=s', 'api inherits=s/shared,s/vault', `${from} restricted=pin`])
    await ok(`policy set s/${policy} --yes`);
  const commit = (holder: string): void => {
    for (const name of ['shared', 'vault', 'api']) write({ [`c/${name}.env`]: name === holder ? `port=1\npin=${value}` : 'port=1' });
  };
  const apply = 'apply c --documents --prefix s --prune -y';
  commit(to);
  await expectStopped([apply], `pin is restricted in s/${from}`);
  commit(from);
  await ok(`${apply} -m back`);
  await expectStopped([`revert s ${cli.api.entry(`s/${from}`, 'pin')?.version} -y`], `pin is restricted in s/${from}`);
  expect(stored()).toContain(`s/${to} pin=${value}`);
});

test('an override of a restricted value passes if it is known to be no copy', async () => {
  cli.api.put('s/shared', 'pin', 'hidden');
  for (const policy of ['shared sharedWith=s restricted=pin', 'a inherits=s/shared', 'b inherits=s/shared', 'c inherits=s/shared'])
    await ok(`policy set s/${policy} --yes`);
  write({ 'own.env': 'pin=1234', 'copy.env': 'pin=hidden' });
  expect(await ok('apply own.env -n s/a -y')).not.toContain('hidden');
  await ok('promote s/a s/c pin -y');
  const key = (await confman('keys create ci --role editor')).stdout;
  await expectStopped([`apply copy.env -n s/b -y --key ${key}`, 'apply copy.env -n s/b -y'], 'pin is restricted in s/shared');
});

test('an edited override of a restricted URL does not expose its password', async () => {
  cli.api.put('s/shared', 'db', 'postgres://app:hidden@db1/app');
  for (const policy of ['shared sharedWith=s restricted=db', 'a inherits=s/shared']) await ok(`policy set s/${policy} --yes`);
  write({ 'own.env': 'db=postgres://app:hidden@db2/app' });
  await expectStopped(['apply own.env -n s/a -y'], 'db is restricted in s/shared');
  // Only the run with the flag has written it.
  expect(cli.api.entries('s/a')).toMatchObject([{ revision: 1 }]);
});

test('changes that expose nothing new pass', async () => {
  cli.api.put('shop', 'app', 'password_length: 8\npool: 1\n', 'yaml');
  await ok('policy set shop restricted=**password**,db/*');
  write({
    'a.yaml': [
      'app: {password_length: 8, pool: 2, password_login: true, password: ""}',
      'db/host: db.internal',
      'ping: db.internal',
      'help: Start a value with {cipher} to encrypt it',
    ].join('\n'),
  });
  await ok('apply a.yaml -n shop -y');
  await ok('put shop URL known@old');
  write({ 'a.env': 'PASSWORD=known\nURL=$PASSWORD@new' });
  expect(await ok('apply a.env -n shop -y --overwrite shop')).toContain('1 added, 1 changed');
});

test.for([
  ['SOPS', 'a.env', `pin=${SOPS}`],
  ['Ansible Vault', 'a.yaml', 'pin: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3132\n'],
  ['Spring', 'a.properties', 'pin={cipher}682bc583f4641835'],
  ['Spring', 'a.yaml', "db:\n  pin: '{cipher}682bc583f4641835'"],
] as const)('a value that is encrypted with %s is stored only on purpose: %s', async ([tool, file, text]) => {
  cli.api.put('shop', 'pin', 'live');
  cli.api.put('prod', 'pin', 'live');
  write({ [file]: text });
  await expectStopped(commandsFor(file), tool, '--allow-encrypted');
  await expectStopped([`promote shop prod ${text.startsWith('db') ? 'db' : 'pin'} -y`], tool, '--allow-encrypted');
  await ok('policy set shop restricted=pin,db');
  const key = (await confman('keys create ci --role editor')).stdout;
  await ok(`apply ${file} -n shop -y`);
  // Without the reveal permission, the stored value may as well be the plain one.
  expect((await confman(`apply ${file} -n shop -y --key ${key}`)).stderr).toContain('--allow-encrypted');
});

test('a pipeline that cannot read a restricted value does not expose it by a rename', async () => {
  cli.api.put('shop', 'db/pin', 'hidden');
  await ok('policy set shop restricted=db/pin');
  const apply = `apply a.yaml --flatten -n shop --prune -y --key ${(await confman('keys create ci --role editor')).stdout}`;
  write({ 'a.yaml': 'db: {pin: hidden}\nmap: {pin: red}' });
  expect(await ok(apply)).toContain('1 added');
  write({ 'a.yaml': 'database: {pin: hidden}' });
  await expectStopped([apply], 'may be the restricted db/pin');
});

test.for([
  ['CDN_URL=https://cdn.example\nSORT_KEY=name', ''],
  ['CDN_URL=https://cdn.example\nMAP_PIN=red\n# confman-keep = DB_PIN', ''],
  ['MAP_PIN=red', '--keep DB_PIN'],
  ['MAP_PIN=red', '--allow-unrestricted-key MAP_PIN'],
] as const)('a pipeline adds %j beside restricted keys that end alike %s', async ([text, option]) => {
  for (const key of ['DATABASE_URL', 'STRIPE_KEY', 'DB_PIN']) cli.api.put('shop', key, 'hidden');
  await ok('policy set shop restricted=DATABASE_URL,STRIPE_KEY,DB_PIN');
  write({ 'a.env': text });
  const key = (await confman('keys create ci --role editor')).stdout;
  expect(await ok(`apply a.env -n shop --prune -y ${option} --key ${key}`)).toContain('shop: applied');
});

test('consent for one key does not cover another', async () => {
  await ok('policy set shop restricted=PIN');
  write({ 'a.env': 'PIN=hidden\nA=$PIN\nB=$PIN' });
  await expectStopped(['apply a.env -n shop -y --allow-unrestricted-key A'], 'B would show', "--allow-unrestricted-key 'shop/B'");
  expect(stored()).toHaveLength(3);
});

test('a deleted switch is no renamed secret, and a consumer that restricts everything blocks no plain key of its source', async () => {
  for (const namespace of ['s/shared', 's/api']) cli.api.put(namespace, 'ssl', 'true');
  for (const policy of ['shared sharedWith=s restricted=ssl', 'api inherits=s/shared restricted=**'])
    await ok(`policy set s/${policy} --yes`);
  write({ 'a.env': 'feature=true' });
  expect(await ok('apply a.env -n s/shared --prune -y')).toContain('1 added');
});

test('an exported file that was encrypted in place, or one with another kind of ciphertext, is not stored', async () => {
  cli.api.put('shop', 'pin', '{cipher}682bc583');
  await ok('export out -n shop');
  expect(await ok('apply out -n copy -y')).toContain('1 added');
  write({ 'out/pin': JSON.stringify({ data: SOPS, sops: { mac: SOPS } }) });
  for (const namespace of ['new', 'shop']) await expectStopped([`apply out -n ${namespace} -y`], 'SOPS', '--allow-encrypted');
  expect(stored()).toHaveLength(3);
});

test("an import of Spring's files stops at an encrypted property", async () => {
  write({ 'repo/shop.properties': 'pin={cipher}682bc583f4641835\n', 'repo/web.properties': 'port=1\n' });
  await expectStopped(['import repo --from spring -n config -y'], 'Spring', '--allow-encrypted');
  expect(stored()).toHaveLength(2);
});

test.for([
  ['', 'becomes empty'],
  ['${NONE:-hidden}', "uses a variable's default"],
  ['"hidden "', 'ends in white space'],
] as const)('a masked change to %j says that it %s', async ([value, hint]) => {
  cli.api.put('shop', 'PASSWORD', 'hidden-live');
  write({ 'a.env': `NONE=\nPASSWORD=${value}\nA=hidden\nTOKEN=\${A:-x}` });
  expect(await ok('plan a.env -n shop')).toContain(`~ PASSWORD (text, ${hint}): ********\n`);
  expect(await ok('plan a.env -n shop')).toContain('+ TOKEN (text): ********\n');
  for (const line of ['plan a.env -o json', 'import a.env --from env --dry-run']) expect(await ok(`${line} -n shop`)).toContain(hint);
});

test('a promotion says what kind of change a secret gets', async () => {
  cli.api.put('dev', 'TOKEN', '');
  cli.api.put('prod', 'TOKEN', '1', 'number');
  for (const flag of ['--dry-run', '-y']) expect(await ok(`promote dev prod TOKEN ${flag}`)).toContain('number -> text, becomes empty');
});
