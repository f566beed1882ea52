import { expect, test } from 'vitest';
import { hasMixedBuilds } from './cluster-health.ts';

test.each([
  ['the same build', { version: '1.1.0', build: 'a' }, false],
  ['another build of the same version', { version: '1.1.0', build: 'b' }, true],
  ['another version', { version: '1.0.0' }, true],
  ['no report', { version: null }, false],
])('whether builds are mixed, if one node has %s', (_, other, isMixed) => {
  expect(hasMixedBuilds([{ version: '1.1.0', build: 'a' }, other])).toBe(isMixed);
});
