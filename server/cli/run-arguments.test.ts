import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createProgram } from './program.ts';
import { captureIo } from './testing/test-io.ts';
import { separateProgram } from './run-arguments.ts';

const root = createProgram(captureIo('.', {}).io, { exitCode: 0 });

test.each([
  ['run -n a echo deploy --name web', 'run -n a -- echo deploy --name web', '--name: passed to the program'],
  ['--node run run --namespace=a --once ls -l', '--node run run --namespace=a --once -- ls -l', undefined],
  ['run prog -n a', 'run prog -n a', undefined],
  ['run -na ls --once -- -l', 'run -na ls --once -- -l', '--once: read by confman'],
  ['put run -n a b', 'put run -n a b', undefined],
])('%s is read as %s', (line, expected, warning) => {
  const { argv, notice } = separateProgram(root, line.split(' '));
  expect([argv.join(' '), notice?.split(',')[0]]).toEqual([expected, warning]);
});

test('passes on any arguments after the name of the program', () => {
  const word = fc.oneof(fc.string(), fc.constantFrom('-n', '--key', '--help', 'run')).filter((text) => text !== '--');
  fc.assert(
    fc.property(fc.array(word), (words) => {
      expect(separateProgram(root, ['run', '-n', 'a', 'prog', ...words]).argv).toEqual(['run', '-n', 'a', '--', 'prog', ...words]);
    }),
    { seed: 1 },
  );
});
