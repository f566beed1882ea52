import { existsSync, readFileSync } from 'node:fs';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const keyWith = async (flags: string) => ({
  env: { CONFMAN_KEY: (await confman(`keys create app --role editor ${flags}`)).stdout.trim() },
});

beforeEach(async () => {
  cli.api.put('shop/prod', 'host', 'db');
  cli.api.put('shop/prod', 'pin', 'hunter2');
  cli.api.put('shop/dev', 'pin', 'hunter1');
  await confman('policy set shop restricted=pin');
});

test('commands that list mark a restricted value, and those that need it fail', async () => {
  const [plain, permitted] = [await keyWith(''), await keyWith('--reveal')];
  await confman('put shop/prod pin hunter3 --propose -m Rotate', plain);
  for (const line of [
    'ls shop/prod --values',
    'history shop/prod pin',
    'search pin',
    'diff-env shop/dev shop/prod',
    'requests show shop/prod 1',
  ])
    expect((await confman(line, plain)).stdout, line).toMatch(/\((?:text, )?restricted/);
  for (const line of ['get shop/prod pin', 'export -n shop/prod --format env', 'export all --force', 'promote shop/prod shop/dev pin -y']) {
    expect((await confman(line, plain)).stderr, line).toContain('reveal permission');
    expect((await confman(line, permitted)).code, line).toBe(0);
  }
  expect(readFileSync(cli.path('all/shop/prod/pin'), 'utf8')).toBe('hunter2');
  expect(stored()).toContain('shop/dev pin=hunter2');
});

test('--skip-restricted leaves entries out instead of emptying them', async () => {
  const plain = await keyWith('');
  expect((await confman('export -n shop/prod --format yaml --plain --skip-restricted', plain)).stdout).toBe(
    'host: db\n# confman-keep = "pin"\n',
  );
  await confman('export all --skip-restricted', plain);
  expect(['host', 'pin'].map((key) => existsSync(cli.path(`all/shop/prod/${key}`)))).toEqual([true, false]);
  const program = `-- /bin/sh -c 'echo $HOST \${PIN-unset} > ${cli.path('seen')}'`;
  expect((await confman(`run -n shop/prod --once ${program}`, plain)).stderr).toContain('reveal permission');
  expect(existsSync(cli.path('seen'))).toBe(false);
  await confman(`run -n shop/prod --once --skip-restricted ${program}`, plain);
  expect(readFileSync(cli.path('seen'), 'utf8')).toBe('db unset\n');
});

test('apply sends a value that it cannot compare', async () => {
  write({ 'tree/shop/prod/pin': 'hunter2' });
  const plain = await keyWith('');
  expect((await confman('plan tree')).stdout).toContain('No changes');
  expect((await confman('plan tree', plain)).stdout).toContain('0 to change, 1 to compare when written');
  expect((await confman('apply tree -y', plain)).code).toBe(0);
});

test('a view keeps its values when a key becomes restricted, or drops the key if it omits them', async () => {
  await confman('put app pin old');
  const client = createClient({ endpoints: [cli.api.url], key: (await keyWith('')).env.CONFMAN_KEY });
  const [strict, omitting] = [await client.subscribe('app'), await client.subscribe('app', { restricted: 'omit' })];
  for (const view of [strict, omitting]) onTestFinished(() => view.close());
  await confman('policy set app restricted=pin');
  await confman('put app pin new');
  await confman('put app host db');
  await expect.poll(() => strict.error?.code).toBe('reveal-required');
  expect(strict.snapshot().entries.get('pin')?.value).toBe('old');
  await expect.poll(() => [...omitting.snapshot().entries.keys()]).toEqual(['host']);
});

test.each(['out --yes', 'out -n shop/prod', '-n shop/prod --format env'])('export %s mentions --skip-restricted', async (words) => {
  const plain = await keyWith('');
  expect(await confman(`export ${words}`, plain)).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('--skip-restricted') as string,
  });
  expect(JSON.parse((await confman('export other --yes -o json', plain)).stderr)).toMatchObject({ code: 'reveal-required' });
});
