import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write } = cli;
const values = (namespace = 'app'): Readonly<Record<string, string>> =>
  Object.fromEntries(cli.api.entries(namespace).map(({ key, value }) => [key, (value ?? '').replaceAll(/\n */g, '')]));

const SPRING = `server:
  port: 8080
  max-header-size: 8KB
app:
  hosts:
    - name: a
    - name: b
logging.level:
  org: INFO
  org.hibernate: WARN
---
spring:
  config.activate.on-profile: prod & !eu
server.port: 80
server.maxHeaderSize: 16KB
app.hosts:
  - name: p
---
spring.profiles: dev, test
debug: true
`;

const MY_CNF = `[client]
port = 3306 #default

[mysqld]
skip-networking
sql_mode =
datadir = "C:\\\\data dir" # quoted
replicate-do-db = a
replicate-do-db = b

!includedir /etc/mysql/conf.d/
`;

const PHP_INI = `[PHP]
display_errors = Off
error_reporting = E_ALL & ~E_DEPRECATED
extension=curl
;extension=ftp
extension=gd
memory_limit = 128M

[Session]
session.cookie_samesite = "None"
session.save_path = "2;/var/lib/php"
`;

/** Applies a file, exports it with the same options, expects an empty plan for the export, and returns its text. */
async function roundTrip(file: string, text: string, options: string, exportOptions: string): Promise<string> {
  write({ [file]: text });
  expect(await confman(`apply ${file} -n app -y ${options}`.trim())).toMatchObject({ code: 0 });
  const exported = await confman(`export -n app ${exportOptions}`);
  expect(exported).toMatchObject({ code: 0, stderr: '' });
  write({ [file]: exported.stdout });
  expect(await confman(`plan ${file} -n app --prune --exit-code ${options}`.trim())).toMatchObject({ code: 0 });
  return exported.stdout;
}

test("Spring's profiles are merged, and lists are replaced as a whole", async () => {
  write({ 'application.yml': SPRING });
  expect((await confman('plan application.yml -n app')).stderr).toContain('--spring-profile');
  expect((await confman('plan application.yml -n app --spring-profile prd')).stdout).toContain('no document names the profile prd');
  expect(
    await roundTrip('application.yml', SPRING, '--spring-profile prod', '--format yaml --unflatten --separator . --lists brackets'),
  ).toBe(
    'app:\n  hosts:\n    - name: p\nlogging:\n  level:\n    org: INFO\n    org.hibernate: WARN\nserver:\n  maxHeaderSize: "16KB"\n  port: 80\n',
  );
  expect(values()).toMatchObject({ 'app.hosts[0].name': 'p', 'server.port': '80' });
});

test("the arrays of .NET's settings are flattened by index", async () => {
  const settings = { Hosts: Array.from({ length: 12 }, (_, at) => `h${at}`), Log: { 'A.B': 'Warning', Sinks: [{ Args: null }], Tags: [] } };
  const shape = '--separator __ --lists index';
  const text = await roundTrip('appsettings.json', JSON.stringify(settings), `--flatten ${shape}`, `--format json --unflatten ${shape}`);
  expect(JSON.parse(text)).toEqual(settings);
  expect(values()).toMatchObject({ Hosts__11: 'h11', Log__Sinks__0__Args: 'null', Log__Tags: '[]' });
});

test.each(['', '--from ini'])('my.cnf keeps switches, repeated options and includes: %j', async (options) => {
  expect(await roundTrip('my.cnf', MY_CNF, options, '--format ini')).toBe(
    '[client]\nport = 3306\n\n[mysqld]\ndatadir = C:\\data dir\nreplicate-do-db = a\nreplicate-do-db = b\nskip-networking\nsql_mode =\n\n!includedir /etc/mysql/conf.d/\n',
  );
});

test('php.ini keeps every extension, and the quotes that PHP needs', async () => {
  write({ 'php.ini': PHP_INI });
  const { code, stdout, stderr } = await confman('apply php.ini -n app --yes');
  expect([code, values(), stdout + stderr]).toEqual([
    1,
    {},
    expect.stringMatching(/php.ini:6: .*repeats the name of line 4.*--dialect .*php/),
  ]);
  expect(await roundTrip('php.ini', PHP_INI, '--dialect php', '--format ini --dialect php')).toBe(
    PHP_INI.replace(/extension=curl[^]*gd/, 'extension = "curl"\nextension = "gd"'),
  );
});

test.each([
  ['yaml', 'db:\n  # per node\n  pool: 1.10\n  hosts: [a, b]\nnone:\n', '--structured'],
  ['json', '{\n  "hosts": [\n    1.10\n  ]\n}\n', '--structured'],
  ['toml', 'id = 12345678901234567\n\n[db]\npool = { max = 1.10 }\nhosts = ["a"]\n\n[[db.replicas]]\n"a b" = true\n', ''],
])('maps and lists of %s stay maps and lists', async (format, text, option) => {
  expect(await roundTrip(`app.${format}`, text, '', `--format ${format} ${option}`.trim())).toBe(text);
});

test('an export refuses what the format cannot hold, and warns of what an import would change', async () => {
  cli.api.put('app', 'db', 'pool: ~\n', 'yaml');
  expect(await confman('export -n app --format toml')).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('db: TOML cannot hold null') as string,
  });
  expect((await confman('export -n app --format ini --dialect git')).stderr).toContain('db: git cannot hold this key');
  expect(await confman('export -n app --format json --structured')).toMatchObject({
    stdout: '{\n  "db": {\n    "pool": null\n  }\n}\n',
    stderr: expect.stringMatching(/^warning: .* 1 of its entries: db\n$/) as string,
  });
});

test('a folder of documents takes the same options', async () => {
  write({ 'config/db.cnf': '[mysqld]\nskip-networking\n', 'config/web.ini': '[PHP]\nextension=gd\n', 'config/api.json': '{"a": [1]}' });
  await confman('apply config --documents -y --dialect php --flatten --lists index');
  expect(['db', 'web', 'api'].map(values)).toEqual([{ 'mysqld/skip-networking': 'true' }, { 'PHP/extension': '["gd"]' }, { 'a/0': '1' }]);
});

test('one type is changed by name, and the others are kept', async () => {
  cli.api.put('app', 'timeout', '30', 'number');
  cli.api.put('app', 'db', '{"pool": 5}', 'json');
  write({ 'app.env': 'timeout=30s\ndb={}\n' });
  expect((await confman('apply app.env -n app -y')).stderr).toContain('--retype-key');
  expect((await confman('apply app.env -n app -y --retype-key timeout')).stdout).toContain('timeout (number -> text)');
  expect(cli.api.entries('app').map(({ type }) => type)).toEqual(['json', 'text']);
});

test('a misplaced annotation gets a note even if nothing changes', async () => {
  cli.api.put('app', 'db/host', 'db1');
  cli.api.put('app', 'region', 'eu');
  write({ 'app.env': (await confman('export -n app --format env')).stdout.replace('DB_HOST=db1\n', '') });
  expect((await confman('apply app.env -n app -y')).stdout).toMatch(/^note: app.env:1: this annotation is ignored.*\nNo changes/);
  expect(values()).toEqual({ 'db/host': 'db1', region: 'eu' });
});

test.each([
  ['plan a.json -n app --lists index', '--lists works only with --flatten'],
  ['plan a.json -n app --dialect git', '--dialect works only with INI'],
  ['plan a.json -n app --spring-profile prod', 'only with YAML and properties'],
  ['plan a.json -n app --from yaml --spring-profile prod --flatten --separator /', '--separator does not work with --spring-profile'],
  ['plan . --dialect git', '--dialect works only with --from or --documents'],
  ['export -n app --format env --unflatten', '--unflatten does not work with env'],
  ['export -n app --format json --separator .', '--separator works only with --unflatten'],
  ['export out --structured', '--structured works only with --format'],
])('%s is refused', async (line, message) => {
  write({ 'a.json': '{}' });
  expect(await confman(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) as string });
});
