import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { commandsByName } from './help/add-help.ts';
import { createProgram } from './program.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { captureIo } from './testing/test-io.ts';
import type { Command } from 'commander';

function commandOf(name: string): Command | undefined {
  const program = createProgram(captureIo('.', {}).io, { exitCode: 0 });
  return name === '' ? program : commandsByName(program).get(name);
}

test('every documented command and option of 0.10.0 is accepted, and takes a value if it did', () => {
  const lines = readFileSync(new URL('testing/options-0.10.0.txt', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .slice(1);
  expect(lines.length).toBeGreaterThan(100);
  for (const line of lines) {
    const [name = '', flags = ''] = line.split(':');
    const accepted = commandOf(name)?.options.flatMap(({ long, short, required }) =>
      [long, short].map((flag) => `${flag}${required ? '=' : ''}`),
    );
    expect(accepted, name).toEqual(expect.arrayContaining(flags.split(' ').slice(1)));
  }
});

describe('a removed name', () => {
  const cli = new CliFixture();

  test.each([
    ['import tree -n a --delete --yes', /import .* --prune/],
    ['check a -r', /check .* --subtree/],
    ['check --recursive -n a', /check .* --subtree/],
    ['users add ana --role editor -n a', /users add .* --scope/],
    ['users add ana --role editor -na', /users add .* --scope/],
    ['users add ana --role editor --namespace=a', /users add .* --scope/],
    ['webhooks put ci --namespaces a', /webhooks put .* --scope/],
    ['diff-env a b --bring', /promote FROM TO/],
    ['diff-env a b k --yes -m why --bring', /promote FROM TO/],
    ['requests revert a 7 --when-approved', /revert a --request 7/],
    ['requests revert -n a 7', /revert NAMESPACE --request NUMBER/],
    ['requests revert', /revert NAMESPACE --request NUMBER/],
  ])('in "%s" gets a hint, and nothing is sent', async (line, hint) => {
    cli.api.server.requests.length = 0;
    const { code, stdout, stderr } = await cli.confman(line);
    expect([code, stdout, cli.api.server.requests]).toEqual([2, '', []]);
    expect(/^Try: .*/m.exec(stderr)?.[0], stderr).toMatch(hint);
  });

  test.each([
    ['run -n a --prefix APP_ -- touch started', '--env-prefix'],
    ['run -n a --prefix APP_ touch started', '--env-prefix'],
    ['run --prefix=APP_ -n a touch started', '--env-prefix'],
    ['run -n a --keep touch started', '--keep-env'],
    ['run touch started -n a --keep', '--keep-env'],
  ])('in "%s" gets a hint, and no program starts', async (line, option) => {
    cli.api.put('a', 'k', '1');
    const { code, stderr } = await cli.confman(line);
    expect([code, existsSync(cli.path('started'))]).toEqual([125, false]);
    expect(/^Try: .*/m.exec(stderr)?.[0], stderr).toContain(option);
  });

  test("among the arguments of run's program gets no hint", async () => {
    const { code, stderr } = await cli.confman('run -n a --unknown -- npm --prefix web start');
    expect([code, stderr.includes('Try:')]).toEqual([125, false]);
  });
});
