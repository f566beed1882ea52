import { expect, test } from 'vitest';
import { HEADERS } from '../../lib/contract/headers.ts';
import { misspeltTokenHeader } from './token-headers.ts';

const found = (...names: readonly string[]): string | null =>
  misspeltTokenHeader(Object.fromEntries(names.map((name) => [name.toLowerCase(), '1:1'])));

test.each([
  'X-Confman-MinVersion',
  'X_Confman_Min_Version',
  'X-Confman-Min_Version',
  'Confman-Min-Version',
  'XConfmanMinVersion',
  'X-Confman-Minimum-Version',
  'X-Confman-Min-Token',
  'X-Confman-Version-Token',
  'Confman-Token',
  'X_Confman_Version',
  'X-Min-Version',
  'minVersion',
])('finds %s', (name) => {
  expect(found('host', HEADERS.minVersion, name)).toBe(name.toLowerCase());
});

test('finds every letter of the taught header that is missing, doubled, wrong or swapped', () => {
  const name = HEADERS.minVersion.toLowerCase();
  const slips = Array.from({ length: name.length }, (_, at) => {
    const [before, letter, after] = [name.slice(0, at), name.charAt(at), name.slice(at + 1)];
    return [before + after, before + letter + letter + after, `${before}q${after}`, before + after.charAt(0) + letter + after.slice(1)];
  });
  expect(slips.flat().filter((slip) => slip !== name && found(slip) === null)).toEqual([]);
});

test('accepts the headers of our programs, and similar ones of others', () => {
  const ours =
    'accepted backup-confirm client contains first-key inherits instance path process public-url running service traits was-held';
  const others = 'X-Consul-Token X-Config-Token X-Config-Version X-Vault-Token Postman-Token MIME-Version X-Api-Version X-Admin-Version';
  expect(found(...Object.values(HEADERS), ...ours.split(' ').map((name) => `x-confman-${name}`), ...others.split(' '))).toBeNull();
});
