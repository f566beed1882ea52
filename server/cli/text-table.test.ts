import { expect, test } from 'vitest';
import { preview } from './text-table.ts';

// A preview of a message is also sent to nodes, which refuse half a surrogate pair.
test.each([
  ['ab😀😀😀', 'ab😀…'],
  ['abc😀😀😀', 'abc…'],
  ['abc😀', 'abc😀'],
])('the preview of %s has whole characters', (text, shown) => {
  expect(preview(text, 5)).toBe(shown);
});
