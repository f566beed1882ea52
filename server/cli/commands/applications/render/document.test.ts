/** Tests `--document` of `run` and `render`. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CliFixture } from '../../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write } = cli;
const read = (name: string): string => readFileSync(cli.path(name), 'utf8');

async function ok(line: string): Promise<string> {
  const { code, stdout, stderr } = await confman(line);
  expect(code, `${line}\n${stderr}`).toBe(0);
  return stdout;
}

/** Makes `app/prod`, which inherits from `app/base`. */
async function layers(base: string, prod: string, options = '--flatten'): Promise<void> {
  write({ 'in/base.yaml': base, 'in/prod.yaml': prod });
  await ok(`import in --documents --prefix app ${options}`);
  await ok('policy set app/base sharedWith=app/* --yes');
  await ok('policy set app/prod inherits=app/base');
}

test('has the bytes of an export, in every format and shape', async () => {
  await layers(
    'hosts: {"0": x}\ndb: {host: a, pool: 1.10}\nlog: {Level: info, tags: [a]}\n',
    'db: {host: "b c", debug: no}\nlog: {level: "8"}\n',
  );
  for (const [file, format, shape] of [
    ['a.yml', 'yaml --structured', ''],
    ['a.yaml', 'yaml', '--unflatten --lists index'],
    ['a.json', 'json', '--unflatten --separator b'],
    ['a.toml', 'toml', '--unflatten'],
    ['a.ini', 'ini', '--dialect php'],
    ['a.cnf', 'ini --dialect mysql', ''],
    ['.env', 'env', ''],
    ['a.properties', 'properties', ''],
  ]) {
    await ok(`render -n app/prod --once --document ${file} ${shape}`);
    expect(read(file!), file).toBe(await ok(`export -n app/prod --resolved --format ${format} ${shape}`));
  }
  expect(statSync(cli.path('a.yml')).mode & 0o777).toBe(0o600);
});

test.each([
  ['a: {b: 1, c: {d: 2}}', 'a: false', { a: false }],
  ['a:\n  # first\n  - b: 1\nc: ["d: 1"]', 'a: {b: 2}\nc: {d: 2}', { a: { b: 2 }, c: { d: 2 } }],
  ['a: {b: 1}', 'a: {}', { a: { b: 1 } }],
  ['a: no\nb: {}\nc: [1]', 'a: {x: 1}\nb: {x: 2}\nc: {x: 3}', { a: { x: 1 }, b: { x: 2 }, c: { x: 3 } }],
])('%j with the override %j is merged', async (base, prod, expected) => {
  await layers(base, prod);
  for (const namespaces of ['-n app/prod', '-n app/base -n app/prod --own'])
    expect(JSON.parse(await ok(`render ${namespaces} --document - --format json --unflatten`))).toEqual(expected);
  expect(JSON.parse(await ok('export -n app/prod --resolved --format json --unflatten'))).toEqual(expected);
});

test('keeps a value beside the keys below it where the program reads both, or the value has other members', async () => {
  await layers('level.org: INFO\ndb: {host: a, port: 1}', 'level.org.web: WARN\ndb/host: b', '');
  const written = async (separator: string): Promise<unknown> =>
    JSON.parse(await ok(`render -n app/prod --document - --format json --unflatten --separator ${separator}`));
  expect(await written('.')).toMatchObject({ level: { org: 'INFO', 'org.web': 'WARN' } });
  expect(await written('/')).toMatchObject({ db: { port: 1 }, 'db/host': 'b' });
});

test('a value that the format cannot hold keeps all old files, and is named', async () => {
  cli.api.put('a', 'v', '1');
  write({ t: '{{ config.v }}' });
  const render = `render -n a --once t:f --document 'a.toml:echo x >> ${cli.path('reloads')}'`;
  await ok(render);
  await ok(render);
  cli.api.put('a', 'v', '2');
  cli.api.put('a', 'smtp', 'null', 'json');
  const { code, stderr } = await confman(render);
  expect([code, read('f'), read('a.toml'), read('reloads')]).toEqual([1, '1', 'v = "1"\n', 'x\n']);
  expect(stderr).toContain('a.toml: smtp: TOML cannot hold null');
  expect([(await confman('run -n a --once --document b.toml -- /bin/sh -c :')).code, existsSync(cli.path('b.toml'))]).toEqual([125, false]);
});

test('--check shows the changed lines without secrets, and --skip-restricted leaves keys out', async () => {
  cli.api.put('a', 'db/host', 'h');
  cli.api.put('a', 'db/password', 'hunter2-old');
  await ok('render -n a --once --document a.yaml --unflatten');
  cli.api.put('a', 'db/password', 'hunter2-new');
  cli.api.put('a', 'port', '80', 'number');
  const { code, stdout } = await confman('render -n a --check --document a.yaml --unflatten');
  expect([code, stdout.includes('hunter2'), stdout]).toEqual([1, false, expect.stringContaining('+port: 80')]);
  await ok('policy set a restricted=db/password');
  expect(await ok('render -n a --skip-restricted --document - --format yaml --unflatten')).toBe('db:\n  host: h\nport: 80\n');
});

test.each([
  ['', 'name a template'],
  ['--document a.conf', 'its name tells no format'],
  ['--document a.env --unflatten', '--unflatten does not work with env'],
  ['--document a.json --separator .', '--separator works only with --unflatten'],
  ['t:f --unflatten', '--unflatten works only with --document'],
  ['t:a.json --document a.json', 'named twice'],
])('render %s is refused', async (options, message) => {
  expect(await confman(`render -n a ${options}`)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) as unknown });
});
