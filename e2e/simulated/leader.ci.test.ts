/** Leaders that are cut off, lose their majority, or are killed. */
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import type { Entry } from '../../lib/contract/model.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';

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
  cluster = await RealCluster.start();
});
beforeEach(async () => {
  await cluster.ready();
  old = await cluster.leader();
  tests += 1;
  namespace = `leader-${tests}`;
});
afterAll(async () => {
  await cluster.stop();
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

test('goes on reading and stops writing when the majority is lost', async () => {
  const token = await written(old, 'k', 'v');
  const lost = cluster.others(old);
  await Promise.all(lost.map(async (node) => node.kill()));

  const headers = { 'idempotency-key': 'unknown', 'x-confman-max-wait': '3s' };
  const write = await cluster.put(old, namespace, 'unknown', 'v', { headers });
  expect([write.status, write.code]).toEqual([503, expect.stringMatching(/^(no-leader|write-outcome-unknown)$/) as unknown]);
  const later = await cluster.put(old, namespace, 'never', 'v', { headers: { 'x-confman-max-wait': '1s' } });
  expect([later.status, later.headers['retry-after']]).toEqual([503, expect.stringMatching(/^\d+$/) as unknown]);

  for (const readHeaders of [{}, { 'x-confman-min-version': token }]) {
    const read = await untilSettled('it calls itself stale', async () => {
      const response = await cluster.get(old, namespace, 'k', readHeaders);
      return response.headers['x-confman-replica']?.includes(';stale=?1') === true ? response : null;
    });
    expect([read.status, read.json['value'], read.headers['x-confman-replica']?.includes(';lag=')]).toEqual([200, 'v', false]);
  }
  const linearizable = await cluster.get(old, namespace, 'k', { ...LINEARIZABLE, 'x-confman-max-wait': '1s' });
  expect([linearizable.status, linearizable.code]).toEqual([503, 'read-index-timeout']);
  const [head = ''] = token.split(':');
  const beyond = await cluster.get(old, namespace, 'k', { 'x-confman-min-version': `${head}:1000000`, 'x-confman-max-wait': '500ms' });
  // Without a quorum nobody can say that the version is not of this log.
  expect([beyond.status, beyond.code]).toEqual([503, 'version-not-reached']);
  expect((await cluster.status(old)).cluster.verdict).toBe('unavailable');
  expect((await cluster.api(old, '/health', { key: null })).status).toBe(200);
  await vi.waitFor(async () => expect((await cluster.api(old, '/health/ready', { key: null })).status).toBe(503));

  for (const node of lost) node.start();
  await cluster.ready();
  // Whatever became of the first write, it happens once.
  const again = await until('the write is repeated', async () => {
    const put = await cluster.put(old, namespace, 'unknown', 'v', { headers });
    return put.status === 201 ? put : null;
  });
  expect(again.json['revision']).toBe(1);
  for (const node of cluster.nodes) {
    const seen = await cluster.get(node, namespace, 'unknown', { 'x-confman-min-version': again.token, 'x-confman-max-wait': '20s' });
    expect([node.id, seen.status, seen.json['revision']]).toEqual([node.id, 200, 1]);
  }
  await expectEqualContents(cluster.nodes);
});

test('lets the majority continue, and gives no wrong response in the minority, when links are cut', async () => {
  await written(old, 'k', 'first');
  await cluster.lab(old, { dropPeers: cluster.others(old).map(({ id }) => id) });
  const cut = cluster.put(old, namespace, 'cut', 'v', { headers: { 'idempotency-key': 'cut', 'x-confman-max-wait': '3s' } });
  const leader = await successor();
  const token = await written(leader, 'k', 'second');

  const linearizable = await cluster.get(old, namespace, 'k', LINEARIZABLE);
  expect([linearizable.status, linearizable.code]).toEqual([503, 'read-index-timeout']);
  const waiting = await cluster.get(old, namespace, 'k', { 'x-confman-min-version': token, 'x-confman-max-wait': '500ms' });
  expect([waiting.status, waiting.code]).toEqual([503, 'version-not-reached']);
  const eventual = await cluster.get(old, namespace, 'k');
  expect([eventual.status, eventual.json['value'], eventual.headers['x-confman-replica']?.includes(';stale=?1')]).toEqual([
    200,
    'first',
    true,
  ]);
  expect((await cut).status).toBe(503);

  await cluster.lab(old, { dropPeers: [] });
  const healed = await cluster.get(old, namespace, 'k', { 'x-confman-min-version': token, 'x-confman-max-wait': '20s' });
  expect([healed.status, healed.json['value']]).toEqual([200, 'second']);
  // The write of the minority was never acknowledged; repeated, it takes place once.
  expect((await cluster.api(leader, entryPath(namespace, 'cut'), { headers: PATIENT })).status).toBe(404);
  await written(old, 'cut', 'v');
  await expectEqualContents(cluster.nodes);
});

test('publishes each change request once and whole when it is killed in the middle', async () => {
  const via = cluster.others(old)[0]!;
  const requests = `/namespaces/${namespace}/change-requests`;
  const numbers = Array.from({ length: 12 }, (_, at) => at + 1);
  for (const number of numbers) {
    const operations = ['a', 'b'].map((key) => ({ op: 'put', key: `${number}/${key}`, value: 'v' }));
    const created = await cluster.api(via, requests, { method: 'POST', headers: PATIENT, body: { title: 'Change', operations } });
    expect(created.json).toMatchObject({ number });
  }
  const publish = async (number: number): Promise<string> =>
    until(`request ${number} is published`, async () => {
      const { status, json } = await cluster.api(via, `${requests}/${number}/publish`, { method: 'POST', body: { iteration: 1 } });
      return status === 200 ? String(json['version']) : null;
    });
  // Three callers publish all requests in turn, so that some are always under way.
  const callers = [1, 2, 3].map(async () => {
    const versions = [];
    for (const number of numbers) versions.push(await publish(number));
    return versions;
  });
  await publish(3);
  await old.kill();
  const seen = await Promise.all(callers);
  old.start();
  await cluster.ready();
  const { items } = (await cluster.api(old, `/namespaces/${namespace}/config`, { headers: PATIENT })).json as { items: Entry[] };
  expect(items).toHaveLength(2 * numbers.length);
  for (const versions of seen)
    expect(items).toMatchObject(items.map(({ key }) => ({ revision: 1, version: versions[Number.parseInt(key, 10) - 1] })));
  await expectEqualContents(cluster.nodes);
});
