import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const keys = Array.from({ length: 12 }, (_, at) => `k${at}`);

test.each([
  'rm s/prod --recursive --yes',
  `rm s/prod ${keys.join(' ')}`,
  'import tree -n s/prod --prune --yes',
  'apply tree -n s/prod --prune --yes',
  `promote s/dev s/prod ${keys.join(' ')} --yes`,
])('a protected namespace needs --confirm: %s', async (line) => {
  for (const key of keys) cli.api.put('s/prod', key, '1');
  cli.api.put('s/dev', 'new', '1');
  write({ 'tree/new': '1' });
  await confman('policy set s protected=true');
  const refused = await confman(`${line} --confirm s/dev`);
  expect(refused.stderr).toContain('--confirm s/prod');
  expect([refused.code, stored().length]).toEqual([4, 13]);
  expect((await confman(`${line} --confirm s/prod`)).code).toBe(0);
  expect(cli.api.entry('s/prod', 'k0')).toBeNull();
});

test.each(['shop', '/'])('the policy of %s can be changed by field, replaced and deleted', async (path) => {
  const policies = async (): Promise<unknown> =>
    (JSON.parse((await confman('policy -o json')).stdout) as readonly { readonly policy: unknown }[]).map(({ policy }) => policy);
  write({ 'own.yaml': '- url\n' });
  await confman(`policy set ${path} protected=true label=2026 colour=red`);
  await confman(`policy set ${path} secret=a,b own=@own.yaml colour=`);
  const expected = [{ protected: true, label: '2026', secret: ['a', 'b'], own: ['url'] }];
  expect((await confman(`policy set ${path} protected=false --dry-run`)).stdout).toContain('weaker:');
  const replaced = await confman(`policy set ${path} --file -`, { stdin: 'secret: [a, "!c"]' });
  expect(replaced.stderr).toMatch(/no confirmation any more.*b is no longer masked.*c is no longer masked.*nothing was saved/s);
  expect((await confman(`policy set ${path} protcted=true`)).stderr).toContain('protcted');
  expect(await policies()).toEqual(expected);
  const { stdout } = await confman(`policy get ${path}`);
  await confman(`policy rm ${path} --yes`);
  expect(await policies()).toEqual([]);
  await confman(`policy set ${path} --file -`, { stdin: stdout });
  expect(await policies()).toEqual(expected);
});

test('promote previews its changes, and names the secrets that it leaves out', async () => {
  cli.api.put('dev', 'pool', 'prod');
  for (const key of ['pool', 'password']) for (const namespace of ['prod', 'dev']) cli.api.put(namespace, key, namespace);
  expect((await confman('diff-env dev prod --exit-code')).code).toBe(8);
  const preview = await confman('promote dev prod --dry-run');
  expect(preview.stdout).toMatch(/^pool +different +dev +prod/m);
  expect(preview.stderr).toContain('skipped: password');
  expect(cli.api.entry('prod', 'pool')?.value).toBe('prod');
  await confman('promote dev prod --yes');
  expect(stored().slice(2)).toEqual(['prod password=prod', 'prod pool=dev']);
  expect((await confman('diff-env dev prod pool --exit-code')).code).toBe(0);
});

/** Production is a copy of staging with its own host, and without `DEBUG`. Then staging changes `POOL`. */
async function diverged(): Promise<void> {
  const lines = [
    'set s/dev HOST=dev-db POOL=5 DEBUG=on',
    'promote s/dev s/prod --create --yes',
    'put s/prod HOST prod-db',
    'rm s/prod DEBUG',
  ];
  for (const line of [...lines, 'put s/dev POOL 20']) expect(await confman(line), line).toMatchObject({ code: 0 });
}

const production = (): string =>
  cli.api
    .entries('s/prod')
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ');

test.each(['--yes', '--dry-run', '--yes --propose', '-m Release'])(
  'promote %s replaces nothing that the target has set',
  async (options) => {
    await diverged();
    const { code, stderr } = await confman(`promote s/dev s/prod ${options}`);
    expect([code, production()]).toEqual([4, 'HOST=prod-db POOL=5']);
    expect(stderr).toMatch(
      /DEBUG +missing in s\/prod +on\s+HOST +different +dev-db +prod-db\nit would also change:[^]*POOL +different +20 +5/,
    );
  },
);

test.each([
  ['promote the rest', [], 'HOST=prod-db POOL=20'],
  ['as an administrator', ['promote s/dev s/prod --yes'], 'HOST=prod-db POOL=20'],
  ['to replace them', [], 'DEBUG=on HOST=dev-db POOL=20'],
])('the refusal has the whole command for "%s"', async (words, then, expected) => {
  await diverged();
  await confman('policy set s/prod own=region');
  const { stderr } = await confman("promote s/dev s/prod --yes -m 'A release'");
  const command = new RegExp(`${words}: \\S+ (.*)`).exec(stderr)?.[1] ?? '';
  expect(command).toMatch(/--message 'A release'|own=region,/);
  for (const line of [command, ...then]) expect(await confman(line), line).toMatchObject({ code: 0 });
  expect(production()).toBe(expected);
});

test.each([
  ['n', 'HOST=prod-db POOL=20'],
  ['y', 'DEBUG=on HOST=dev-db POOL=20'],
])('a terminal asks about what the target has set: %s', async (answer, expected) => {
  await diverged();
  const { code, stderr } = await confman('promote s/dev s/prod', { terminal: true, typed: [answer, 'y'] });
  expect([code, stderr, production()]).toEqual([0, expect.stringMatching(/dev-db +prod-db\nReplace them\?/), expected]);
});

test('a promotion without --yes shows what it would change, and how', async () => {
  for (const namespace of ['dev', 'prod']) cli.api.put(namespace, 'pool', '5');
  cli.api.put('dev', 'pool', '20');
  expect((await confman('promote dev prod')).stderr).toMatch(/pool +different +20 +5\nto promote that: \S+ promote dev prod --yes\n/);
});

test('a value that is published after the source has moved on still counts as promoted, also after an undo', async () => {
  const lines = [
    'put dev pool 5',
    'promote dev prod --create --yes',
    'put dev pool 10',
    'promote dev prod --yes --propose',
    'put dev pool 20',
    'requests publish prod 1',
    'promote dev prod --yes',
    'restore prod pool 2',
    'rollout lift prod pool',
    'promote dev prod --yes',
  ];
  for (const line of lines) expect(await confman(line), line).toMatchObject({ code: 0 });
  expect(cli.api.entry('prod', 'pool')).toMatchObject({ value: '20', revision: 5 });
});

test('the number of requests does not grow with the keys', async () => {
  const requestsFor = async (count: number): Promise<number> => {
    const set = (value: string): string => Array.from({ length: count }, (_, at) => `k${at}=${value}`).join(' ');
    for (const line of [`set a${count} ${set('1')}`, `set b${count} ${set('1')}`, `set a${count} ${set('2')}`]) await confman(line);
    cli.api.server.requests.length = 0;
    expect(await confman(`promote a${count} b${count} --yes`)).toMatchObject({ code: 0 });
    return cli.api.server.requests.length;
  };
  expect(await requestsFor(200)).toBe(await requestsFor(2));
});

test('diff-env compares restricted values for a caller who may reveal them, and prints none', async () => {
  await confman('policy set s restricted=pin,same');
  for (const namespace of ['s/dev', 's/prod']) await confman(`set ${namespace} pin=of-${namespace} same=equal`);
  const { code, stdout } = await confman('diff-env s/dev s/prod --exit-code');
  expect([code, stdout]).toEqual([8, expect.stringMatching(/^KEY.*\npin +different .*\n$/)]);
  expect(stdout).not.toContain('of-');
  const key = /confman_[\w-]{20,}/.exec((await confman('keys create viewer --role viewer')).stdout)?.[0] ?? '';
  const viewer = await confman('diff-env s/dev s/prod', { env: { CONFMAN_KEY: key } });
  expect(viewer.stdout).toMatch(/pin +not compared .*\nsame +not compared/);
});
