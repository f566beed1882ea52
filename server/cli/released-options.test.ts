import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { commandsByName } from './help/add-help.ts';
import { createProgram } from './program.ts';
import { captureIo } from './testing/test-io.ts';
import type { Command } from 'commander';

function commandOf(name: string): Command | undefined {
  const program = createProgram(captureIo('.', {}).io, { exitCode: 0 });
  return name === '' ? program : commandsByName(program).get(name);
}

test('every command and option of 0.7.0 is accepted, and takes a value if it did', () => {
  const lines = readFileSync(new URL('testing/options-0.7.0.txt', import.meta.url), 'utf8')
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

test.each([
  ['users add', '--scope a --scope b', '-n a --namespace b'],
  ['webhooks put', '--scope a,b', '--namespaces a,b'],
  ['import', '--prune', '--delete'],
  ['check', '--subtree', '--recursive'],
  ['check', '--subtree', '-r'],
  ['run', '--env-prefix APP_ --keep-env', '--prefix APP_ --keep'],
  ['backup', '--keep-last 3', '--keep=3'],
])('%s %s is also spelled %s, which the help does not show', (name, line, alias) => {
  const parse = (words: string): unknown => {
    const command = commandOf(name)!;
    expect(command.parseOptions(words.split(' '))).toEqual({ operands: [], unknown: [] });
    return command.opts();
  };
  expect(parse(alias)).toEqual(parse(line));
  const shown = commandOf(name)!
    .helpInformation()
    .split(/[\s,]+/);
  expect(shown).toContain(line.split(' ')[0]);
  for (const flag of alias.match(/-[-a-z]+/g) ?? []) expect(shown).not.toContain(flag);
});
