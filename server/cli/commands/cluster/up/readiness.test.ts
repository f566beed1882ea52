/** Checks how long a local cluster waits for its nodes. */
import { once } from 'node:events';
import { type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { type StartingNode, waitUntilReady } from './readiness.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts a node that reports that it is ready, or why it is not. */
async function node(id: string, unreadyReason: string | null): Promise<StartingNode> {
  const server = createServer((_, response) => {
    const checks = [{ name: 'replica', ok: unreadyReason === null, detail: unreadyReason ?? 'ok' }];
    response.writeHead(unreadyReason === null ? 200 : 503).end(JSON.stringify({ checks }));
  });
  servers.push(server);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;
  const exited = new Promise<never>(() => undefined);
  return { node: { id, port, peerPort: 0, url, peer: '', data: '' }, logFile: `${id}.log`, logTail: () => '', exited };
}

const never = new AbortController().signal;

test('continues without a node that has lost its disk, and says why', async () => {
  const nodes = [await node('n1', null), await node('n2', 'wiped-node: this data directory is empty'), await node('n3', null)];
  expect(await waitUntilReady(nodes, { firstMsMax: 60_000, othersMsMax: 500 }, never)).toEqual([
    { id: 'n2', reason: 'n2 is still not ready: replica: wiped-node: this data directory is empty (log: n2.log)' },
  ]);
  await expect(waitUntilReady(nodes, { firstMsMax: 500, othersMsMax: null }, never)).rejects.toThrow(
    'n2 is still not ready: replica: wiped',
  );
});

test('does not continue when no node is ready', async () => {
  const nodes = [await node('n1', 'no leader known'), await node('n2', 'no leader known')];
  await expect(waitUntilReady(nodes, { firstMsMax: 500, othersMsMax: 1 }, never)).rejects.toThrow(
    'is still not ready: replica: no leader known',
  );
});
