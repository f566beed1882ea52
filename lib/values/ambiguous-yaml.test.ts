import { expect, test } from 'vitest';
import { ambiguousScalar } from './ambiguous-yaml.ts';

test.each([
  ['NO', 'a boolean'],
  ['12:30', 'a number in base 60'],
  ['0644', 'an octal number'],
  ['1_000', 'a number'],
  ['2030-01-31', 'a date'],
  ['1e3', 'text'],
  ['0o17', 'text'],
])('%s is %s in YAML 1.1', (scalar, reading) => {
  expect(ambiguousScalar(`a: 1\nb: [${scalar}]`)).toMatchObject({ line: 2, detail: expect.stringContaining(`as ${reading},`) as string });
});

test.each(['a: "NO"', 'a: !!str NO', 'on: push', 'a: 8080:80', 'a: 007', 'a: 1.5e+3', 'a: true', 'a: ['])('%s gets no warning', (text) => {
  expect(ambiguousScalar(text)).toBeNull();
});
