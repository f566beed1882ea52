/** Which type an entry has after a history of files. */
import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const AS_TEXT = '# confman: {"type":"text"}\n';
const AS_NUMBER = '# confman: {"type":"number"}\n';

const entries = (): readonly string[] => cli.api.entries('app').map(({ key, type, value }) => `${key} ${type} ${value}`);
const run = (command: string, format: string, stdin: string) => cli.confman(`${command} - --from ${format} -n app --prune`, { stdin });
const apply = (format: string, stdin: string) => run('apply --yes', format, stdin);

test.each<[string, readonly string[], string]>([
  ['yaml', ['a: 4815162', 'a: 9f8e7d6'], 'text 9f8e7d6'],
  ['yaml', ['a: "false"', 'a: false', 'a: "false"'], 'text false'],
  ['yaml', ['a: 30', `${AS_TEXT}a: 30`, 'a: 30'], 'number 30'],
  ['env', ['a=1', `${AS_NUMBER}a=2`, 'a=1'], 'number 1'],
  ['env', ['a=x', `${AS_NUMBER}a=1`, 'a=x'], 'refused'],
  ['env', ['a=x', `${AS_NUMBER}a=1`, `${AS_TEXT}a=x`], 'text x'],
  ['env', [`${AS_NUMBER}a=1`, '# none', 'a=1'], 'text 1'],
])('the commits in %s %j end as %s, also for a restricted key', async (format, commits, expected) => {
  await cli.confman('policy set app restricted=a');
  let outcome = '';
  for (const text of commits) outcome = (await apply(format, text)).code === 0 ? entries().join() : 'a refused';
  expect(outcome).toBe(`a ${expected}`);
});

test('a plan shows each change of type, also where the text stays', async () => {
  await apply('yaml', 'python: 3.9\nid: 123\nregion: [eu]\n');
  const { stdout } = await run('plan', 'yaml', 'python: "3.10"\nid: "123"\nregion: "NO"\n');
  expect(stdout.match(/~ .*\)/g)).toEqual(['~ python (number -> text)', '~ id (number -> text)', '~ region (yaml -> text)']);
});

test('a schema refuses a change of type', async () => {
  cli.write({ 'schemas.json': '[{"keys": "port", "schema": {"type": "integer"}}, {"keys": "tag", "schema": {"type": "string"}}]' });
  await apply('yaml', 'port: 80\ntag: a1b2\n');
  expect(await cli.confman('policy set app schemas=@schemas.json')).toMatchObject({ code: 0 });
  for (const file of ['port: 8O\ntag: a1b2\n', 'port: "80"\ntag: a1b2\n', 'port: 80\ntag: 4815\n', 'port: 80\ntag: 48e15\n'])
    expect((await apply('yaml', file)).code, file).toBe(1);
  for (const tag of ['NO', '12:30', '2026-03-01'])
    expect((await apply('yaml', `port: 80\ntag: ${tag}\n`)).stderr, tag).toMatch(/must be of type .*string.*PyYAML.*quote/);
  expect(entries()).toEqual(['port number 80', 'tag text a1b2']);
  expect(await apply('yaml', 'port: 0120\ntag: "NO"\n')).toMatchObject({ code: 0 });
});

test('a value without a type is refused where the type yaml would lose a part of it', async () => {
  await cli.confman('import - --from yaml -n base', { stdin: 'inherited: null\n' });
  await cli.confman('policy set base sharedWith=app --yes');
  await apply('yaml', 'pin: 0123\ndebug: no\n');
  await cli.confman('policy set app inherits=base restricted=pin --yes');
  for (const line of [
    'put app pin #Xy7',
    'set app pin=#Xy7',
    'put app inherited #Xy7',
    'put app pin #Xy7 --propose',
    'put app pin #Xy7 --dry-run',
  ]) {
    const { code, stderr } = await cli.confman(line);
    expect([code, stderr], line).toEqual([1, expect.stringContaining('state the type text')]);
  }
  await cli.confman('put app pin #Xy7 --type text');
  await cli.confman('put app debug yes');
  expect(entries()).toEqual(['debug yaml yes', 'pin text #Xy7']);
});

test('an override has the type that its file gives it, and without one that of the inherited value', async () => {
  await cli.confman('import - --from yaml -n base', { stdin: 'a: 1\nb: 1\n' });
  await cli.confman('policy set base sharedWith=app --yes');
  await cli.confman('policy set app inherits=base --yes');
  await cli.confman('import - --from yaml -n app --yes', { stdin: 'a: "1"\n' });
  await cli.confman('import - --from env -n app --yes', { stdin: 'b=2\n' });
  expect(entries()).toEqual(['a text 1', 'b number 2']);
});

test.each(['yaml --plain', 'yaml', 'json', 'env', 'properties'])('an export as %s is applied without a change', async (form) => {
  await apply('yaml', 'a: no\nb: "no"\nc: 0644\nd:\ne: ~\nf: {x: off}\ng: "8"\nh: !secret db\ni: 1e3\n');
  await cli.confman('import - --from json -n app', { stdin: '{"j": {"x": 1}, "k": null, "l": 1.10, "m": "[1]", "o": 1e-05}' });
  cli.api.put('app', 'n', '"quoted"', 'json');
  const exported = await cli.confman(`export -n app --format ${form}`);
  expect(exported.stderr).toBe('');
  expect((await run('plan', form.split(' ')[0]!, exported.stdout)).stdout).toBe('No changes: 15 unchanged.\n');
});

test('plain JSON cannot state the type of a document, and its export says so', async () => {
  await apply('json', '{"a": {"x": 1}, "b": null, "c": 1}');
  const { stdout, stderr } = await cli.confman('export -n app --format json --plain');
  expect(JSON.parse(stdout)).toEqual({ a: expect.stringContaining('"x"') as string, b: null, c: 1 });
  expect(stderr).toMatch(/would change .* 1 of its entries: a\n$/);
});
