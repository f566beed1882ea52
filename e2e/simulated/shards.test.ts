/** Eight groups on three nodes: reads across all of them, moves under load, and kills while they run. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacePath } from '../../lib/contract/api-paths.ts';
import { formatToken, mergeTokens, parseToken } from '../../lib/contract/token.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted, type RawResponse } from '../cluster/http.ts';
import { Load } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

const GROUPS = ['g1', 'g2', 'g3', 'g4', 'g5', 'g6', 'g7'];
const NAMESPACES = Array.from({ length: 60 }, (_, at) => `team${at % 6}/service${String(at).padStart(2, '0')}`);

let cluster: RealCluster;
/** Token that covers every write. */
let token = '0:0';
/** Token from before the first move. */
let early: RawResponse;

const node = (at: number): NodeProcess => cluster.nodes[at] as NodeProcess;
const seen = (): { readonly headers: Record<string, string> } => ({
  headers: { 'x-confman-min-version': token, 'x-confman-max-wait': '20s' },
});

async function change(path: string, method: 'POST' | 'PUT', body?: unknown): Promise<void> {
  await changeRegistry(cluster, path, method, body);
}

function recordToken(response: RawResponse): void {
  token = formatToken(mergeTokens(parseToken(token), parseToken(response.token)));
}

/** Every item of a list, page by page. */
async function all(by: NodeProcess, path: string, limit: number): Promise<readonly Record<string, unknown>[]> {
  const items: Record<string, unknown>[] = [];
  let cursor: string | null = null;
  do {
    const page: RawResponse = await cluster.api(by, `${path}limit=${limit}${cursor === null ? '' : `&cursor=${cursor}`}`, seen());
    expect([page.status, page.text]).toEqual([200, page.text]);
    items.push(...(page.json['items'] as Record<string, unknown>[]));
    cursor = page.json['nextCursor'] as string | null;
  } while (cursor !== null);
  return items;
}

beforeAll(async () => {
  cluster = await RealCluster.start();
  early = await cluster.put(node(1), 'team0/service00', 'early', 'older than all moves');
  if (early.status !== 201) throw new Error(early.text);
  for (const id of GROUPS) await change('/groups', 'POST', { id });
  for (const [at, prefix] of ['team0', 'team1'].entries()) {
    await change('/routes', 'PUT', { prefix, group: `g${at + 1}` });
    await movesEnd(cluster, node(0));
  }
  await change('/rebalance', 'POST');
  await movesEnd(cluster, node(0));
});
afterAll(async () => {
  await cluster?.stop();
});

describe('eight groups on three nodes', () => {
  test('take writes for any namespace through any node, and show them through every other with a vector token', async () => {
    await Promise.all(
      NAMESPACES.map(async (namespace, at) => {
        const operations = ['a', 'b', 'c'].map((key) => ({ op: 'put', key, value: `${namespace} ${key}` }));
        const response = await cluster.api(node(at % 3), `${namespacePath(namespace)}/batch`, {
          method: 'POST',
          body: { operations },
          headers: { 'x-confman-max-wait': '20s' },
        });
        expect([response.status, response.text]).toEqual([200, response.text]);
        recordToken(response);
      }),
    );
    expect(parseToken(token).length).toBeGreaterThan(GROUPS.length);
    for (const by of cluster.nodes) {
      const responses = await Promise.all(
        NAMESPACES.map(async (namespace) => cluster.api(by, `${namespacePath(namespace)}/config`, seen())),
      );
      for (const [at, response] of responses.entries()) {
        const values = (response.json['items'] as { readonly value: string }[]).map(({ value }) => value);
        const namespace = NAMESPACES[at] ?? '';
        expect(values).toEqual(expect.arrayContaining(['a', 'b', 'c'].map((key) => `${namespace} ${key}`)));
      }
    }
  });

  test('are listed, searched and audited as one, the same from every node', async () => {
    const expected = NAMESPACES.toSorted();
    const orders = new Set<string>();
    for (const by of cluster.nodes) {
      expect((await all(by, '/namespaces?', 7)).map(({ namespace }) => namespace)).toEqual(expected);
      const found = await all(by, '/configs?search=%20b&in=value&', 11);
      expect(found.map(({ namespace }) => namespace)).toEqual(expected);
      const audit = await all(by, '/audit?action=config.created&', 100);
      expect(audit).toHaveLength(3 * NAMESPACES.length + 1);
      orders.add(audit.map(({ id }) => id).join(' '));
    }
    expect(orders.size).toBe(1);
  });

  test('honour a token from before the moves, and the version that it names', async () => {
    for (const by of cluster.nodes) {
      const got = await cluster.get(by, 'team0/service00', 'early', { 'x-confman-min-version': early.token });
      expect([got.status, got.json['value'], got.json['version']]).toEqual([200, 'older than all moves', early.json['version']]);
    }
  });
});

describe('moves under load', () => {
  test('show no old value for the version in the body of a write, where a node has not heard of a move', async () => {
    const [near, late, namespace] = [node(0), node(2), 'team0/moving'];
    for (const id of ['default', 'g1', 'g2']) await change(`/groups/${id}/leader`, 'POST', { node: near.id });
    const old = await cluster.put(near, namespace, 'k', 'old');
    const read = async (version: string, maxWait: string): Promise<RawResponse> =>
      cluster.get(late, namespace, 'k', { 'x-confman-min-version': version, 'x-confman-max-wait': maxWait });
    expect((await read(old.token, '20s')).json['value']).toBe('old');
    await cluster.lab(late, { holdApply: true });
    try {
      await change('/routes', 'PUT', { prefix: namespace, group: 'g2' });
      await movesEnd(cluster, near);
      const version = String((await cluster.put(near, namespace, 'k', 'new')).json['version']);
      expect(version).toMatch(/^g2=/);
      expect((await read(version, '300ms')).code).toBe('version-not-reached');
      const reading = read(version, '20s');
      await cluster.lab(late, { holdApply: false });
      expect((await reading).json['value']).toBe('new');
    } finally {
      await cluster.lab(late, { holdApply: false });
    }
  });

  test('lose nothing, double nothing, and are resumed when their driver, a leader or a follower dies', async () => {
    const load = Load.begin(cluster, 4);
    await until('there is load', () => load.acknowledged > 40);
    const targets = ['g3', 'g4', 'g5', 'default'];
    for (const [round, group] of targets.entries()) {
      const by = node(round % 3);
      const before = load.acknowledged;
      await accepted('the change is taken', async () =>
        cluster.api(by, '/cluster/routes', { method: 'PUT', body: { prefix: 'load', group } }),
      );
      // The first move runs undisturbed. Then the leader of `default`, which drives moves, is killed, and then another node.
      const leader = await cluster.leader(cluster.nodes);
      const victim = round === 0 ? null : round % 2 === 1 ? leader : (cluster.others(leader)[0] ?? null);
      if (victim !== null) {
        expect((await cluster.api(leader, '/cluster/registry')).json['moves']).toHaveLength(1);
        await victim.kill();
        victim.start();
        await cluster.ready();
      }
      await movesEnd(cluster, by);
      await until('writes go on', () => load.acknowledged > before + 20);
      const [some] = load.entries();
      const placement = await cluster.api(by, `/cluster/placement?namespace=${encodeURIComponent(some?.namespace ?? '')}`);
      expect(placement.json['group']).toBe(group);
    }
    await load.end();
    expect(load.violations).toEqual([]);
    for (const { namespace, key, written } of load.entries()) {
      for (const by of cluster.nodes) {
        const last = written.at(-1);
        const headers = { 'x-confman-min-version': last?.token ?? '', 'x-confman-max-wait': '20s' };
        const { items } = await cluster.history(by, namespace, key, headers);
        expect(items.toReversed().map(({ value, version }) => `${String(value)} ${String(version)}`)).toEqual(
          written.map(({ value, version }) => `${value} ${version}`),
        );
      }
    }
  });
});
