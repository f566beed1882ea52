import { beforeEach, expect, test } from 'vitest';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman } = cli;
const terminal = { terminal: true, env: { NO_COLOR: '1' } };

beforeEach(async () => {
  for (const n of [1, 2]) {
    cli.api.put('shop/prod', 'db/password', `Hunter-${n}`);
    cli.api.put('shop/prod', 'pin', `Hunter-${n}`);
    cli.api.put('shop/prod', 'db/url', `postgres://app:Hunter-${n}@db/shop`);
    cli.api.put('shop/prod', 'pool', `size-${n}`);
  }
  cli.write({ file: 'Hunter-3' });
  await confman('policy set shop secret=pin');
});

const LINES = ['db/password', 'pin', 'db/url'].flatMap((key) => [
  `search ${key}`,
  `search ${key} -o json`,
  `history shop/prod ${key}`,
  `history shop/prod ${key} -o yaml`,
  `diff shop/prod ${key}`,
  `diff shop/prod ${key} --file file`,
]);

const isData = (line: string): boolean => line.includes(' -o ');

test('tables and diffs show secrets only with --reveal, also in a pipe', async () => {
  for (const line of [...LINES, 'ls shop/prod --values'])
    for (const process of isData(line) ? [terminal] : [terminal, {}]) {
      const masked = await confman(line, process);
      expect([masked.code, masked.stdout.includes('Hunter'), masked.stderr], line).toEqual([0, false, expect.stringContaining('--reveal')]);
      expect(await confman(`${line} --reveal`, process), line).toMatchObject({
        stdout: expect.stringContaining('Hunter-2') as string,
        stderr: '',
      });
    }
});

test('JSON and YAML in a pipe are exact', async () => {
  for (const line of [...LINES.filter(isData), 'ls shop/prod --values -o json', 'ls shop/prod --values -o yaml'])
    expect(await confman(line), line).toMatchObject({ code: 0, stdout: expect.stringContaining('Hunter-2') as string, stderr: '' });
});

test('a pipe gets neither the secrets of a change, nor a restricted value that its caller may reveal', async () => {
  await confman('policy set shop/prod restricted=license');
  await confman('put shop/prod license Hunter-7');
  await confman('put shop/prod license Hunter-8');
  const { version } = JSON.parse((await confman('set shop/prod db/password=Hunter-9 pool=size-3 -o json')).stdout) as { version: string };
  for (const line of [`diff shop --change ${version}`, 'diff shop/prod license']) {
    const { code, stdout } = await confman(line);
    expect([code, stdout.includes('+********'), stdout.includes('Hunter')], line).toEqual([0, true, false]);
  }
});

test('watch masks the secrets in its lines, but not in JSON', async () => {
  await confman("put shop/prod command 'connect Hunter-2'");
  const watch = async (options: string): Promise<string> => {
    const stop = new AbortController();
    const onOutput = (text: string): void => (text.includes('command') ? stop.abort() : undefined);
    return (await confman(`watch shop/prod --since 1:3 --values ${options}`, { interrupted: stop.signal, onOutput })).stdout;
  };
  const masked = await watch('');
  expect([masked.includes('Hunter'), masked.includes('size-2')]).toEqual([false, true]);
  const stop = new AbortController();
  const keys = await confman('watch shop/prod --since 1:3 --reveal', { interrupted: stop.signal, onOutput: () => stop.abort() });
  expect(keys.stderr).toContain('--reveal has no effect without --values');
  for (const options of ['--reveal', '-o json']) expect(await watch(options)).toContain('connect Hunter-2');
});

test('render --check masks the lines that depend on a secret, and those that they replace', async () => {
  cli.write({
    'a.liquid': 'pool {{ config.pool }}\n\nlogin {{ config.pin }}\n\nbasic {{ config["db/password"] | upcase }}\n',
    'a.conf': 'pool size-1\n\nlogin Hunter-1\n\nbasic HUNTER-2\n',
  });
  const { code, stdout, stderr } = await confman('render -n shop/prod a.liquid:a.conf --check');
  expect([code, stdout.split('\n').slice(3), stderr]).toEqual([
    1,
    ['-pool size-1', '+pool size-2', ' ', '-********', '+********', ' ', ' ********', ''],
    expect.stringContaining('--reveal'),
  ]);
  expect((await confman('render -n shop/prod a.liquid:a.conf --check --reveal')).stdout).toContain('-login Hunter-1\n+login Hunter-2');
});

test('render --check masks what a source restricts, also for a caller who cannot read its policy', async () => {
  const lines = [
    'put shop/prod license Hunter-7',
    'put app port 80',
    'policy set shop/prod sharedWith=app restricted=license --yes',
    'policy set app inherits=shop/prod --yes',
  ];
  for (const line of lines) expect(await confman(line), line).toMatchObject({ code: 0 });
  const created = await confman('keys create app --role viewer --scope app --reveal --reveal-sources shop/prod -o json');
  const { secret } = JSON.parse(created.stdout) as { secret: string };
  cli.write({ 'a.liquid': 'pool {{ config.pool }}\nlicense {{ config.license }}\n' });
  for (const process of [{}, { env: { CONFMAN_KEY: secret } }])
    expect((await confman('render -n app a.liquid:a.conf --check', process)).stdout).toContain('+pool size-2\n+********\n');
});

test.each([
  ['whose key was deleted', 'pool size-2\nlicense Hunter-7\n', '-********\n'],
  ['that the template no longer has', 'login Hunter-2\n', '-********\n+pool size-2\n'],
])('render --check masks a removed secret %s', async (_, old, expected) => {
  cli.write({ 'a.liquid': 'pool {{ config.pool }}\n{% if config.license %}license {{ config.license }}\n{% endif %}', 'a.conf': old });
  expect((await confman('render -n shop/prod a.liquid:a.conf --check')).stdout).toContain(expected);
});

test('other values are neither masked nor warned of', async () => {
  for (const line of ['search pool', 'history shop/prod pool', 'diff shop/prod pool'])
    for (const process of [terminal, {}])
      expect(await confman(line, process), line).toMatchObject({ stdout: expect.stringContaining('size-2') as string, stderr: '' });
  expect(await confman('diff shop/prod pin 2 2', terminal)).toMatchObject({ stdout: '', stderr: '' });
});

test('a value that contains the secret of another key is masked too', async () => {
  for (const n of [1, 2]) await confman(`put shop/prod command 'connect Hunter-2 try ${n}'`);
  for (const line of ['search command', 'history shop/prod command', 'diff shop/prod command', 'ls shop/prod --values --prefix command']) {
    expect((await confman(line)).stdout, line).not.toContain('Hunter');
    expect((await confman(`${line} --reveal`)).stdout, line).toContain('Hunter');
  }
});

test('ls --values masks inherited secrets for a viewer who cannot read their source', async () => {
  await confman("put app command 'connect Hunter-2'");
  for (const line of ['shop/prod sharedWith=app', 'app inherits=shop/prod secret=pool'])
    expect((await confman(`policy set ${line} --yes`)).code).toBe(0);
  const { secret } = JSON.parse((await confman('keys create app --role viewer --scope app -o json')).stdout) as { secret: string };
  for (const [options, count] of [
    ['', 5],
    ['--own', 1],
    ['--prefix pin', 1],
  ] as const) {
    const { stdout } = await confman(`ls app --values ${options}`, { env: { CONFMAN_KEY: secret } });
    expect([stdout.match(/\*{8}/g)?.length, stdout.includes('Hunter')], options).toEqual([count, false]);
  }
});

test('a comparison of namespaces says that --reveal does not apply', async () => {
  await confman('put shop/dev pin Hunter-9');
  const { stdout, stderr } = await confman('diff shop/prod shop/dev --reveal', terminal);
  expect([stdout.includes('Hunter'), stderr]).toEqual([false, expect.stringContaining('--reveal has no effect')]);
});

test.each(['put shop/prod pin Hunter-2 --secret', 'set shop/prod pin=Hunter-2 --sensitive', 'put --help'])(
  '%s says how to store a secret',
  async (line) => {
    const { stdout, stderr } = await confman(line);
    expect(stdout + stderr).toContain('policy set NAMESPACE restricted=KEY');
    expect(stderr).not.toContain('Hunter');
  },
);

test.each([
  ['env.yaml', 'yaml', '- name: DB_PASSWORD\n  value: Hunter-N\n- name: POOL\n  value: size-N\n'],
  ['task.json', 'json', '[\n{"value": "Hunter-N", "name": "DB_PASSWORD"},\n{"value": "size-N", "name": "POOL"}\n]\n'],
  ['web.xml', 'text', '<add key="SmtpPassword" value="Hunter-N"/>\n<password>Hunter-N</password>\n<pool>size-N</pool>\n'],
  ['redis.conf', 'text', 'requirepass Hunter-N\npool size-N\n'],
] as const)('a plan hides the password of %s, and shows the other changed lines only of JSON and YAML', async (key, type, text) => {
  cli.write({
    old: text.replaceAll('-N', '-1'),
    'new.json': JSON.stringify({ confman: 1, entries: [{ key, type, value: text.replaceAll('-N', '-2') }] }),
  });
  expect(await confman(`put files ${key} --file old --type ${type}`)).toMatchObject({ code: 0 });
  for (const output of ['table', 'json']) {
    const { stdout, stderr } = await confman(`plan new.json -n files -o ${output}`);
    expect(stdout, stderr).toContain(key);
    expect([stdout.includes('size-2'), stdout.includes('******** (changed)')]).toEqual([type !== 'text', type !== 'text']);
    expect(stdout + stderr).not.toContain('Hunter');
  }
  expect((await confman('ls files --values')).stdout).not.toContain('Hunter');
});
