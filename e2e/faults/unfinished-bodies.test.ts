/** The resident memory of a real node while request bodies arrive in tiny chunks. Garbage counts too: the process keeps its pages. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, expect, test } from 'vitest';
import { mapConcurrently } from '../../lib/kernel/concurrently.ts';
import { until } from '../../testing/harness/until.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { startWithTls } from '../cluster/tls.ts';

/** Room for V8's young generation, which any load fills. With a buffer for each chunk, these loads take over 350 MiB. */
const GROWTH_MIB_MAX = 150;

const SIGN_IN = 'POST /api/v1/session HTTP/1.1';
/** Requests without a valid credential, whose bodies are read, refused or ignored. */
const API_HEADS = [
  SIGN_IN,
  'PUT /api/v1/namespaces/a/config/k HTTP/1.1',
  `PUT /v1/kv/a/k HTTP/1.1\r\nAuthorization: Bearer confman_${'x'.repeat(32)}`,
  'GET /v1/catalog/services?index=1&wait=1s HTTP/1.1',
  'GET /api/v1/watch HTTP/1.1',
];

interface Load {
  readonly heads: readonly string[];
  readonly connections: number;
  readonly bodyBytes: number;
}

let cluster: RealCluster;
afterEach(() => cluster.stop());

function peakMiBOf({ pid }: NodeProcess): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}

const responseOn = (socket: Socket, text: string): Promise<void> =>
  new Promise((resolve, reject) => {
    let received = '';
    socket.on('data', (chunk: Buffer) => void ((received += chunk.toString()).includes(text) && resolve()));
    socket.once('error', reject).once('close', () => reject(new Error(`the connection was closed after: ${received}`)));
  });

/** Resolves when the node has read all that was sent before on this connection. */
function roundTrip(socket: Socket, id: string): Promise<void> {
  socket.write(`GET /health HTTP/1.1\r\nHost: a\r\nX-Request-Id: ${id}\r\n\r\n`);
  return responseOn(socket, id);
}

async function open({ url, spec: { ca } }: NodeProcess): Promise<Socket> {
  const address = { host: '127.0.0.1', port: Number(new URL(url).port) };
  const socket = ca === undefined ? connect(address) : connectTls({ ...address, ca });
  await once(socket, 'connect');
  await roundTrip(socket, 'before-the-body');
  return socket;
}

async function peakMiBUnder(node: NodeProcess, { heads, connections, bodyBytes }: Load, chunkBytes: number): Promise<number> {
  // A slow node would shed some of many simultaneous TLS handshakes.
  const sockets = await mapConcurrently(Array.from({ length: connections }), 8, () => open(node));
  const bystander = await open(node);
  const chunks = `${chunkBytes.toString(16)}\r\n${' '.repeat(chunkBytes)}\r\n`.repeat(bodyBytes / chunkBytes);
  // The node finds all requests at once, however fast this process is.
  node.pause();
  for (const [at, socket] of sockets.entries())
    socket.write(`${heads[at % heads.length]}\r\nHost: a\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n${chunks}`);
  node.resume();
  await roundTrip(bystander, 'while-unfinished');
  for (const socket of sockets) socket.write('0\r\n\r\n');
  await Promise.all(sockets.map((socket) => roundTrip(socket, 'after-the-body')));
  for (const socket of [...sockets, bystander]) socket.destroy();
  return peakMiBOf(node);
}

const FEW = { heads: API_HEADS, connections: 100, bodyBytes: 10_000 };
const WEB = { CONFMAN_WEB: 'true' };

const CASES: [string, Load & { env?: Record<string, string>; hasTls?: boolean }][] = [
  ['over TLS', { ...FEW, hasTls: true }],
  ['to pages', { ...FEW, heads: ['GET /sign-in HTTP/1.1'], env: WEB }],
  ['to the API', FEW],
  ['on many connections', { heads: [SIGN_IN], connections: 1000, bodyBytes: 1000 }],
  ['to the API through Next', { ...FEW, env: { ...WEB, CONFMAN_API_DOOR: 'next' } }],
];

test.each(CASES)(
  'bodies in one-byte chunks %s take little more resident memory than in one chunk',
  async (_, { env, hasTls = false, ...load }) => {
    cluster = await (hasTls ? RealCluster.prepare({ nodes: 1 }) : RealCluster.start({ nodes: 1, env }));
    if (hasTls) await startWithTls(cluster);
    const node = cluster.node('n1');
    if (env !== undefined) await until('the console listens', () => node.logged('console-listening').length > 0);
    const baseline = await peakMiBUnder(node, load, load.bodyBytes);
    const growth = (await peakMiBUnder(node, load, 1)) - baseline;
    expect(growth).toBeLessThan(GROWTH_MIB_MAX);
    // Next.js prints text of its own.
    expect(node.output.split('\n').filter((line) => !/^(?:\{|$)/.test(line))).toEqual([]);
  },
);
