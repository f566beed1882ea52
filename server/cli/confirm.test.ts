import { expect, test } from 'vitest';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture();

test.each([
  'rm shop --recursive',
  'purge shop pin 1',
  'members rm n9',
  'members replace n1 --peer n1:1 --url http://n1.invalid',
  'import pin.env -n shop',
  'apply pin.env -n shop',
])('without a terminal, %s changes nothing, and prints itself with --yes', async (line) => {
  for (const value of ['1', '2']) cli.api.put('shop', 'pin', value);
  cli.write({ 'pin.env': 'pin=3\n' });
  const { code, stderr } = await cli.confman(line);
  const [, command = ''] = /to go on: \S+ (.*)\n$/.exec(stderr) ?? [];
  expect([code === 0, command.replace('--namespace', '-n')], stderr).toEqual([false, `${line} --yes`]);
  expect((await cli.confman('history shop pin --reveal')).stdout.trim().split('\n')).toHaveLength(3);
});
