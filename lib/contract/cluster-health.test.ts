import { expect, test } from 'vitest';
import { hasMixedBuilds } from './cluster-health.ts';

test.each([
  ['the same build', { version: '0.4.0', build: 'a' }, false],
  ['another build of the same version', { version: '0.4.0', build: 'b' }, true],
  ['another version', { version: '0.3.0' }, true],
  ['no report', { version: null }, false],
])('whether builds are mixed, if one node has %s', (_, other, isMixed) => {
  expect(hasMixedBuilds([{ version: '0.4.0', build: 'a' }, other])).toBe(isMixed);
});
