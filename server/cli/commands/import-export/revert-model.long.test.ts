/** Applies seeded histories of commits. A revert has to apply, and a second run changes nothing. `CONFMAN_SEEDS=50` runs more seeds. */
import { expect, test } from 'vitest';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const SEEDS = modelSeeds(1, 1);
const KEYS = Array.from({ length: 12 }, (_, at) => `k${at}`);
const UNTYPED = ['a1b2', '8O', '80', '4815162', '1.10', 'true', 'false', '[1]'];
const TYPED = ['"a1b2"', '"8O"', '"80"', '80', '4815162', '1.10', '"true"', '"false"', 'false', '[1]'];
/** Properties and INI yield the same entries as `env`, so they have only rows in the table below. */
const VALUES = {
  env: UNTYPED,
  toml: TYPED,
  json: [...TYPED, 'null'],
  yaml: [...TYPED, 'null', '9f8e'],
};

/** By key, the value as the file has it, and after a space the type of its annotation, if any. */
type Commit = ReadonlyMap<string, string | null>;

function documentOf(format: string, commit: Commit): string {
  const lines = [...commit, ['fixed', '1']].flatMap(([key, text]) => {
    const [value, type] = text?.split(' ') ?? [];
    const annotation = type === undefined ? '' : `${format === 'json' ? '//' : '#'} confman: {"type":"${type}"}\n`;
    return value === undefined ? [] : annotation + (format === 'json' ? `"${key}": ` : key + (format === 'yaml' ? ': ' : '=')) + value;
  });
  return format === 'json' ? `{\n${lines.join(',\n')}}` : `${lines.join('\n')}\n`;
}

/** Deletes a line, or changes its value, its annotation or both. */
function edited(random: Random, values: readonly string[], line: string | null): string | null {
  if (random.chance(0.2)) return null;
  const value = line !== null && random.chance(0.4) ? line.split(' ')[0]! : random.pick(values);
  const types = /^"?[\d.]+"?$/.test(value) ? ['number', 'json'] : /true|false/.test(value) ? ['boolean'] : ['yaml'];
  return random.chance(0.4) ? `${value} ${random.pick(['text', ...types])}` : value;
}

const entries = (): readonly string[] => cli.api.entries('app').map(({ key, type, value }) => `${key} ${type} ${value}`);
/** Null is spelled by the entry's type, and a list ends in a line break only as YAML. */
const storedValues = (): readonly string[] => cli.api.entries('app').map(({ key, value }) => `${key} ${value}`.replace('null', '').trim());
const apply = (format: string, stdin: string, options = '') =>
  cli.confman(`apply - --from ${format} -n app --prune -y ${options}`, { stdin });

test.each(SEEDS.flatMap((seed) => Object.entries(VALUES).map(([format, values]) => ({ format, values, seed }))))(
  'a revert restores the values: $format, seed $seed',
  async ({ format, values, seed }) => {
    const random = new Random(seed, format);
    let head: Commit = new Map(KEYS.map((key) => [key, random.pick(values)]));
    await apply(format, documentOf(format, head), '--infer-types');
    const parents: { readonly commit: Commit; readonly entries: readonly string[] }[] = [];
    for (let commits = 6; commits > 0; commits -= 1) {
      parents.push({ commit: head, entries: storedValues() });
      const next = new Map(KEYS.map((key) => [key, edited(random, values, head.get(key) ?? null)]));
      const { code, stderr } = await apply(format, documentOf(format, next));
      // The author takes back the lines that are refused as typos.
      for (const [, key = ''] of stderr.matchAll(/(k\d+): not valid for the entry's type/g)) next.set(key, head.get(key) ?? null);
      if (code !== 0) expect(await apply(format, documentOf(format, next))).toMatchObject({ code: 0 });
      head = next;
      expect((await apply(format, documentOf(format, head))).stdout).toContain('No changes');
      const form = ['yaml', 'env', 'properties'][commits % 3]!;
      const exported = await cli.confman(`export - -n app --format ${form}${form === 'yaml' ? ' --plain' : ''}`);
      expect((await apply(form, exported.stdout)).stdout).toContain('No changes');
      while (parents.length > 0 && random.chance(commits === 1 ? 1 : 0.3)) {
        const parent = parents.pop()!;
        head = parent.commit;
        expect(await apply(format, documentOf(format, head))).toMatchObject({ code: 0 });
        expect(storedValues()).toEqual(parent.entries);
        expect((await apply(format, documentOf(format, head))).stdout).toContain('No changes');
      }
    }
  },
);

const AS_TEXT = '# confman: {"type":"text"}\n';
const AS_NUMBER = '# confman: {"type":"number"}\n';

test.each<[string, readonly string[], string]>([
  ['yaml', ['a: a1b2c3d', 'a: 4815162'], 'text 4815162'],
  ['yaml', ['a: a1b2c3d', 'a: 4815162', 'a: 9f8e7d6'], 'text 9f8e7d6'],
  ['yaml', ['a: "false"', 'a: false', 'a: "false"'], 'boolean false'],
  ['yaml', ['a: "false"', 'a: false', 'a: "false"', 'a: "maybe"'], 'text maybe'],
  ['yaml', ['a: "false"', 'a: false', 'a: true', 'a: flase'], 'refused'],
  ['yaml', ['a: 4815162', `${AS_TEXT}a: 9f8e`, 'a: a1b2', 'a: "4815162"'], 'text 4815162'],
  ['yaml', ['a: 4815162', `${AS_TEXT}a: 9f8e`, 'a: 9f8e', 'a: "4815162"'], 'text 4815162'],
  ['yaml', ['a: x', `${AS_NUMBER}a: 1`, 'a: 2', 'a: x'], 'text x'],
  ['yaml', ['a: 30', `${AS_TEXT}a: 30s`, 'a: 30'], 'number 30'],
  ['yaml', ['a: x', `${AS_NUMBER}a: 1`, 'a: x'], 'text x'],
  ['yaml', ['a: x', `${AS_NUMBER}a: 1`, 'a: 2', 'a: 8O'], 'refused'],
  ['yaml', ['a: "1"', 'a: 2', `${AS_NUMBER}a: 2`, 'a: 1'], 'number 1'],
  ['yaml', ['a: 4815162', `${AS_TEXT}a: 9f8e7d6`, 'a: 1234567', 'a: a1b2c3d'], 'text a1b2c3d'],
  ['env', ['a=1', `${AS_NUMBER}a=1`, 'a=1'], 'text 1'],
  ['env', ['a=1', `${AS_NUMBER}a=2`, 'a=1'], 'text 1'],
  ['env', [`${AS_NUMBER}a=1`, '# none', 'a=2'], 'number 2'],
  ['env', [`${AS_NUMBER}a=1`, '# none', 'a=x'], 'text x'],
  ['properties', ['a=x', `${AS_NUMBER}a=1`, 'a=2'], 'number 2'],
  ['properties', ['a=1', `${AS_NUMBER}a=2`, 'a=1'], 'text 1'],
  ['ini', ['a=x', `${AS_NUMBER}a=1`, 'a=2'], 'number 2'],
  ['ini', ['a=1', `${AS_NUMBER}a=2`, 'a=1'], 'text 1'],
])('the commits in %s %j end as %s, also for a restricted key', async (format, commits, expected) => {
  await cli.confman('policy set app restricted=a');
  let outcome = '';
  for (const text of commits) outcome = (await apply(format, text)).code === 0 ? entries().join() : 'a refused';
  expect(outcome).toBe(`a ${expected}`);
});

test('an export does not annotate the other keys of a write that changed a type', async () => {
  await apply('env', 'a=1\nb=x');
  await apply('env', `${AS_NUMBER}a=1\nb=y`);
  const { stdout } = await cli.confman('export - -n app --format yaml --plain');
  expect(stdout.match(/^#.*/gm)).toEqual(['# confman: {"key":"a","type":"number"}']);
});

test('an untyped file does not turn a boolean back into text', async () => {
  await apply('env', 'a=false');
  await apply('json', '{"a": false}');
  expect((await apply('env', 'a=false')).stdout).toContain('No changes');
  await cli.confman('put app a true');
  await apply('env', 'a=false');
  expect(entries()).toEqual(['a boolean false']);
});

test('a type that somebody else has corrected stays', async () => {
  await apply('env', 'a=false');
  cli.api.put('app', 'a', 'true', 'boolean');
  await apply('env', 'a=false');
  expect(entries()).toEqual(['a boolean false']);
});

test.each(['put app a 1 --type number', 'put app a 1 --type yaml', 'apply a.yaml -n app -y --retype-key a'])(
  'the type from "%s" stays, also for the same user',
  async (correction) => {
    cli.write({ 'a.yaml': 'a: 1' });
    await apply('env', 'a=1');
    await cli.confman(correction);
    const corrected = entries();
    expect(corrected).not.toEqual(['a text 1']);
    for (const text of ['a=1', 'a=2', `${AS_TEXT}a=1`]) {
      await apply('env', text);
      await apply('env', 'a=1');
      expect(entries()).toEqual(corrected);
    }
  },
);

test.each(['', '--when-approved'])('an annotation is reverted after a saved plan with the longest message %s', async (option) => {
  await apply('env', 'a=1');
  await cli.confman('plan - --from env -n app --out saved', { stdin: `${AS_NUMBER}a=1` });
  expect(await cli.confman(`apply saved -m ${'m'.repeat(1000)} ${option}`)).toMatchObject({ code: 0 });
  await expect.poll(entries).toEqual(['a number 1']);
  await apply('env', 'a=1');
  expect(entries()).toEqual(['a text 1']);
});

test('a tag after one of only digits is refused with a way out', async () => {
  await apply('yaml', 'a: 4815162');
  expect((await apply('yaml', 'a: 9f8e7d6')).stderr).toContain(`${AS_TEXT.trim()} above it, or name it with --retype-key`);
  await apply('yaml', 'a: 9f8e7d6', '--retype-key a');
  expect(entries()).toEqual(['a text 9f8e7d6']);
});

test('a number over text gets a note, also if nothing changes', async () => {
  await apply('yaml', 'a: "80"');
  expect((await apply('yaml', 'a: 80')).stdout).toContain('--retype-key');
  await apply('yaml', 'a: 80', '--retype-key a');
  expect(entries()).toEqual(['a number 80']);
});

test('an import can be deleted, and repeated with --infer-types', async () => {
  await apply('env', 'a=false');
  await apply('env', '# none');
  await cli.confman('import - --from env -n app --infer-types', { stdin: 'a=false' });
  expect(entries()).toEqual(['a boolean false']);
});
