import { readFileSync } from 'node:fs';

import { expect, test } from 'vitest';

import { TESTED } from './stores.mjs';

test('are tested on the versions that the manual names', () => {
  const manual = readFileSync(new URL('../docs/operating/external-log.md', import.meta.url), 'utf8');
  const lines = Object.keys(TESTED.postgresql);
  expect(manual).toContain(`tested with ${lines[0]} to ${lines.at(-1)})`);
  expect(manual).toContain(`tested with ${Object.keys(TESTED.etcd).join(' and ')})`);
});
