/** Files that are declared with `--secrets`. `CONFMAN_SEEDS=20` runs more seeds of the search. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';
import { apiKey } from '../../testing/test-node.ts';

const cli = new CliFixture();
const { write, stored } = cli;
const SEEDS = modelSeeds(1, 2);
/** Every secret contains this word. Neither it nor any key here looks like a credential. */
const SECRET = 'plum';

async function run(line: string, stdin = ''): Promise<{ readonly code: number; readonly output: string }> {
  const { code, stdout, stderr } = await cli.confman(line, { stdin });
  expect(stdout + stderr, line).not.toContain(SECRET);
  return { code, output: stdout + stderr };
}

async function ok(line: string, stdin = ''): Promise<string> {
  const { code, output } = await run(line, stdin);
  expect(code, `${line}: ${output}`).toBe(0);
  return output;
}

const keyOf = async (role: string): Promise<string> => (await cli.confman(`keys create ${role} --role ${role}`)).stdout.trim();

async function followAdvice(output: string): Promise<void> {
  const commands = new Set(output.match(/policy set \S+ 'restricted=.*'$/gm));
  expect(commands.size, output).toBeGreaterThan(0);
  for (const command of commands) await ok(`${command} --yes`);
}

/** Returns all that a caller gets from the routes with values. */
async function readAll(key: string): Promise<string> {
  const lines = cli.api
    .namespaces()
    .flatMap((namespace) => [
      ...['', '--skip-restricted'].map((option) => `export -n ${namespace} --format json --resolved ${option}`),
      `ls ${namespace} -o json`,
      `requests show ${namespace} 1 -o json`,
      ...cli.api
        .entries(namespace)
        .flatMap((entry) => [`get ${namespace} ${entry.key} --revision 1`, `history ${namespace} ${entry.key} -o json`]),
    ]);
  const texts: string[] = [];
  for (const line of [...lines, `search ${SECRET.slice(1)} -o json`, 'audit -o json']) {
    const { code, stdout, stderr } = await cli.confman(`${line} --key ${key}`);
    expect(code, stderr).not.toBe(2);
    texts.push(stdout, stderr);
  }
  for (const { namespace, key: name } of cli.api.namespaces().flatMap((one) => cli.api.entries(one)))
    texts.push(await (await fetch(`${cli.api.url}/v1/kv/${namespace}/${name}?raw&token=${key}`)).text());
  return texts.join('\n');
}

const SHAPES: readonly ((a: string, b: string, value: string) => readonly [extension: string, text: string])[] = [
  (a, b, value) => ['yaml', `${a}: &x ${value}\n${b}: *x`],
  (a, b, value) => ['yaml', `${a}: &x {inner: ${value}}\n${b}: {<<: *x, more: 1}`],
  (a, b, value) => ['yml', `${a}: [${value}]\n${b}: https://host/%2F${value}`],
  (a, b, value) => ['env', `# it was ${value}\n${a}=${value}\n${b}="at \${${a}}"`],
  (a, b, value) => ['env', `X=\n${a}=\${X:=${value}}\n${b}=$X`],
  (a, b, value) => ['json', JSON.stringify({ [a]: { [b]: value } })],
  (a, b, value) => ['toml', `[${a}]\n${b} = "${value}"`],
  (a, b, value) => ['properties', `# ${value}\n${a}.${b}=${value}`],
];

test.each(SEEDS)('no viewer can read a declared value, however it is renamed, moved, aliased or embedded: seed %i', async (seed) => {
  const random = new Random(seed, 'secrets');
  for (const name of ['base', 'app']) cli.api.put(`s/${name}`, 'port', '1');
  for (const policy of ['s/base sharedWith=s', 's/app inherits=s/base', 's restricted=vault/**']) await ok(`policy set ${policy} --yes`);
  const [editor, viewer] = [await keyOf('editor'), await keyOf('viewer')];
  for (let commit = 0; commit < 8; commit += 1) {
    const value = SECRET + random.pick(['', 'age']);
    const [extension, text] = random.pick(SHAPES)(random.pick(['a', 'b']), random.pick(['c', 'd']), value);
    const file = `c/${random.pick(['base', 'app', 'eu', 'app/vault'])}.${extension}`;
    rmSync(cli.path('c'), { recursive: true, force: true });
    write({ 'c/base.ini': `port=${commit}`, 'c/app.ini': `pool=${commit}`, [file]: text });
    const common = `--secrets ${random.pick([file, `**/*.${extension}`])} -o ${random.pick(['table', 'json', 'yaml'])}`;
    const source = `c --documents --prefix s --retype ${common} ${random.pick(['', '--flatten'])} --allow-unrestricted`;
    const verb = random.pick(['apply -y --prune', 'apply -y --when-approved', 'import -y --skip-refused', 'plan --prune --out saved']);
    // An import stops its keys.
    const overwritten = ['base', 'app', 'eu', 'app/vault'].map((name) => `--overwrite s/${name}`);
    const command = [verb, ...(verb.startsWith('import') ? [] : overwritten)].join(' ');
    const caller = `--key ${random.pick([editor, apiKey])}`;
    const before = stored();
    const plan = await run(`plan ${source} --read-only --key ${viewer} -o table`);
    if (plan.code !== 0) {
      expect((await run(`${command} ${source} ${caller}`)).code).toBe(1);
      expect(stored()).toEqual(before);
      await followAdvice(plan.output);
    }
    await ok(`${command} ${source} ${caller}`);
    if (command.startsWith('plan')) {
      expect(readFileSync(cli.path('saved'), 'utf8')).not.toContain(SECRET);
      await ok(`apply saved --secrets-from c ${common} ${caller}`);
    }
    await expect.poll(async () => ok(`plan ${source} -o table`)).toContain('No changes');
    for (const namespace of cli.api.namespaces()) await ok(`export -n ${namespace} --format json --skip-restricted --key ${viewer}`);
  }
  expect(await readAll(viewer)).not.toContain(SECRET);
  expect(await readAll(apiKey)).toContain(SECRET);
});

test('a secret that is already stored in the open is refused, with a command that keeps the other patterns', async () => {
  cli.api.put('shop', 'a,b', SECRET);
  await ok('policy set shop restricted=old/*');
  const [line, stdin] = ['apply - --from yaml -n shop -y --secrets -', `a,b: ${SECRET}`];
  const { code, output } = await run(line, stdin);
  expect([code, output]).toEqual([1, expect.stringMatching(/rotate.*restricted=\["old\/\*","a,b"\]/)]);
  await followAdvice(output);
  expect(await ok(line, stdin)).toContain('No changes');
});

test('a plan tells restricted from masked, and does not print the entry that a secret leaves', async () => {
  cli.api.put('s/prod', 'old', `at ${SECRET}`);
  await ok('policy set s restricted=secrets/**');
  write({ 'c/prod.yaml': 'token: abc', 'c/prod/secrets.yaml': `a: ${SECRET}` });
  const plan = await ok('plan c --documents --prefix s --prune --secrets **/secrets.yaml');
  for (const line of ['+ token (text)', '- old (text)', '+ a (text, restricted)']) expect(plan).toContain(`${line}: ********`);
});

test('a folder with a file per key is not imported in part, and every pattern has to match', async () => {
  write({ 'c/a': SECRET, 'c/b': '1' });
  expect(await run('import c -n shop --secrets a')).toMatchObject({ code: 1 });
  for (const pattern of ['-', 'x', 'c'])
    expect((await run(`import c -n shop --secrets a --secrets ${pattern}`)).output).toContain('matches no');
  expect(stored()).toEqual([]);
});

test.for([
  ['yaml', `a: !${SECRET}`],
  ['yaml', `a: {${SECRET}, ${SECRET}}`],
  ['yaml', `# confman: {"type":"yaml"}\na: "{${SECRET}, ${SECRET}}"`],
  ['toml', `a = ${SECRET}`],
  ['json', `{"a": ${SECRET}}`],
  ['properties', `a=\n${SECRET}//x`],
] as const)('an error does not quote the file: %s %j', async ([format, text]) => {
  await ok('policy set shop restricted=**');
  for (const command of ['plan -o json', 'import -y'])
    expect(await run(`${command} - --from ${format} -n shop --secrets -`, text)).toMatchObject({ code: 1 });
});

test('a saved plan keeps its declaration, and a request its precondition', async () => {
  await ok('policy set shop restricted=a');
  const stdin = `a=${SECRET}`;
  await ok('plan - --from env -n shop --secrets - --out saved', stdin);
  expect((await run('apply saved')).output).toContain("repeat --secrets '-'");
  expect(await run('apply saved --secrets -', 'b=1')).toMatchObject({ code: 4 });
  await ok('policy set shop restricted=b --yes');
  await followAdvice((await run('apply saved --secrets -', stdin)).output);
  await ok('apply saved --secrets - --propose', stdin);
  await ok('policy set shop restricted=b --yes');
  expect((await run('requests publish shop 1')).output).toContain('not-restricted');
  expect(stored()).toEqual([]);
});

test('a saved plan reads secrets only from the path that the caller names', async () => {
  await ok('policy set shop restricted=a');
  write({ 'mine/shop.env': `a=${SECRET}`, 'other/shop.env': 'a=other' });
  const secrets = '--secrets **/shop.env';
  await ok(`plan mine --documents ${secrets} --out saved`);
  write({ edited: readFileSync(cli.path('saved'), 'utf8').replace('"mine"', '"other"') });
  for (const line of ['apply edited', 'apply edited --secrets-from mine', 'plan edited --secrets-from mine'])
    expect(await run(`${line} ${secrets}`), line).toMatchObject({ code: 2, output: expect.stringContaining('from "other"') as string });
  expect(await run(`apply mine --documents -y ${secrets} --secrets-from other`)).toMatchObject({ code: 2 });
  expect(stored()).toEqual([]);
  await ok(`apply saved ${secrets} --secrets-from ./mine/`);
  expect(cli.api.entry('shop', 'a')).toMatchObject({ value: SECRET });
});

test.for(['', '--when-approved'])('a pipeline without reveal makes no revision for an unchanged secret %s', async (option) => {
  await ok('policy set shop restricted=a');
  const editor = await keyOf('editor');
  const apply = async (text: string): Promise<string> => ok(`apply - --from env -n shop -y --key ${editor} ${option}`, text);
  await apply(`a=${SECRET}\npool=1`);
  expect(await apply(`a=${SECRET}\npool=2`)).toContain('1 to change, 1 to compare when written');
  await apply(`a=${SECRET}\npool=2`);
  await ok(`revert shop ${cli.api.entry('shop', 'pool')?.version} -y --key ${editor}`);
  expect(cli.api.entries('shop')).toMatchObject([{ revision: 1 }, { value: '1' }]);
  const source = `- --from env -n shop -y --key ${editor}`;
  expect(await ok(`apply ${source}`, `a=${SECRET}`)).toContain('shop: unchanged');
  expect(await ok(`import ${source}`, `a=${SECRET}`)).toContain('0 changed, 1 equal');
  expect(await ok(`apply ${source}`, `a=${SECRET}s`)).toContain('shop: applied (0 added, 1 changed');
});

test('a new description of an unchanged secret makes no revision', async () => {
  await ok('policy set shop restricted=a');
  const line = `apply - --from env -n shop -y --key ${await keyOf('editor')}`;
  await ok(line, `a=${SECRET}`);
  expect(await ok(line, `# confman: {"description":"For the database"}\na=${SECRET}`)).toContain('1 to change, 0 to delete');
  expect(cli.api.entry('shop', 'a')).toMatchObject({ revision: 1, description: 'For the database' });
});

test.for([
  ['properties', `a=first\n${SECRET}\n${SECRET}`, 'a='],
  ['ini', `[s]\na=first\n${SECRET}`, 'a='],
  ['env', `a=first\n${SECRET}==`, 'a='],
  ['yaml --flatten', `a: {${SECRET}}`, 'a: ""'],
  ['yaml', `a: &${SECRET}`, 'a: null'],
] as const)('a piece of an unquoted value does not become a name: %s %j', async ([format, text, empty]) => {
  await ok('policy set shop restricted=**');
  const line = `apply - --from ${format} -n shop -y --secrets -`;
  expect(await run(line, text)).toMatchObject({ code: 1, output: expect.stringContaining('a name without a value') as unknown });
  await ok(line, empty);
});
