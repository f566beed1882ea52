/** Secrets that an export or another system marks. No command here has a terminal. */
import { readFileSync, writeFileSync } from 'node:fs';
import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';
import { apiKey } from '../../testing/test-node.ts';

const cli = new CliFixture();
const { write, stored } = cli;
/** Neither this value nor any key here looks like a credential. */
const SECRET = 'plum';
const VAULT = JSON.stringify({ request_id: '1', data: { license: SECRET } });
const MANIFESTS = `apiVersion: v1
kind: List
items:
  - {kind: Secret, metadata: {name: a}, data: {license: ${btoa(SECRET)}}}
  - {kind: ConfigMap, metadata: {name: b}, data: {level: debug}}
`;

async function run(line: string, code = 0): Promise<string> {
  const result = await cli.confman(line);
  const output = result.stdout + result.stderr;
  expect(output, line).not.toContain(SECRET);
  expect(result.code, `${line}: ${output}`).toBe(code);
  return output;
}

async function followAdvice(output: string): Promise<void> {
  await run(/policy set \S+ 'restricted=.*'$/m.exec(output)?.[0] ?? output);
}

const storedIn = (namespace: string): readonly string[] => stored().filter((line) => line.startsWith(`${namespace} `));

async function fillProduction(): Promise<void> {
  cli.api.put('pay/prod', 'app/license', SECRET);
  cli.api.put('pay/prod', 'level', 'debug');
  await run('policy set pay/prod restricted=app/license');
}

test.for([
  ['out --format json', 'out --from json'],
  ['out --format yaml', 'out --from yaml'],
  ['out --format env', 'out --from env'],
  ['out --format toml --unflatten', 'out --from toml'],
  ['out --format yaml --unflatten', 'out --from yaml --flatten'],
  ['out', 'out'],
])('a value that a policy masks stays masked in the plan of its export: %s', async ([target, source]) => {
  cli.api.put('pay/prod', 'app/license', SECRET);
  cli.api.put('pay/prod', 'level', 'debug');
  await run('policy set pay/prod secret=app/license');
  await run(`export ${target} -n pay/prod`);
  expect(readFileSync(cli.path(source === 'out' ? 'out/app%2Flicense' : 'out'), 'utf8')).toContain(SECRET);
  expect(await run(`plan ${source} -n pay/qa --out plan`)).toContain('"debug"');
  await run('apply plan');
  expect(storedIn('pay/qa').join()).toContain(SECRET);
});

test.for([
  ['out.json -n pay/prod --format json', 'out.json'],
  ['out.yaml -n pay/prod --format yaml', 'out.yaml'],
  ['out.env -n pay/prod --format env', 'out.env'],
  ['out.properties -n pay/prod --format properties', 'out.properties'],
  ['out.yaml -n pay/prod --format yaml --plain', 'out.yaml'],
  ['out.yaml -n pay/prod --format yaml --unflatten', 'out.yaml'],
  ['out.toml -n pay/prod --format toml --unflatten', 'out.toml --flatten --separator .'],
  ['out.ini -n pay/prod --format ini --dialect php', 'out.ini --dialect php'],
  ['out -n pay/prod', 'out'],
] as const)('the restricted value of export %s needs a restricted key', async ([target, source]) => {
  await fillProduction();
  await run(`export ${target}`);
  await run(`plan ${source} -n pay/staging -o json`, 1);
  await run(`import ${source} -n pay/staging --allow-unrestricted`, 1);
  const output = await run(`apply ${source} -n pay/staging --yes`, 1);
  expect(storedIn('pay/staging')).toEqual([]);
  await followAdvice(output);
  expect(await run(`apply ${source} -n pay/staging --yes`)).toContain('debug');
  expect(storedIn('pay/staging').join()).toContain(SECRET);
  expect(await run('export -n pay/staging --format env --skip-restricted')).toContain('level=debug');
});

test.for(['', '--documents'])('a folder of several namespaces keeps its secrets: %s', async (layout) => {
  await fillProduction();
  await run(`export out --prefix pay ${layout}`);
  expect(await run(`import out --prefix copy ${layout}`, 1)).toContain('declared as secret by its export, but not restricted: app/license');
  expect(await run(`apply out --prefix pay ${layout} --yes`)).toContain('No changes');
});

test('a whole export does not become one readable entry', async () => {
  await fillProduction();
  await run('export out --prefix pay --documents');
  expect(await run('import out -n copy', 1)).toContain('prod.yaml is a whole export with restricted values');
  expect(storedIn('copy')).toEqual([]);
});

test('an inherited value is marked if its source restricts it, by the API too', async () => {
  for (const key of ['license', 'masked']) cli.api.put('base', key, SECRET);
  cli.api.put('app', 'level', 'debug');
  await run('policy set base restricted=license secret=masked sharedWith=app --yes');
  await run('policy set app inherits=base');
  const { stdout } = await cli.confman('export -n app --format env --resolved');
  expect(stdout.match(/^# confman-.*/gm)).toEqual(['# confman-restricted = "license"', '# confman-masked = "masked"']);
  const headers = { authorization: `Bearer ${apiKey}` };
  expect(await (await fetch(`${cli.api.url}/api/v1/namespaces/app/resolved?format=env`, { headers })).text()).toBe(stdout);
});

test.for([
  ['out.yaml', '--from yaml'],
  ['vault.json', '--from vault'],
] as const)('a saved plan of %s has no secret, and reads it again', async ([file, options]) => {
  await fillProduction();
  await run('export out.yaml -n pay/prod --format yaml');
  write({ 'vault.json': VAULT });
  await run('policy set copy restricted=**license');
  await run(`plan ${file} ${options} -n copy --out saved`);
  expect(readFileSync(cli.path('saved'), 'utf8')).not.toContain(SECRET);
  expect(await run('apply saved', 2)).toContain(`repeat --secrets-from '${file}'`);
  await run(`apply saved --secrets-from ${file}`);
  expect(storedIn('copy').join()).toContain(SECRET);
});

test.for([
  ['vault.json --from vault', 'vault/license'],
  ['vault.json', 'license'],
  ['list.yaml --from kubernetes', 'a/license'],
  ['list.yaml', 'a/license'],
  ['nacos.zip --from nacos', 'G/cipher-aes-license'],
] as const)('a secret of %s needs a restricted key, or consent', async ([source, key]) => {
  write({ 'vault.json': VAULT, 'list.yaml': MANIFESTS });
  writeFileSync(cli.path('nacos.zip'), zipSync({ 'G/cipher-aes-license': strToU8(SECRET), 'G/level': strToU8('debug') }));
  await run(`plan ${source} -n shop -o json`, 1);
  const output = await run(`import ${source} -n shop --skip-refused`, 1);
  expect(output).toContain(`not restricted: ${key};`);
  expect(stored()).toEqual([]);
  await followAdvice(output);
  await run(`apply ${source} -n shop --yes`);
  await run(`apply ${source} -n open --yes --allow-unrestricted --secrets ${source.split(' ')[0]}`, 1);
  await run(`apply ${source} -n open --yes --allow-unrestricted-key ${key}`);
  expect(stored()).toEqual(expect.arrayContaining([`shop ${key}=${SECRET}`, `open ${key}=${SECRET}`]));
});

test.for([`kind: Secret\napiVersion: v1\nstringData:\n  license: *${SECRET}\n`, `license: *${SECRET}\n# confman-restricted = "license"\n`])(
  'an error does not quote a file with secrets: %j',
  async (text) => {
    write({ 'a.yaml': text });
    expect(await run('plan a.yaml -n shop', 1)).toContain('Details could show a secret');
  },
);

test('a comment describes no restricted key, but an export keeps its description', async () => {
  await run('policy set shop restricted=license');
  write({ 'a.env': `# was ${SECRET}\nlicense=new\n# How much is logged\nlevel=debug\n` });
  await run('apply a.env -n shop/prod --yes');
  expect(cli.api.entries('shop/prod').map(({ description }) => description)).toEqual(['How much is logged', undefined]);
  write({ 'a.env': '# confman: {"description":"From sales"}\nlicense=new\n' });
  await run('apply a.env -n shop/prod --yes');
  await run('export out.env -n shop/prod --format env');
  await run('import out.env -n shop/dev');
  expect(cli.api.entry('shop/dev', 'license')).toMatchObject({ description: 'From sales' });
});

test('the exports of earlier releases have no marks, and import as before', async () => {
  write({
    'a.json': '{\n  "confman": 1,\n  "namespace": "a",\n  "entries": [{ "key": "db/pool", "type": "number", "value": "5" }]\n}\n',
    'a.yaml': 'confman: 1\nnamespace: b\nentries:\n  - key: db/pool\n    type: number\n    value: "5"\n# confman-keep = "pin"\n',
    'a.env': '# confman: {"key":"db/pool","type":"number"}\nDB_POOL=5\n',
    'a.properties': '# confman: {"key":"db/pool","type":"number"}\ndb/pool=5\n',
    'tree/.confman.json': '{"format": "confman-export-2", "scope": "all", "files": {"e/db%2Fpool": {"key": "db/pool", "type": "number"}}}',
    'tree/e/db%2Fpool': '5',
  });
  for (const source of ['a.json', 'a.yaml', 'a.env -n c', 'a.properties -n d', 'tree']) await run(`import ${source}`);
  for (const name of ['a', 'b', 'c', 'd', 'e'])
    expect(cli.api.entries(name)).toMatchObject([{ key: 'db/pool', type: 'number', value: '5' }]);
});
