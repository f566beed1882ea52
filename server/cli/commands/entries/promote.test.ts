import { beforeEach, describe, expect, test } from 'vitest';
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

async function prepare(...lines: readonly string[]): Promise<void> {
  for (const line of lines) expect(await confman(line), line).toMatchObject({ code: 0 });
}

const valuesIn = (namespace: string): string =>
  cli.api
    .entries(namespace)
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ');

describe('without keys', () => {
  const BEFORE = 'OLD=1 POOL=5 WALLET=false';
  const DIFFERENCES = [
    'To match s/dev, s/prod would change:',
    '  + FAKE (text, environment-specific): "true"',
    '  - OLD (text): "1"',
    '  ~ POOL (text): "5" -> "20"',
    '  ~ WALLET (text): "false" -> "true"',
    '',
  ].join('\n');
  const differ = async (): Promise<void> =>
    prepare(`set s/prod ${BEFORE}`, 'set s/dev FAKE=true POOL=20 WALLET=true', 'policy set s own=FAKE');

  test.each([
    ['--yes', false],
    ['--yes', true],
    ['--yes --propose', false],
    ['--yes --create', false],
    ['-m Release', false],
  ])('%s (terminal: %s) prints the differences and the form of the command', async (options, terminal) => {
    await differ();
    const { code, stderr } = await confman(`promote s/dev s/prod ${options}`, { terminal });
    expect([code, valuesIn('s/prod')]).toEqual([2, BEFORE]);
    expect(stderr).toContain(DIFFERENCES);
    expect(stderr).toMatch(/promote s\/dev s\/prod KEY\.\.\. .*--yes\n$/);
  });

  test('a script also fails while nothing differs', async () => {
    await prepare('set a k=1', 'set b k=1');
    expect(await confman('promote a b --yes')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('a and b are the same') as string,
    });
  });

  test('a dry run shows what diff-env shows', async () => {
    await differ();
    expect(await confman('promote s/dev s/prod --dry-run')).toMatchObject({ code: 0, stdout: DIFFERENCES });
    expect(await confman('diff-env s/dev s/prod --exit-code')).toMatchObject({ code: 8, stdout: DIFFERENCES });
    expect(valuesIn('s/prod')).toBe(BEFORE);
  });

  test.each([
    [['', '', 'y', 'n', 'y'], 0, 'OLD=1 POOL=20 WALLET=false'],
    [['y', 'y', 'n', 'n', 'y'], 0, 'FAKE=true POOL=5 WALLET=false'],
    [['n', 'n', 'n', 'n'], 0, BEFORE],
    [['y', 'y', 'y', 'y', 'n'], 1, BEFORE],
    [['y'], 1, BEFORE],
  ])('a terminal asks about each difference: %j', async (typed, expectedCode, expected) => {
    await differ();
    const { code, stderr } = await confman('promote s/dev s/prod', { terminal: true, typed });
    expect([code, valuesIn('s/prod')]).toEqual([expectedCode, expected]);
    expect(stderr).toMatch(/"true"\nPromote FAKE\? [^]*"1"\nDelete OLD in s\/prod\?/);
  });

  test('--create fills an empty target, and lists what it leaves out', async () => {
    await prepare(
      'set s/base REGION=eu',
      'set s/dev POOL=20 HOST=dev PASSWORD=hunter2',
      'policy set s own=HOST',
      'policy set s/base sharedWith=s --yes',
      'policy set s/dev inherits=s/base',
    );
    const { code, stderr } = await confman('promote s/dev s/qa --create --yes');
    expect([code, valuesIn('s/qa')]).toEqual([0, 'POOL=20']);
    expect(stderr).toMatch(/environment-specific .*: HOST\n.*inherited .*: REGION\n.*secrets .*: PASSWORD\n/);
    await prepare(
      'rm s/qa POOL',
      'promote s/dev s/qa --create --yes',
      'rm s/qa POOL',
      'rm s/base REGION',
      'policy set s/qa inherits=s/base',
    );
    expect([(await confman('promote s/dev s/qa --create --yes')).code, valuesIn('s/qa')]).toEqual([2, '']);
  });
});

test('a named key is promoted, whoever wrote it first and whatever it looks like', async () => {
  await prepare('set prod POOL=5 PASSWORD=a URL=redis://u:one@a', 'set dev POOL=5 PASSWORD=b URL=redis://u:two@b', 'set dev POOL=20');
  const unconfirmed = await confman('promote dev prod POOL');
  expect([unconfirmed.code, unconfirmed.stderr]).toEqual([1, expect.stringMatching(/"5" -> "20"\n.*promote dev prod POOL --yes\n/)]);
  await prepare('promote dev prod POOL PASSWORD URL --yes');
  expect(valuesIn('prod')).toBe(valuesIn('dev'));
});

describe('a document with secret fields', () => {
  const documentOf = (max: number, password: string): string => `name: shop\npassword: ${password}\npool:\n  max: ${max}\n`;
  const [PROD, DEV] = [documentOf(5, 'hunter-prod'), documentOf(20, 'hunter-dev')];
  const current = (): unknown => cli.api.entry('s/prod', 'db')?.value;

  beforeEach(() => {
    cli.api.put('s/prod', 'db', PROD, 'yaml');
    cli.api.put('s/dev', 'db', DEV, 'yaml');
  });

  test.each(
    ['diff-env', 'promote --dry-run', 'promote --yes'].flatMap((command) => [`${command} s/dev s/prod`, `${command} s/dev s/prod db`]),
  )('%s shows its changed lines, and changes nothing', async (line) => {
    const { stdout, stderr } = await confman(line);
    expect(stdout + stderr).toMatch(/\| \+password: \*+ \(changed\)\n[^]*\| - {2}max: 5\n {4}\| \+ {2}max: 20\n/);
    expect([stdout + stderr, current()]).toEqual([expect.not.stringContaining('hunter'), PROD]);
  });

  test.each(['secret=other', 'secret=db', 'restricted=db'])('needs --with-secrets in a script, with the policy %s', async (policy) => {
    await prepare(`policy set s ${policy}`);
    for (const rest of ['s/prod db --yes', 's/prod db --yes --propose', 's/prod db --yes --rollout', 's/new db --yes --create']) {
      const { code, stderr } = await confman(`promote s/dev ${rest}`);
      expect([code, stderr], rest).toEqual([1, expect.stringContaining('--with-secrets KEY')]);
      expect(stderr).not.toContain('hunter');
    }
    expect(await confman('promote s/dev s/prod db --dry-run')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('--with-secrets') as string,
    });
    expect(current()).toBe(PROD);
    await prepare('promote s/dev s/prod db --with-secrets db --yes', 'promote s/dev s/prod db --with-secrets db --yes');
    expect(current()).toBe(DEV);
  });

  test('needs nothing more while those fields are equal', async () => {
    cli.api.put('s/dev', 'db', documentOf(20, 'hunter-prod'), 'yaml');
    await prepare('promote s/dev s/prod db --yes');
    expect(current()).toBe(documentOf(20, 'hunter-prod'));
  });

  test('--with-secrets selects no key', async () => {
    expect([(await confman('promote s/dev s/prod --with-secrets db --yes')).code, current()]).toEqual([2, PROD]);
  });

  test.each([
    ['', ['y', 'n'], PROD],
    ['', ['y', 'y', 'y'], DEV],
    ['db', ['n', 'y'], PROD],
    ['db', ['y', 'y'], DEV],
    ['db --yes', ['y', 'y'], PROD],
  ])('has a question of its own on a terminal: "%s" %j', async (rest, typed, expected) => {
    const { stderr } = await confman(`promote s/dev s/prod ${rest}`, { terminal: true, typed });
    expect([stderr, current()]).toEqual([expect.stringContaining('the secret fields'), expected]);
  });
});

test('the number of requests does not grow with the keys', async () => {
  const requestsFor = async (count: number): Promise<number> => {
    const set = (value: string): string => Array.from({ length: count }, (_, at) => `k${at}=${value}`).join(' ');
    for (const line of [`set a${count} ${set('1')}`, `set b${count} ${set('1')}`, `set a${count} ${set('2')}`]) await confman(line);
    cli.api.server.requests.length = 0;
    expect(await confman(`promote a${count} b${count} ${set('').replaceAll('=', '')} --yes`)).toMatchObject({ code: 0 });
    return cli.api.server.requests.length;
  };
  expect(await requestsFor(200)).toBe(await requestsFor(2));
});

test('diff-env compares restricted values for a caller who may reveal them, and prints none', async () => {
  await confman('policy set s restricted=pin,same');
  for (const namespace of ['s/dev', 's/prod']) await confman(`set ${namespace} pin=of-${namespace} same=equal`);
  const { code, stdout } = await confman('diff-env s/dev s/prod --exit-code');
  expect([code, stdout]).toEqual([8, expect.stringMatching(/^To match.*\n {2}~ pin \(text, restricted\): \*+\n$/)]);
  expect(stdout).not.toContain('of-');
  const key = /confman_[\w-]{20,}/.exec((await confman('keys create viewer --role viewer')).stdout)?.[0] ?? '';
  const viewer = await confman('diff-env s/dev s/prod', { env: { CONFMAN_KEY: key } });
  expect(viewer.stdout).toMatch(/\? pin .*not compared.*\n.*\? same .*not compared/);
});
