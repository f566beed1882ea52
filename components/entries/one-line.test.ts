import { expect, test } from 'vitest';
import { oneLine } from './one-line.ts';

test('a value on one line keeps its order, and marks what cannot be seen', () => {
  expect(oneLine('a: 1\n  b: 2\n', 'yaml')).toBe('a: 1 ↵ b: 2');
  expect(oneLine('{\n  "a": 1\n}\n', 'json')).toBe('{ "a": 1 }');
  expect(oneLine('\u202eevil', 'text')).toBe('•evil');
  expect(oneLine(' \n', 'text')).toBe('');
});
