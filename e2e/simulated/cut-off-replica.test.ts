/** One voter, two read replicas with room for one more vote, and a group that only the voter has. The tests build on each other. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { EventReader } from '../../server/http/testing/sse.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { rawRequest } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

let cluster: RealCluster;
let [voter, replica, other] = [] as unknown as [NodeProcess, NodeProcess, NodeProcess];

beforeAll(async () => {
  cluster = await RealCluster.prepare({ joining: 2, proxied: true, flags: ['--max-voters', '2'] });
  [voter, replica, other] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
  voter.start();
  await cluster.ready([voter]);
  for (const node of [replica, other]) await cluster.addReadReplica(voter, node);
  await changeRegistry(cluster, '/groups', 'POST', { id: 'eu', members: [voter.id] });
  await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'far', group: 'eu' });
  await movesEnd(cluster, voter);
});
afterAll(async () => cluster.stop());

test('watches, long polls and blocking queries work while it is cut off, unless they need a group that it lacks', async () => {
  const headers = { authorization: `Bearer ${cluster.adminKey}` };
  const watch = async (query: string): Promise<EventReader> => {
    const stream = await EventReader.open(`${replica.url}/api/v1/watch?${query}`, headers);
    onTestFinished(() => stream.close());
    return stream;
  };
  await cluster.put(voter, 'far', 'k', 'first');
  await cluster.put(voter, 'near', 'k', 'zero');
  await cluster.getAt((await cluster.put(voter, 'near', 'k', 'first')).token, replica, 'near', 'k');
  const [open, far] = [await watch('namespace=near'), await watch('namespace=far')];
  cluster.network.distance(replica.id, [voter.id, other.id], true);
  onTestFinished(() => cluster.network.healAll());
  expect(await far.next(({ event }) => event === 'change')).toBeNull();
  const bookmark = await open.next(({ data }) => data['stale'] === true);
  const streams = [open, await watch('namespace=near'), await watch(`namespace=near&since=${encodeURIComponent(bookmark?.id ?? '')}`)];
  expect(streams.map(({ response }) => response.status)).toEqual([200, 200, 200]);

  const poll = { headers: { 'if-none-match': '"outdated"', prefer: 'wait=60' } };
  expect((await cluster.api(replica, '/namespaces/near/resolved', poll)).status).toBe(200);
  expect((await cluster.api(replica, '/watch?namespace=far')).code).toBe('group-unreachable');
  const consul = `${replica.url}/v1/kv/near/k?raw&stale`;
  const index = Number((await rawRequest(consul, { headers })).headers['x-consul-index']);
  for (const known of [index - 1, index])
    expect(await rawRequest(`${consul}&index=${known}&wait=100ms`, { headers })).toMatchObject({ status: 200, text: 'first' });

  const { version } = (await cluster.put(voter, 'near', 'k', 'second')).json;
  cluster.network.distance(replica.id, [voter.id, other.id], false);
  for (const stream of streams) expect((await stream.next(({ event }) => event === 'change'))?.data['version']).toBe(version);
});

test('a request for the readers that is relayed lists those of all nodes', async () => {
  const { version } = await cluster.put(voter, 'read', 'k', 'v');
  for (const node of cluster.nodes)
    await cluster.api(node, '/readers', { method: 'POST', body: { namespace: 'read', version }, headers: { 'x-confman-client': node.id } });
  const list = await until('all nodes respond', async () => {
    const { json } = await cluster.api(replica, '/readers?namespace=read', { headers: { 'x-confman-node': voter.id } });
    return String(json['missing']) === '' && json;
  });
  expect(list['readers']).toMatchObject([{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }]);
});

test('of two promotions for one vote, the second is refused', async () => {
  const promote = async ({ id }: NodeProcess) =>
    cluster.api(voter, `/cluster/members/${id}/role`, { method: 'PUT', body: { role: 'voter' } });
  await until('the first is promoted', async () => (await promote(other)).status === 200);
  expect((await promote(replica)).code).toBe('too-many-voters');
});
