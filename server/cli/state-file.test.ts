import { utimesSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CliFixture } from './testing/cli-fixture.ts';

const fixture = new CliFixture();

test.each([
  ['a killed command', -7],
  ['a command that was killed before the clock was set back', 3600],
])('the token is saved despite the lock of %s', async (_holder, offsetSeconds) => {
  const lock = fixture.path('state/confman/tokens.json.lock');
  await fixture.run(['put', 'app', 'k', 'x']);
  writeFileSync(lock, '');
  utimesSync(lock, 0, Date.now() / 1000 + offsetSeconds);
  await fixture.run(['put', 'app', 'k', 'y']);
  expect((await fixture.run(['token', 'show'])).stdout).toBe('aaaaaaaa.00000001/1:4\n');
});
