import { readFileSync, symlinkSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture({ settings: { valueBytesMax: 100 } });
const { confman, write, stored } = cli;
const consul = JSON.stringify(['shop/db', 'top'].map((key) => ({ key, flags: 0, value: btoa('test') })));

test('an entry keeps its type, and a value that is invalid for it is refused', async () => {
  cli.api.put('shop', 'debug', 'true', 'boolean');
  cli.api.put('shop', 'pool.json', '{}', 'json');
  write({ 'tree/shop/debug': 'false\n', 'tree/shop/pool.json': '{\n<<<<<<< HEAD\n', 'a.env': 'A=1\ndebug=no\n' });
  expect((await confman('import tree -y')).code).toBe(1);
  expect((await confman('import --from env a.env -n shop -y')).stderr).toContain("a.env:2: debug: not valid for the entry's type");
  expect(stored()).toEqual(['shop debug=false', 'shop pool.json={}']);
  expect(cli.api.entries('shop').map(({ type }) => type)).toEqual(['boolean', 'json']);
  expect((await confman('import --from env a.env -n shop -y --retype')).stdout).toContain('change  shop  debug  boolean -> text');
});

test('--from obeys --prefix, and reads standard input', async () => {
  cli.api.put('shop', 'db', 'live');
  expect((await confman('import --from consul - --prefix sandbox -y', { stdin: consul })).code).toBe(0);
  const document = (await confman('export -n shop --format json')).stdout;
  expect((await confman('import --from json - --prefix copy', { stdin: document })).code).toBe(0);
  expect(stored()).toEqual(['copy/shop db=live', 'sandbox top=test', 'sandbox/shop db=test', 'shop db=live']);
});

test('a dry run finds sizes and permissions, and --from then stores nothing', async () => {
  write({ 'a.env': `A=1\nB=${'x'.repeat(101)}\n`, 'tree/mine/a': '1', 'tree/other/a': '1' });
  expect((await confman('import --from env a.env -n shop --dry-run')).stdout).toMatch(/refused {2}B \(a.env:2\): .*value-too-large/);
  expect((await confman('import --from env a.env -n shop')).code).toBe(1);
  const key = (await confman('keys create ci --role editor --scope mine')).stdout;
  expect((await confman(`import tree --dry-run --key ${key}`)).stdout).toMatch(/refused {2}other\/a: .*forbidden.*\n1 new/);
  expect(stored()).toEqual([]);
});

test('--prune makes a rename one version, and names namespaces that have no folder', async () => {
  cli.api.put('p/app', 'old', '1');
  cli.api.put('p/gone', 'k', '1');
  write({ 'tree/app/new': '1' });
  expect((await confman('import tree --prefix p --prune --dry-run --exit-code')).code).toBe(8);
  expect((await confman('import tree --prefix p --prune -y')).stdout).toContain('p/gone: this namespace has no files');
  expect(stored()).toEqual(['p/app new=1', 'p/gone k=1']);
  const version = cli.api.entry('p/app', 'new')?.version;
  expect(JSON.parse((await confman('deleted p/app -o json')).stdout)).toMatchObject([{ key: 'old', version }]);
  await confman('import --from env - -n p/app --prune -y', { stdin: 'A=1' });
  expect(stored()).toEqual(['p/app A=1', 'p/gone k=1']);
});

test('an export can be edited with echo, and extended by escaped names', async () => {
  cli.api.put('app', 'port', '80', 'number');
  cli.api.put('app', 'db/url', 'u');
  await confman('export out');
  write({ 'out/app/port': '81\n', 'out/app/db%2Fuser': 'ann' });
  expect((await confman('import out -y')).code).toBe(0);
  expect(stored()).toEqual(['app db/url=u', 'app db/user=ann', 'app port=81']);
});

test('links, subfolders of Spring and unresolved references get a note', async () => {
  write({ 'spring/orders/orders.yml': 'a: 1' });
  symlinkSync('orders/orders.yml', cli.path('spring/link.yml'));
  expect((await confman('import --from spring spring')).stdout).toMatch(/link.yml: .*symbolic link.*\n.*orders.yml: .*subfolder/);
  expect((await confman('import --from env - -n a', { stdin: 'URL=${HOST}' })).stdout).toContain('note     URL (stdin:1): it refers');
});

test.each(['env', 'json', 'yaml', 'properties'])('a namespace printed as %s is imported unchanged', async (format) => {
  cli.api.put('app', 'db/port', '80', 'number');
  cli.api.put('app', 'motd', 'a "b"\nc');
  const { stdout } = await confman(`export -n app --format ${format}`);
  await confman(`import --from ${format} - -n copy`, { stdin: stdout });
  expect((await confman('diff-env app copy')).stdout).toBe('app and copy are the same\n');
  await confman(`export file -n app --format ${format}`);
  expect(readFileSync(cli.path('file'), 'utf8')).toBe(stdout);
  expect((await confman(`export file -n app --format ${format}`)).code).toBe(2);
});

test('descriptions are imported without a new revision, kept, and exported', async () => {
  for (const stdin of ['A=1', '# Pool size\nA=1', 'A=1']) expect((await confman('import --from env - -n app', { stdin })).code).toBe(0);
  expect(cli.api.entry('app', 'A')?.revision).toBe(1);
  await confman('export out');
  expect((await confman('plan out --exit-code')).code).toBe(0);
  expect((await confman('apply out --prefix copy -y')).stdout).toContain('description: "Pool size"');
  expect((await confman('export -n copy/app --format env')).stdout).toBe('# Pool size\n# confman: {"key":"A","type":"text"}\nA=1\n');
});

test('the YAML parser does not look at the variables that would make it print a document', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  vi.stubEnv('LOG_TOKENS', '1');
  expect((await confman('import --from yaml - -n shop', { stdin: 'pool: 20\n' })).code).toBe(0);
  expect(stored()).toEqual(['shop pool=20']);
  expect(log).not.toHaveBeenCalled();
});
