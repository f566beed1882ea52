import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { IN_PROCESS, until } from '../../testing/harness/until.ts';
import { TEST_ADMIN_SECRET } from '../engine/testing/test-cluster.ts';
import { apiFixture } from '../features/testing/api-fixture.ts';
import { SMALL_BODY_BYTES_MAX, UNFINISHED_BYTES_MAX } from './limits.ts';

const MIB = 2 ** 20;
const SIGN_IN = 'POST /api/v1/session HTTP/1.1';
const CONSUL_PUT = `PUT /v1/kv/a/k HTTP/1.1\r\nAuthorization: Bearer ${TEST_ADMIN_SECRET}`;

const start = apiFixture();
/** The server's ends of the connections. */
const opened: Socket[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map(async (socket) => socket.closed || once(socket.destroy(), 'close')));
});

const inChunks = (bytes: number, each: number): Buffer =>
  Buffer.from(`${each.toString(16)}\r\n${' '.repeat(each)}\r\n`.repeat(bytes / each));

/** Starts the API on a port. The function opens a request whose body does not end, and resolves when the server has read it. */
async function listening(): Promise<(head: string, chunks: Buffer) => Promise<Socket>> {
  const { app } = start();
  await app.listen({ host: '127.0.0.1', port: 0 });
  return async (head, chunks) => {
    const accepted = once(app.server, 'connection') as Promise<[Socket]>;
    const socket = connect((app.server.address() as AddressInfo).port, '127.0.0.1').setEncoding('utf8');
    socket.on('error', () => undefined);
    socket.write(`${head}\r\nHost: a\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n`);
    socket.write(chunks);
    const [inbound] = await accepted;
    await until('the server has read it', () => inbound.bytesRead === socket.bytesWritten, IN_PROCESS);
    opened.push(inbound);
    return socket;
  };
}

const responseTo = async (socket: Socket): Promise<unknown> => (await once(socket, 'data'))[0];

test('many anonymous bodies stay under a cap, and displace only each other', async () => {
  const chunks = inChunks(60_000, 60_000);
  const send = await listening();
  const authenticated = await send(CONSUL_PUT, inChunks(5000, 5000));
  const oldest = await send(SIGN_IN, chunks);
  for (let bytes = 0; bytes < UNFINISHED_BYTES_MAX.anonymous; bytes += 60_000) await send(SIGN_IN, chunks);
  const newest = await send(SIGN_IN, inChunks(5000, 5000));
  expect(await responseTo(oldest)).toMatch(/^HTTP\/1.1 503 [^]*"code":"too-busy"/);
  for (const socket of [authenticated, newest]) socket.write('0\r\n\r\n');
  expect(await responseTo(authenticated)).toMatch(/^HTTP\/1.1 200 /);
  expect(await responseTo(newest)).toContain('"code":"malformed-json"');
});

test('authenticated bodies have a cap too', async () => {
  const send = await listening();
  const chunks = inChunks(8 * MIB, MIB);
  const oldest = await send(CONSUL_PUT, chunks);
  for (let bytes = 0; bytes < UNFINISHED_BYTES_MAX.authenticated; bytes += 8 * MIB) await send(CONSUL_PUT, chunks);
  expect(await responseTo(oldest)).toMatch(/^HTTP\/1.1 500 [^]*too many request bodies/);
});

test.each(['ends', 'is too large', 'loses its client'])('a body that %s no longer counts against the cap', async (how) => {
  const send = await listening();
  const chunks = inChunks(60_000, 60_000);
  const oldest = await send(SIGN_IN, inChunks(5000, 5000));
  for (let bytes = 0; bytes <= UNFINISHED_BYTES_MAX.anonymous; bytes += 60_000) {
    const socket = await send(SIGN_IN, chunks);
    if (how === 'loses its client') socket.destroy();
    else {
      socket.write(how === 'ends' ? '0\r\n\r\n' : chunks);
      await responseTo(socket);
    }
  }
  oldest.write('0\r\n\r\n');
  expect(await responseTo(oldest)).toContain('"code":"malformed-json"');
});

test('a body that grows too large is refused before its end, and the connection takes the next request', async () => {
  const send = await listening();
  const socket = await send(SIGN_IN, inChunks(2 * SMALL_BODY_BYTES_MAX, 1024));
  expect(await responseTo(socket)).toMatch(/^HTTP\/1.1 413 [^]*"code":"body-too-large"/);
  socket.write(inChunks(MIB, 1024));
  socket.write('0\r\n\r\nGET /api/v1/namespaces HTTP/1.1\r\nHost: a\r\n\r\n');
  expect(await responseTo(socket)).toMatch(/^HTTP\/1.1 401 /);
});

test('a large batch that is streamed in small chunks is accepted', async () => {
  const send = await listening();
  const socket = await send(
    `POST /api/v1/namespaces/a/batch HTTP/1.1\r\nAuthorization: Bearer ${TEST_ADMIN_SECRET}`,
    inChunks(4 * MIB, 128),
  );
  const batch = JSON.stringify({ operations: [{ op: 'put', key: 'k', value: 'v' }] });
  socket.write(`${batch.replaceAll(/./g, '1\r\n$&\r\n')}0\r\n\r\n`);
  expect(await responseTo(socket)).toMatch(/^HTTP\/1.1 200 /);
});
