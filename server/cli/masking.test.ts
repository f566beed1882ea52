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

test('a terminal shows secrets only with --reveal', async () => {
  for (const line of LINES) {
    const masked = await confman(line, terminal);
    expect([masked.code, masked.stdout.includes('Hunter'), masked.stderr], line).toEqual([0, false, expect.stringContaining('--reveal')]);
    expect(await confman(`${line} --reveal`, terminal), line).toMatchObject({
      stdout: expect.stringContaining('Hunter-2') as string,
      stderr: '',
    });
  }
});

test('a pipe gets them as before, with a warning that --reveal silences', async () => {
  for (const line of LINES) {
    const [warned, silent] = [await confman(line), await confman(`${line} --reveal`)];
    expect([warned.code, warned.stdout, silent.stderr], line).toEqual([0, silent.stdout, '']);
    expect([warned.stdout, warned.stderr], line).toEqual([expect.stringContaining('Hunter-2'), expect.stringMatching(/^.*--reveal.*\n$/)]);
  }
});

test('other values are neither masked nor warned of', async () => {
  for (const line of ['search pool', 'history shop/prod pool', 'diff shop/prod pool'])
    for (const process of [terminal, {}])
      expect(await confman(line, process), line).toMatchObject({ stdout: expect.stringContaining('size-2') as string, stderr: '' });
  expect(await confman('diff shop/prod pin 2 2', terminal)).toMatchObject({ stdout: '', stderr: '' });
});

test('a value that contains the secret of another key is masked too', async () => {
  for (const n of [1, 2]) await confman(`put shop/prod command 'connect Hunter-2 try ${n}'`);
  for (const line of ['search command', 'history shop/prod command', 'diff shop/prod command']) {
    expect((await confman(line, terminal)).stdout, line).not.toContain('Hunter');
    expect((await confman(`${line} --reveal`, terminal)).stdout, line).toContain('Hunter');
  }
});
