import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { PostgresLog } from './postgres-log.ts';

const SSL_REQUEST = 80_877_103;
const ASK_FOR_PASSWORD = Buffer.from('520000000800000003', 'hex');

test.each([false, true])('a server that declines TLS gets the password only with insecure: %s', async (insecure) => {
  let received = '';
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (bytes) => {
        received += bytes.toString();
        if (bytes[0] === 0x70) socket.destroy();
        else socket.write(bytes.readUInt32BE(4) === SSL_REQUEST ? 'N' : ASK_FOR_PASSWORD);
      }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  // This name resolves to the server, but is not known to be loopback.
  const urls = [`postgres://confman@127.1:${(server.address() as AddressInfo).port}/confman`];
  const log = new PostgresLog({ urls, insecure, password: () => 'hunter2', name: 'c', applicationName: 'test', env: {} });
  onTestFinished(async () => log.close());
  const failure = String(await log.identity().catch((error: unknown) => error));
  expect([received.includes('hunter2'), failure.includes('sslmode is verify-full')]).toEqual([insecure, !insecure]);
});
