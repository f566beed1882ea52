import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * First port for tests. Systems take the local ports of outgoing connections from a higher range, so the port of a stopped node stays free.
 */
const PORT_MIN = 12_000;
const PORT_MAX = 30_000;
const TRIES = 500;

/**
 * Number of port ranges for the processes of one stage. Parallel test processes use different ones, because the port of a stopped node looks
 * free to other processes.
 */
const RANGES = 6;
const RANGE_PORTS = (PORT_MAX - PORT_MIN) / (2 * RANGES);
const processNumber = Number(process.env['TEST_PARALLEL_INDEX'] ?? process.env['VITEST_POOL_ID'] ?? 0) % RANGES;
/** `TEST_PORTS` is the first range of a run. `npm test` uses 0, 3 and 7, which leaves 9 for a second run with two workers. */
const rangeStart = PORT_MIN + ((processNumber + Number(process.env['TEST_PORTS'] ?? 0)) % (2 * RANGES)) * RANGE_PORTS;

/** Ports that this process has returned recently. Tests may start to listen on them later. */
const allocated = new Set<number>();
const ALLOCATED_MAX = 500;
/** Offsets of the ports that `confman up` uses. Each node has a port and the peer port after it, and the nodes are a hundred apart. */
const CLUSTER_OFFSETS = [0, 1, 100, 101, 200, 201] as const;

/** For a new simulated host, whose ports must not depend on an earlier one. */
export function forgetPorts(): void {
  allocated.clear();
}

async function isFree(port: number): Promise<boolean> {
  if (allocated.has(port)) return false;
  const server = createServer();
  try {
    server.listen({ port, host: '127.0.0.1', exclusive: true });
    await once(server, 'listening');
  } catch {
    return false;
  }
  server.close();
  await once(server, 'close');
  return true;
}

/** Returns `count` different loopback ports on which nothing listens. */
export async function freePorts(count: number): Promise<readonly number[]> {
  return Promise.all(Array.from({ length: count }, async () => firstOf([0])));
}

/** Returns the first port for a cluster of three nodes whose ports are all free. */
export async function freeClusterPort(): Promise<number> {
  return firstOf(CLUSTER_OFFSETS);
}

/** Returns a free port. The ports at all offsets from it are free too. */
async function firstOf(offsets: readonly number[]): Promise<number> {
  for (let tries = 0; tries < TRIES; tries += 1) {
    const first = rangeStart + randomInt(RANGE_PORTS - Math.max(...offsets));
    const ports = offsets.map((offset) => first + offset);
    const free = await Promise.all(ports.map(isFree));
    // A parallel search may have taken one of the ports in the meantime.
    if (!free.every(Boolean) || ports.some((port) => allocated.has(port))) continue;
    for (const port of ports) allocated.add(port);
    for (const port of [...allocated].slice(0, -ALLOCATED_MAX)) allocated.delete(port);
    return first;
  }
  throw new Error(`no free ports were found from ${rangeStart} on`);
}
