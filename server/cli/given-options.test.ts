import { Command } from 'commander';
import { expect, test } from 'vitest';
import { optionWords } from './given-options.ts';

test.each(['--state s.json', '--no-state', '--reveal', '--no-reveal'])('a hint repeats %s, and not its opposite', (given) => {
  const command = new Command().option('--state <file>').option('--no-state').option('--reveal').option('--no-reveal');
  command.parse(given.split(' '), { from: 'user' });
  expect([...optionWords(command, command).values()].flat().join(' ')).toBe(given);
});
