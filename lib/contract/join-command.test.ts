import { expect, test } from 'vitest';
import { joinCommand } from './join-command.ts';

test.each([
  ['https', false],
  ['https', true],
  ['http', true],
  ['http', false],
])('names the certificates for %s and peer TLS %s independently', (scheme, peerTls) => {
  const command = joinCommand({ id: 'n4', peer: 'n4:2', url: `${scheme}://n4:1` }, 'http://n1', 'confman', peerTls);
  expect([command.includes('--tls-cert'), command.includes('--peer-tls-cert')]).toEqual([scheme === 'https', peerTls]);
});
