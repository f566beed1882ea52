/**
 * Ten thousand blocking queries of Consul's protocol for one key, spread over three nodes: what they cost, and how long it takes until
 * a change has reached the last one.
 */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { ConfmanCluster, type ConfmanNode } from '../subjects/confman.ts';
import type { Context, Expectation } from './context.ts';

const QUERIES = 9_999;
const ROUNDS = 5;
const PATH = '/v1/kv/bench/waited-for';
/** Number of connections that are opened at once. It is small enough for the queue of a port. */
const OPENING = 200;

export interface BlockingQueries {
  readonly queries: number;
  /** Memory that the queries add, for all three nodes together. */
  readonly memoryMb: number;
  /** Time from the acknowledged write until the last query was answered, for each round. */
  readonly lastAnswerMs: readonly number[];
}

function memoryMbOf(nodes: readonly ConfmanNode[]): number {
  const kb = nodes.map(({ pid }) => Number(/^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]));
  return kb.reduce((sum, each) => sum + each, 0) / 1_024;
}

async function openSocket({ port }: ConfmanNode): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  await new Promise((resolve, reject) => {
    socket.once('connect', resolve);
    socket.once('error', reject);
  });
  return socket;
}

/** Sends a blocking query on an open connection, and resolves with the index of the response. */
async function query(socket: Socket, key: string, index: number): Promise<number> {
  const wait = index === 0 ? '' : `?index=${index}&wait=300s`;
  return new Promise((resolve, reject) => {
    let text = '';
    const take = (chunk: Buffer): void => {
      text += chunk.toString('latin1');
      const head = text.indexOf('\r\n\r\n');
      const length = Number(/^content-length: (\d+)/im.exec(text)?.[1]);
      if (head < 0 || text.length < head + 4 + length) return;
      socket.off('data', take);
      resolve(Number(/^x-consul-index: (\d+)/im.exec(text)?.[1]));
    };
    socket.on('data', take);
    socket.once('close', () => reject(new Error('a node has closed a connection on which a query waits')));
    socket.write(`GET ${PATH}${wait} HTTP/1.1\r\nHost: bench\r\nX-Consul-Token: ${key}\r\n\r\n`);
  });
}

export async function measureBlockingQueries({ processes, root, log }: Context): Promise<BlockingQueries> {
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
  const { leader } = await cluster.roles();
  const put = async (value: string): Promise<void> => {
    const response = await fetch(`http://127.0.0.1:${leader.port}${PATH}`, { method: 'PUT', headers: cluster.headers, body: value });
    if (!response.ok) throw new Error(`a write was answered with ${response.status}`);
  };
  await put('0');
  const before = memoryMbOf(cluster.nodes);
  log(`(blocking-queries) ${QUERIES} connections`);
  const sockets: Socket[] = [];
  while (sockets.length < QUERIES) {
    const next = Array.from({ length: Math.min(OPENING, QUERIES - sockets.length) }, async (_, at) =>
      openSocket(cluster.nodes[(sockets.length + at) % cluster.nodes.length] as ConfmanNode),
    );
    sockets.push(...(await Promise.all(next)));
  }
  let index = await query(sockets[0] as Socket, cluster.adminKey, 0);
  const lastAnswerMs: number[] = [];
  let memoryMb = 0;
  for (let round = 1; round <= ROUNDS; round += 1) {
    log(`(blocking-queries) round ${round}`);
    const responses = sockets.map(async (socket) => query(socket, cluster.adminKey, index));
    await untilWaiting(cluster, QUERIES);
    memoryMb = Math.max(memoryMb, memoryMbOf(cluster.nodes) - before);
    const startedMs = performance.now();
    await put(String(round));
    index = Math.max(...(await Promise.all(responses)));
    lastAnswerMs.push(performance.now() - startedMs);
  }
  for (const socket of sockets) socket.removeAllListeners('close').destroy();
  await cluster.stop();
  return { queries: QUERIES, memoryMb, lastAnswerMs };
}

async function untilWaiting(cluster: ConfmanCluster, count: number): Promise<void> {
  for (;;) {
    const texts = await Promise.all(cluster.nodes.map(async (node) => cluster.metrics(node)));
    const waiting = texts.map((text) => Number(/^confman_blocking_queries (\d+)/m.exec(text)?.[1]));
    if (waiting.reduce((sum, each) => sum + each, 0) >= count) return;
    await new Promise((resolve) => {
      setTimeout(resolve, 100);
    });
  }
}

export function expectBlockingQueries({ lastAnswerMs }: BlockingQueries): readonly Expectation[] {
  const slowest = Math.max(...lastAnswerMs);
  return [
    {
      part: 'blocking-queries',
      what: 'ms until the last of 10 000 blocking queries has a change, under 1 000',
      measured: slowest,
      met: slowest < 1_000,
    },
  ];
}
