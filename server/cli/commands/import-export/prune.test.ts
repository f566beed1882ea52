import { existsSync, readFileSync } from 'node:fs';
import { beforeEach, describe, expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const ALL = ['shop/prod db/password=hunter2', 'shop/prod host=db'];

beforeEach(() => {
  cli.api.put('shop/prod', 'host', 'db');
  cli.api.put('shop/prod', 'db/password', 'hunter2');
});

describe('an empty file', () => {
  test.each(['env', 'properties', 'ini', 'toml', 'json', 'yaml'])('deletes nothing as .%s', async (format) => {
    write({ [`zero.${format}`]: '', [`blank.${format}`]: '\ufeff \r\n' });
    for (const line of [`apply zero.${format} --prune`, `import --from ${format} blank.${format} --prune`]) {
      const { code, stderr } = await confman(`${line} -n shop/prod -y`);
      expect(`${code} ${stderr}`).toMatch(/^1 [^]*(?:empty|nothing in it)/);
    }
    expect(stored()).toEqual(ALL);
  });

  test('deletes nothing beside another file of its namespace', async () => {
    write({ 'c/prod.yaml': 'host: other\n', 'c/prod.env': '' });
    expect((await confman('apply c --documents --prefix shop --prune -y')).stderr).toContain('c/prod.env: the file is empty');
    expect(stored()).toEqual(ALL);
  });

  test('is accepted where it deletes nothing, and a comment empties a namespace on purpose', async () => {
    write({ 'zero.env': '', 'none.env': '# no entries\n' });
    for (const line of ['zero.env -n shop/prod', 'zero.env -n shop/new --prune'])
      expect([(await confman(`apply ${line} -y`)).code, stored()], line).toEqual([0, ALL]);
    expect([(await confman('apply none.env -n shop/prod --prune -y')).code, stored()]).toEqual([0, []]);
  });
});

describe('restricted entries', () => {
  beforeEach(() => confman('policy set shop restricted=db/password'));
  const editor = async () => ({ env: { CONFMAN_KEY: (await confman('keys create app --role editor')).stdout.trim() } });

  test.each([
    ['out -n shop/prod', 'out -n shop/prod'],
    ['out --prefix shop', 'out --prefix shop'],
    ...['env', 'properties', 'json', 'yaml'].map((format) => [`e.${format} -n shop/prod --format ${format}`, `e.${format} -n shop/prod`]),
    ['e.yaml -n shop/prod --format yaml --plain', 'e.yaml -n shop/prod'],
  ])('that export %s skips are named, and outlive a prune by an administrator', async (from, to) => {
    const exported = await confman(`export ${from} --skip-restricted`, await editor());
    expect(exported.stdout).toMatch(/skipped {2}shop\/prod {2}db\/password.*\n1 written.* 1 skipped/);
    await confman('put shop/prod added x');
    expect((await confman(`apply ${to} --prune -y`)).stdout).toContain('kept, as the files or --keep ask: db/password');
    expect(stored()).toEqual(ALL);
  });

  test('are recorded without changing a last value that ends with an empty line', async () => {
    await confman('put shop/prod motd -', { stdin: 'hello\n\n' });
    await confman('export e.yaml -n shop/prod --format yaml --skip-restricted', await editor());
    expect((await confman('plan e.yaml --prune -n shop/prod')).stdout).toMatch(/kept.*db\/password\nNo changes: 2 unchanged/);
  });

  test('that a caller cannot read are pruned only with --prune-restricted', async () => {
    const plain = await editor();
    const exported = await confman('export -n shop/prod --format json --plain --skip-restricted', plain);
    expect(exported.stderr).toMatch(/db\/password[^]*--keep/);
    expect(JSON.parse(exported.stdout)).toEqual({ host: 'db' });
    write({ 'e.json': exported.stdout });
    for (const line of ['apply e.json --prune', 'import --from json e.json --prune'])
      expect((await confman(`${line} -n shop/prod -y`, plain)).stdout).toMatch(/--prune-restricted.*: db\/password/);
    expect(stored()).toEqual(ALL);
    await confman('apply e.json -n shop/prod --prune --prune-restricted -y', plain);
    expect(stored()).toEqual(['shop/prod host=db']);
  });

  test('leave no outdated file in an earlier export, and no record once they are exported again', async () => {
    await confman('export out -n shop/prod');
    expect((await confman('export out -n shop/prod --force --skip-restricted')).stdout).not.toContain('no longer exists');
    expect(existsSync(cli.path('out/db%2Fpassword'))).toBe(false);
    await confman('export out -n shop/prod --force');
    expect(JSON.parse(readFileSync(cli.path('out/.confman.json'), 'utf8'))).toEqual({
      format: 'confman-export-2',
      scope: 'namespace shop/prod',
      files: { host: {}, 'db%2Fpassword': { key: 'db/password', restricted: true } },
    });
  });
});

test.each([
  ['# confman-keep = db/*\nhost: db\n', ''],
  ['host: db\r\n# confman-keep = "db/password"\r\n', ''],
  ['host: db\n', '--keep other --keep **password'],
  ['host: db\n', '--keep shop/prod/db/password'],
])('pruning keeps a key for %j %s', async (text, option) => {
  cli.api.put('shop/dev', 'old', 'x');
  write({ 'c/prod.yaml': text });
  expect((await confman(`apply c --documents --prefix shop --prune -y ${option}`)).code).toBe(0);
  expect(stored()).toEqual(ALL);
});

test('a keep comment is no description, and a pattern that matches nothing is reported', async () => {
  write({ 'e.env': '# confman-keep = db/pasword\nhost=db\n' });
  const { stdout } = await confman('plan e.env -n shop/prod --prune --keep *password');
  expect(stdout).toContain('e.env:1: db/pasword: no entry matches');
  expect(stdout).toContain('--keep *password: no entry matches');
  expect(stdout).toContain('0 to change, 1 to delete');
});

test.each([
  ['plan', '--prune'],
  ['apply -y', '--prune'],
  ['import -y --from env', '--prune'],
])('%s warns that the options of a prune have no effect without %s', async (command, flag) => {
  write({ 'e.env': 'host=db\n' });
  const line = `${command} e.env -n shop/prod --keep db/* --prune-restricted`;
  const { code, stderr } = await confman(line);
  expect([code, stderr]).toEqual([
    0,
    `confman: --keep has no effect without ${flag}\nconfman: --prune-restricted has no effect without ${flag}\n`,
  ]);
  expect((await confman(`${line} ${flag}`)).stderr).toBe('');
});
