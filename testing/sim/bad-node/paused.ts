/** Plain HTTP requests that wait at nodes while their processes are paused. No client retries them. */
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { kernel } from '../rollouts/system/kernel.ts';
import { pooledFetch } from './connections.ts';
import { type Node, urlOf } from './node.ts';
import { type Role, simulate } from './world.ts';

const ENTRY = '/api/v1/namespaces/shop/config/v';
const PAUSE_MS = 10_000;

/** @returns the body of a successful read, `written`, `refused at once` or the problem, after `stale` if the response has that mark */
async function send(node: Node, path: string, value?: string): Promise<string> {
  const headers = { authorization: `Bearer ${TEST_ADMIN_SECRET}`, accept: 'text/plain' };
  const write = { method: 'PUT', headers: { ...headers, 'content-type': 'application/json' }, body: JSON.stringify({ value }) };
  const startedMs = kernel().nowMs;
  const response = await pooledFetch(() => node)(urlOf(node.name) + path, {
    ...(value === undefined ? { method: 'GET', headers } : write),
    signal: new AbortController().signal,
    redirect: 'manual',
    credentials: 'same-origin',
    cache: 'no-store',
  });
  const text = await response.text();
  if (response.status >= 300) return response.status >= 500 && kernel().nowMs - startedMs < 300 ? 'refused at once' : text;
  if (value !== undefined) return 'written';
  return text !== 'new' && response.headers.get('x-confman-replica')?.includes('stale=?1') === true ? `stale ${text}` : text;
}

async function sendAll(node: Node, token: string | null): Promise<Record<string, string>> {
  const [withToken, linearizable, consul, write, eventual] = await Promise.all([
    send(node, `${ENTRY}?minVersion=${token}`),
    send(node, `${ENTRY}?consistency=linearizable`),
    send(node, '/v1/kv/shop/v?raw&consistent'),
    send(node, `${ENTRY}-${node.name}`, 'any'),
    send(node, ENTRY),
  ]);
  return { withToken, linearizable, consul, write, eventual };
}

/** The value changes from `old` to `new` while one node is paused, or just before all are. @returns the responses of each paused node */
export async function runPause(who: Role | 'all', seed: number): Promise<readonly Record<string, string>[]> {
  return simulate(seed, undefined, async (world) => {
    await world.start(who === 'all' ? 'follower' : who);
    await world.operator().put('shop', 'v', { value: 'old' });
    await kernel().sleep(1000);
    world.node(0).process.paused = true;
    // A paused leader is replaced meanwhile.
    if (who !== 'all') await kernel().sleep(5000);
    const { meta } = await world.operator().put('shop', 'v', { value: 'new' });
    const paused = who === 'all' ? world.nodes : [world.node(0)];
    for (const { process } of paused) process.paused = true;
    const responses = Promise.all(paused.map(async (node) => sendAll(node, meta.token)));
    await kernel().sleep(PAUSE_MS);
    for (const { process } of paused) kernel().scheduler.resume(process);
    return responses;
  });
}

/** @returns the responses of a follower that is cut off during its pause, after it has run again for 5 s */
export async function runPauseAndCut(seed: number): Promise<Record<string, string>> {
  return simulate(seed, undefined, async (world) => {
    await world.start('follower');
    await world.operator().put('shop', 'v', { value: 'old' });
    await kernel().sleep(1000);
    const node = world.node(0);
    node.process.paused = true;
    world.cut(0, 1, 2);
    const { meta } = await world.operator().put('shop', 'v', { value: 'new' });
    await kernel().sleep(PAUSE_MS);
    kernel().scheduler.resume(node.process);
    await kernel().sleep(5000);
    return sendAll(node, meta.token);
  });
}
