/** Other programs read from `--output yaml` the data that the command printed. */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pyYaml } from '../../lib/values/testing/parsers.ts';
import { stringify } from './yaml.ts';

const piece = fc.constantFrom(
  ...'a no 2:12 0644 2026-03-01 ~ = << - --- ... # : " \' | > & * ! é 設 👩‍💻'.split(' '),
  ...' \t\n\r\0\u001b\u007f\u0085\u009b\u00a0\u2028\u202e\ufeff\ufffe'.split(''),
);
const text = fc.array(piece, { maxLength: 5 }).map((pieces) => pieces.join(''));

test.runIf(pyYaml.isInstalled)('PyYAML reads every text unchanged, as a value and as a name', () => {
  const data = fc
    .sample(text, { seed: 1, numRuns: 500, examples: [' \n', 'a\u009b'] })
    .flatMap((one) => [{ items: [{ value: one }] }, { [one]: 1 }]);
  const written = data.map(stringify);
  const readings = pyYaml.read(written);
  expect(written.filter((_, at) => !isDeepStrictEqual(readings[at], data[at]))).toEqual([]);
});
