import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, type Socket, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createServer as createTlsServer } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';

/** A leftover socket or timer would delay the exit only until some timeout, so the program also lists those. */
const PROGRAM = `
  import { setImmediate } from 'node:timers/promises';
  import { createNodeClient } from './lib/client/node/index.ts';

  const { client, close } = createNodeClient({ endpoints: [process.env.ENDPOINT], key: 'key', ca: process.env.CA });
  process.once('SIGTERM', async () => {
    await close();
    for (let turn = 0; turn < 5; turn++) await setImmediate();
    console.log('open:', process.getActiveResourcesInfo().filter((name) => /TCP|Timeout/.test(name)).join() || 'nothing');
  });
  for await (const item of client.watch({ namespace: 'shop' })) console.log(item);
  console.log('the loop has ended');
`;

test.each(['during', 'after'])('a watching program exits after close(), if its endpoint is silent %s the TLS handshake', async (when) => {
  const { ca, cert, key } = new TestAuthority().issue('127.0.0.1');
  const onSocket = (socket: Socket): void => void socket.on('error', () => undefined).on('data', () => server.emit('received'));
  const options = { allowHalfOpen: true };
  const server = when === 'during' ? createServer(options, onSocket) : createTlsServer({ ...options, cert, key }, onSocket);
  const sockets: Socket[] = [];
  server.on('connection', (socket: Socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const child = spawn(process.execPath, ['--import', 'tsx', '--input-type', 'module', '--eval', PROGRAM], {
    cwd: join(import.meta.dirname, '../..'),
    env: { ...process.env, CA: ca, ENDPOINT: `https://127.0.0.1:${(server.address() as AddressInfo).port}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => {
    child.kill('SIGKILL');
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  server.once('received', () => child.kill('SIGTERM'));

  const [output] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  expect([output, child.exitCode]).toEqual(['the loop has ended\nopen: nothing\n', 0]);
});
