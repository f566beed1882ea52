import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, expect, test } from 'vitest';
import { IN_PROCESS, until } from '../../testing/harness/until.ts';
import { TEST_ADMIN_SECRET } from '../engine/testing/test-cluster.ts';
import { apiFixture } from '../features/testing/api-fixture.ts';

const MIB = 2 ** 20;
const SIGN_IN = 'POST /api/v1/session HTTP/1.1';
const CONSUL_PUT = `PUT /v1/kv/a/k HTTP/1.1\r\nAuthorization: Bearer ${TEST_ADMIN_SECRET}`;

const start = apiFixture();
/** The server's ends of the connections. */
const opened: Socket[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map(async (socket) => socket.closed || once(socket.destroy(), 'close')));
});

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function liveBytes(): number {
  // The first collection only schedules the release of buffers.
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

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

test.each([
  ['without a credential', SIGN_IN, 3, 65_000],
  ['for the Consul protocol', CONSUL_PUT, 1, 200_000],
])('bodies that arrive byte by byte %s take memory in proportion to their bytes', async (_, head, count, bytes) => {
  const send = await listening();
  const chunks = inChunks(bytes, 1);
  const before = liveBytes();
  const sockets: Socket[] = [];
  for (let at = 0; at < count; at += 1) sockets.push(await send(head, chunks));
  expect(liveBytes() - before).toBeLessThan(4 * count * bytes + 2 * MIB);
  expect(sockets.map(({ bytesRead }) => bytesRead)).toEqual(sockets.map(() => 0));
});
