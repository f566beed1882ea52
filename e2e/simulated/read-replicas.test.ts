/** Three voters with two groups, and a read replica in another region. The tests build on each other. */
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { createClient, type ConfmanClient } from '../../lib/client/create-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import { confman } from '../cluster/cli.ts';
import { QUICK_ELECTIONS, RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { installProgram } from '../../testing/sim/host/spawn.ts';
import { until } from '../../testing/harness/until.ts';

const VOTERS = ['n1', 'n2', 'n3'];

let cluster: RealCluster;
let n1: NodeProcess;
let replica: NodeProcess;

const clientOf = ({ url }: NodeProcess): ConfmanClient =>
  createClient({ endpoints: [url], key: cluster.adminKey, onNotice: () => undefined });
const cli = async (...args: string[]): ReturnType<typeof confman> =>
  confman([...args, '--endpoint', n1.url], { CONFMAN_KEY: cluster.adminKey });
const cutOff = (cut: boolean): void => cluster.network.distance(replica.id, VOTERS, cut);
const freshness = async (namespace: string): Promise<string> =>
  String((await cluster.get(replica, namespace, 'k')).headers['x-confman-replica']);

async function hasRole(id: string, ...roles: string[]): Promise<void> {
  await until(`${id} is ${roles.join(' or ')} in both groups`, async () => {
    const { groups } = await cluster.status(n1);
    return (
      groups.filter(({ members }) => members.some(({ node, role, ageMs }) => node === id && roles.includes(role) && ageMs === 0)).length ===
      2
    );
  });
}

beforeAll(async () => {
  // Staleness is measured in election timeouts.
  const flags = [...QUICK_ELECTIONS, '--log-tail-entries', '2', '--checkpoint-interval', '500ms'];
  cluster = await RealCluster.prepare({ nodes: 4, joining: 1, proxied: true, flags });
  [n1, replica] = [cluster.node('n1'), cluster.node('n4')];
  for (const id of VOTERS) cluster.node(id).start();
  await cluster.ready(cluster.others(replica));
  cutOff(false);
});
afterAll(async () => cluster.stop());

test('joins every group without a vote, forwards writes, and serves tokens, views, rollouts and the Consul protocol', async () => {
  await clientOf(n1).config.put('shop', 'k', { value: 'first' });
  const added = await cli('members', 'add', replica.id, '--read-replica', '--peer', replica.spec.peer, '--url', replica.url);
  expect(added.out, added.err).toMatch(/is added as a read replica[^]*It never votes/);
  replica.start();
  await cluster.ready([replica]);
  expect((await cluster.api(n1, '/cluster/groups', { method: 'POST', body: { id: 'g' } })).status).toBeLessThan(300);
  expect((await cluster.api(n1, '/cluster/routes', { method: 'PUT', body: { prefix: 'far', group: 'g' } })).status).toBeLessThan(300);
  await hasRole(replica.id, 'read-replica');
  await until('all is well', async () => (await cluster.status(n1)).cluster.verdict === 'healthy');
  expect((await cli('members')).out).toMatch(/n4\s+\w+\s+read-replica/);

  const client = clientOf(replica);
  for (const namespace of ['shop', 'far']) {
    await client.config.put(namespace, 'k', { value: 'mine' });
    for (const consistency of ['read-your-writes', 'linearizable'] as const)
      expect(await client.config.get(namespace, 'k', { consistency })).toMatchObject({
        data: { value: 'mine' },
        meta: { endpoint: replica.url },
      });
  }
  const consul = await fetch(`${replica.url}/v1/kv/shop/k?raw`, { headers: { 'x-consul-token': cluster.adminKey } });
  expect(await consul.text()).toBe('mine');

  const applied: unknown[] = [];
  const view = await client.subscribe('far', {
    apply: ({ entries, rollout }: Snapshot) => void applied.push([entries.get('k')?.value, rollout !== undefined]),
  });
  onTestFinished(() => view.close());
  await until('the instance is known', async () => (await clientOf(n1).changeRequests.previewRollout('far')).data.instances === 1);
  const rolled = await cli('put', 'far', 'k', 'rolled', '--rollout', '--bake', '1s');
  expect(rolled.code, rolled.err).toBe(0);
  expect(applied).toContainEqual(['rolled', true]);
});

test('is stale while it cannot apply, although it hears its leader', async () => {
  await cluster.lab(replica, { holdApply: true });
  await clientOf(n1).config.put('shop', 'k', { value: 'held' });
  await until('it says so', async () => (await freshness('shop')).includes('role=read-replica;group=default;stale=?1'));
  await vi.waitFor(async () =>
    expect((await cluster.status(n1)).cluster.reasons).toMatchObject([
      { code: 'apply-stalled', node: replica.id, group: 'default' },
      { code: 'read-replica-stale', node: replica.id, group: 'default' },
    ]),
  );
  expect((await clientOf(n1).changeRequests.previewRollout('shop')).data.coverage.missing).toEqual([replica.id]);
  await cluster.lab(replica, { holdApply: false });
  await until('it is current', async () => (await freshness('shop')).includes('lag=0'));
  expect((await cluster.get(replica, 'shop', 'k')).json['value']).toBe('held');
});

test('serves stale reads while it is cut off, never older than a token, and catches up by a snapshot', async () => {
  const client = clientOf(n1);
  const { data: key } = await client.keys.create({ name: 'app', role: 'viewer' });
  const before = await client.config.put('shop', 'k', { value: 'before' });
  await cluster.getAt(before.meta.token ?? '', replica, 'shop', 'k');
  cutOff(true);
  await client.keys.revoke(key.id);
  const missed = await cluster.put(n1, 'shop', 'k', 'after');
  await until('the log is truncated', async () => {
    await cluster.put(n1, 'shop', 'more', 'v');
    const rows = (await cluster.status(n1)).groups[0]?.members.filter(({ voter }) => voter) ?? [];
    return rows.every(({ snapshotIndex }) => snapshotIndex > Number.parseInt(missed.version.replace(/^\d+:/, ''), 10));
  });
  await until('it is stale', async () => (await freshness('shop')).includes('stale=?1'));
  const readAt = async (token: string): Promise<unknown> => {
    const { json } = await cluster.get(replica, 'shop', 'k', { 'x-confman-min-version': token, 'x-confman-max-wait': '0s' });
    return json['value'] ?? json['code'];
  };
  expect([await readAt(before.meta.token ?? ''), await readAt(missed.token)]).toEqual(['before', 'version-not-reached']);
  installProgram('printenv', (process) => {
    process.stdout.write(`${process.env[process.argv[1] ?? '']}\n`);
    process.exit();
  });
  const run = ['run', '-n', 'shop', '--once', '--no-state', '--endpoint', `${replica.url},${n1.url}`, '--', 'printenv', 'K'];
  expect((await confman(run, { CONFMAN_KEY: cluster.adminKey })).out).toBe('after\n');
  const got = await confman(['get', 'shop', 'k', '--consistency', 'eventual', '--endpoint', replica.url], {
    CONFMAN_KEY: key.secret ?? '',
  });
  expect([got.out.trim(), got.err]).toEqual(['before', expect.stringContaining('is stale')]);
  const statuses = async (): Promise<number[]> =>
    Promise.all(
      ['/health/ready', '/health/readable', '/metrics', '/namespaces/shop/config/k', '/session'].map(
        async (path) => (await cluster.api(replica, path, { key: key.secret })).status,
      ),
    );
  expect(await statuses()).toEqual([503, 200, 200, 200, 200]);
  expect((await cluster.status(replica)).cluster.reasons).toMatchObject([
    { code: 'read-replica-cut-off', node: replica.id, text: expect.stringMatching(/is cut off.* \d+ (s|min) old/) as unknown },
    { code: 'no-leader' },
    { code: 'no-leader' },
  ]);
  expect(await cluster.metric(replica, 'confman_read_replica_staleness_seconds')).toBeGreaterThan(1);
  await until('the failure tolerance is that of the voters', async () => (await cluster.status(n1)).cluster.canLose === 1);
  expect((await cli('members', 'promote', replica.id)).err).toContain('cannot be reached');

  await replica.kill();
  replica.start({ '--read-replica-max-stale': '4s' });
  await until('the limit applies', async () => (await cluster.get(replica, 'shop', 'k')).text.includes('read-replica-max-stale'));
  expect(await statuses()).toEqual([503, 503, 200, 503, 503]);
  expect((await cluster.api(replica, '/session', { method: 'POST', body: { key: key.secret } })).status).toBe(503);

  cutOff(false);
  expect((await cluster.getAt(missed.token, replica, 'shop', 'k')).json['value']).toBe('after');
  await until('the key is revoked there', async () => (await cluster.api(replica, '/session', { key: key.secret })).status === 401);
  expect(replica.logged('snapshot-installed').length).toBeGreaterThan(0);

  const stream = await until('a stream opens', async () => {
    const response = await fetch(`${replica.url}/api/v1/watch?namespace=far`, { headers: { authorization: `Bearer ${cluster.adminKey}` } });
    return response.ok && response;
  });
  cutOff(true);
  // It ends at the limit, because no revocation could end it any more.
  await stream.text().catch(() => '');
  cutOff(false);
});

test('is promoted and demoted on request, and keeps its role with a new disk and when a voter is removed', async () => {
  await hasRole(replica.id, 'read-replica');
  expect((await cli('members', 'promote', replica.id)).out).toContain('votes as soon as it has caught up');
  await hasRole(replica.id, 'follower', 'leader');
  await until('it leads', async () => (await cli('transfer-leader', replica.id)).code === 0);
  await until('it is demoted', async () => (await cli('members', 'demote', replica.id)).code === 0);
  await hasRole(replica.id, 'read-replica');
  expect((await clientOf(n1).audit({ action: 'member.role-changed' }).all()).length).toBe(2);

  await replica.kill();
  await replica.wipe();
  await until('it is replaced', async () => (await cli('members', 'replace', replica.id, '--yes')).out.includes('a read replica'));
  replica.start();
  await cluster.ready([replica]);
  await hasRole(replica.id, 'read-replica');

  await until('n3 is removed', async () => (await cluster.removeMember(n1, 'n3')).status === 200);
  // A learner is promoted within two election timeouts, in which a read replica asks its leader twice.
  const rounds = async (): Promise<number> => cluster.metric(replica, 'confman_raft_read_rounds_total');
  const since = await rounds();
  await until('four election timeouts have passed', async () => (await rounds()) > since + 4);
  await hasRole(replica.id, 'read-replica');
  expect([await cluster.voters(n1), (await cluster.status(n1)).cluster.canLose]).toEqual([['n1', 'n2'], 0]);
});

test('becomes a cluster of its own by a recovery, after the region of the voters is lost', async () => {
  const { token } = await cluster.put(n1, 'far', 'k', 'last');
  await cluster.getAt(token, replica, 'far', 'k');
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  const recovered = await confman(['recover', '--data', replica.spec.data, '--yes']);
  expect(recovered.code, recovered.out + recovered.err).toBe(0);
  replica.start();
  await cluster.ready([replica]);
  const client = clientOf(replica);
  expect(await client.config.value('far', 'k')).toBe('last');
  await client.config.put('far', 'k', { value: 'again' });
  expect(await cluster.voters(replica)).toEqual([replica.id]);
});
