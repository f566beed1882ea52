/** Leaders and followers that get a signal to pause or to shut down. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { expectEqualContents } from '../cluster/convergence.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { releaseCluster, takeCluster } from '../cluster/cluster-pool.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { untilSettled } from '../../testing/harness/until.ts';

const LINEARIZABLE = { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '3s' };
/** For requests that must get a response. */
const PATIENT = { ...LINEARIZABLE, 'x-confman-max-wait': '20s' };

let cluster: RealCluster;
/** The one that leads when a test begins. */
let old: NodeProcess;
/** Each test has its own. */
let namespace = '';
let tests = 0;

beforeAll(async () => {
  cluster = await takeCluster();
});
beforeEach(async () => {
  await cluster.ready();
  old = await cluster.leader();
  tests += 1;
  namespace = `leader-${tests}`;
});
afterAll(async () => {
  await releaseCluster(cluster);
});

/** Waits until the other nodes agree on a leader that is not `old`, and returns it. */
async function successor(): Promise<NodeProcess> {
  return untilSettled('the others follow another leader', async () => {
    const leader = await cluster.leader(cluster.others(old));
    return leader === old ? null : leader;
  });
}

async function written(node: NodeProcess, key: string, value: string): Promise<string> {
  const headers = { 'idempotency-key': `${key} ${value}` };
  return (await accepted(`${node.id} takes ${value}`, async () => cluster.put(node, namespace, key, value, { headers }))).token;
}

test('serves no stale value as current after it was paused', async () => {
  await written(old, 'k', 'first');
  old.pause();
  const leader = await successor();
  const token = await written(leader, 'k', 'second');
  // These requests wait in its sockets during the pause, so it handles them first.
  const queuedReads = Array.from({ length: 20 }, async () => cluster.get(old, namespace, 'k', LINEARIZABLE));
  const write = cluster.put(old, namespace, 'by-old', 'v', { headers: { 'x-confman-max-wait': '3s', 'idempotency-key': 'by-old' } });
  old.resume();
  const more = Array.from({ length: 20 }, async () => cluster.get(old, namespace, 'k', LINEARIZABLE));
  for (const response of await Promise.all([...queuedReads, ...more])) {
    if (response.status !== 503) expect([response.status, response.json['value']]).toEqual([200, 'second']);
  }
  // A deposed leader acknowledges nothing of its own: either the new one took it, or nobody did.
  const { status, token: own } = await write;
  if (status === 201) expect((await cluster.get(leader, namespace, 'by-old', { 'x-confman-min-version': own })).json['value']).toBe('v');
  else expect(status).toBe(503);
  const here = await cluster.get(old, namespace, 'k', { 'x-confman-min-version': token, 'x-confman-max-wait': '20s' });
  expect(here.json['value']).toBe('second');
  await expectEqualContents(cluster.nodes);
});

test('is awaited by a follower that was paused, which then serves the requests that have waited', async () => {
  const [paused] = cluster.others(old) as [NodeProcess];
  await cluster.getAt(await written(old, 'k', 'old'), paused, namespace, 'k');
  paused.pause();
  const token = await written(old, 'k', 'new');
  const reads = [`minVersion=${token}`, 'consistency=linearizable'].map(async (query) =>
    cluster.api(paused, `/namespaces/${namespace}/config/k?${query}`, { headers: { accept: 'text/plain' }, timeoutMs: 300_000 }),
  );
  // A node stops waiting after four election timeouts.
  await untilSettled('the pause is longer than a search for a leader', async () =>
    (await cluster.status(old)).nodes.some(({ id, lastContactMs }) => id === paused.id && (lastContactMs ?? 0) > 18_000),
  );
  paused.resume();
  expect((await Promise.all(reads)).map(({ text }) => text)).toEqual(['new', 'new']);
});

test('hands leadership over and ends cleanly when it is told to stop', async () => {
  const token = await written(old, 'k', 'v');
  expect(await old.terminate()).toEqual({ code: 0, signal: null });
  expect(old.logged('stopped')).toHaveLength(1);
  // It handed over leadership before it exited.
  expect(old.logged('role-changed').at(-1)?.['role']).toBe('follower');
  const leader = await successor();
  expect((await cluster.get(leader, namespace, 'k', { ...PATIENT, 'x-confman-min-version': token })).json['value']).toBe('v');
  old.start();
  await cluster.ready();
  expect((await cluster.get(old, namespace, 'k', { 'x-confman-min-version': token })).json['value']).toBe('v');
});
