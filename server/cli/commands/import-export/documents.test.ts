/** Exports that are applied again, and the files around them. */
import { chmodSync, statSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';
import { apiKey } from '../../testing/test-node.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const PLAN = 'plan c --documents --prefix shop --prune --exit-code';
const modeOf = (path: string): number => statSync(cli.path(path)).mode & 0o777;

test.each(['', '--plain', '--plain --skip-restricted', ...['env', 'json', 'properties', 'toml', 'ini'].map((name) => `--format ${name}`)])(
  'the plan of export --documents %s is empty',
  async (options) => {
    for (const namespace of ['shop', 'shop/prod', 'shop/prod/eu', 'shop/example', 'shopping']) cli.api.put(namespace, 'db/tag', '123');
    cli.api.put('shop/prod', 'pool', '20', 'number');
    await confman('policy set shop restricted=pool');
    const { code, stderr } = await confman(`export c --documents --prefix shop ${options}`);
    expect([code, stderr]).toEqual([0, expect.stringContaining('left out shop itself')]);
    expect(await confman(PLAN)).toMatchObject({ code: 0 });
    expect((await confman('export c --documents')).stderr).toContain('--force');
  },
);

test('the usual other files of a repository are left out, but a mistyped extension is refused', async () => {
  cli.api.put('shop/prod', 'a', 'x');
  cli.api.put('shop/example', 'a', 'from an earlier release');
  for (const name of ['README.md', 'LICENSE', '.sops.yaml', '.env.example', 'prod/.env.sample', '.envrc', '.circleci/config.yml'])
    write({ [`c/${name}`]: 'b=1' });
  write({ 'c/.env.prod': 'a=x' });
  expect(await confman(PLAN)).toMatchObject({ code: 0 });
  write({ 'c/dev.ymal': 'a: 1' });
  expect((await confman(PLAN)).stderr).toContain('c/dev.ymal: its name is not');
});

test.each([
  ['c --prefix shop', 'c/prod/pin'],
  ['c --prefix shop --documents', 'c/prod.yaml'],
  ['p.env -n shop/prod --format env', 'p.env'],
])('export %s keeps secrets private, and warns in a git work tree', async (line, file) => {
  cli.api.put('shop/prod', 'pin', '1234');
  await confman('policy set shop secret=pin');
  expect([(await confman(`export ${line}`)).stderr, modeOf(file)]).toEqual(['', 0o600]);
  write({ '.git/HEAD': '' });
  chmodSync(cli.path(file), 0o644);
  expect([(await confman(`export ${line} --force`)).stderr, modeOf(file)]).toEqual([expect.stringContaining('git work tree'), 0o600]);
  await confman('policy set shop secret=other --yes');
  chmodSync(cli.path(file), 0o644);
  expect([(await confman(`export ${line} --force`)).stderr, modeOf(file)]).toEqual(['', 0o644]);
});

test('a resolved variable has the value of the nearest namespace, as in run', async () => {
  for (const key of ['DB_HOST', 'LOG_LEVEL', 'REGION']) cli.api.put('shop/shared', key, 'shared');
  for (const key of ['db/host', 'log_level']) cli.api.put('shop/api', key, 'own');
  await confman('policy set shop/shared sharedWith=shop --yes');
  await confman('policy set shop/api inherits=shop/shared');
  const line = 'export -n shop/api --format env --resolved';
  const { stdout } = await confman(line);
  expect(parseEnv(stdout)).toEqual({ DB_HOST: 'own', DB_HOST_2: 'own', LOG_LEVEL: 'own', log_level: 'own', REGION: 'shared' });
  const headers = { authorization: `Bearer ${apiKey}` };
  expect(await (await fetch(`${cli.api.url}/api/v1/namespaces/shop%2Fapi/resolved?format=env`, { headers })).text()).toBe(stdout);
  await confman('policy set shop/api restricted=db/host');
  expect((await confman(`${line} --skip-restricted`)).stdout).not.toContain('DB_HOST=');
});

test("of Spring's dotted and nested forms, the last one counts", async () => {
  write({ 'a.yml': 'a.b: 1\na:\n  b: 2\n' });
  await confman('apply a.yml -n app --spring-profile default -y');
  expect(stored()).toEqual(['app a.b=2']);
});

test.each([
  ['yaml', 'a.io/probe: {b: 1}\nc: {d: 1}'],
  ['json', '{"a.io/probe": {"b": 1}, "c": {"d": 1}}'],
  ['toml', '"a.io/probe".b = 1\nc.d = 1'],
])('a flattened name with the separator gets a note in %s', async (format, stdin) => {
  const { stdout } = await confman(`plan - --from ${format} -n app --flatten`, { stdin });
  expect(stdout.match(/another --separator/g)).toHaveLength(1);
});

test('import takes the format from the extension, and stores all of the file or nothing', async () => {
  cli.api.put('app', 'port', '80', 'number');
  write({ 'bad.env': 'b=1\nport=8O', 'app.env': 'a=1' });
  for (const file of ['bad.env', 'app.env']) await confman(`import ${file} -n app -y`);
  expect(stored()).toEqual(['app a=1', 'app port=80']);
});
