/** Every response to a minimum version (docs/reference/consistency.md), by HTTP and on every node. */
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import type { RawResponse } from '../cluster/http.ts';
import { releaseCluster, takeCluster } from '../cluster/cluster-pool.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

const PATH = entryPath('tokens', 'k');
const NODES = ['n1', 'n2', 'n3'] as const;

let cluster: RealCluster;
/** Belongs to the write that every test reads. */
let put: RawResponse;
let history: string;
let term: bigint;

beforeAll(async () => {
  cluster = await takeCluster();
  put = await cluster.put(await cluster.leader(), 'tokens', 'k', 'v');
  [history] = put.token.split('/') as [string];
  term = BigInt(put.version.split(':')[0] as string);
});
afterAll(async () => {
  await releaseCluster(cluster);
});

async function read(
  node: NodeProcess,
  min: string | readonly string[],
  headers: Readonly<Record<string, string>> = {},
): Promise<RawResponse> {
  return cluster.api(node, PATH, {
    headers: { 'x-confman-min-version': typeof min === 'string' ? min : [...min], 'x-confman-max-wait': '300ms', ...headers },
  });
}

/** Expects HEAD to return the same status and headers as GET, without a body. */
async function expectSameHead(node: NodeProcess, min: string, status: number): Promise<void> {
  const head = await cluster.api(node, PATH, { method: 'HEAD', headers: { 'x-confman-min-version': min, 'x-confman-max-wait': '300ms' } });
  expect([head.status, head.text, head.token.startsWith(`${history}/`)]).toEqual([status, '', true]);
}

describe.each(NODES)('on %s', (id) => {
  const node = (): NodeProcess => cluster.node(id);

  test('refuses versions of another cluster and of an unknown lineage', async () => {
    const [clusterId = '', lineageId = ''] = history.split('.');
    const other = (text: string): string => (text === 'deadbeef' ? 'deadbee0' : 'deadbeef');
    for (const [min, code] of [
      [`${other(clusterId)}.${lineageId}/${put.version}`, 'version-of-another-cluster'],
      [`${other(clusterId)}.${lineageId}/1:9007199254740993`, 'version-of-another-cluster'],
      [`${clusterId}.${other(lineageId)}/${put.version}`, 'version-of-another-lineage'],
      [`${put.token}, ${other(clusterId)}.${lineageId}/1:1`, 'version-of-another-cluster'],
    ] as const) {
      const response = await read(node(), min, { 'x-confman-max-wait': '30s' });
      expect([min, response.status, response.code]).toEqual([min, 409, code]);
      await expectSameHead(node(), min, 409);
    }
  });

  test('serves what it has applied under the right term only', async () => {
    for (const min of [put.version, put.token, `default=${put.version}`, `0:0, ${put.token}`]) {
      const response = await read(node(), min, { 'x-confman-max-wait': '20s' });
      expect([min, response.status, response.json['value']]).toEqual([min, 200, 'v']);
      expect(response.index).toBeGreaterThanOrEqual(put.index);
    }
    for (const min of [`${term + 1n}:${put.index}`, `${history}/9223372036854775807:${put.index}`, `${term + 1n}:2`]) {
      const response = await read(node(), min);
      expect([min, response.status, response.code]).toEqual([min, 409, 'version-of-another-history']);
      await expectSameHead(node(), min, 409);
    }
  });

  // Each waits until its deadline, so they run together.
  test.concurrent.for(['9007199254740991', '9007199254740992', '9007199254740993', '9223372036854775807'])(
    'knows that index %s cannot come from this log',
    async (index, context) => {
      const full = await read(node(), `${history}/${term}:${index}`, { 'x-confman-max-wait': '30s' });
      context.expect([full.status, full.code]).toEqual([409, 'version-from-the-future']);
      const group = { required: `${term}:${index}`, reason: expect.stringContaining('committed no further') as unknown };
      // The response depends on the leader, whose message may arrive too late on a busy machine.
      await vi.waitFor(async () => {
        const bare = await read(node(), `${term}:${index}`, { 'x-confman-max-wait': '1500ms' });
        context.expect([bare.status, bare.code, bare.headers['retry-after']]).toEqual([503, 'version-not-reached', '1']);
        context.expect((bare.json['groups'] as readonly unknown[])[0]).toMatchObject(group);
      });
      const redirected = await read(node(), `${term}:${index}`, { 'x-confman-on-timeout': 'redirect' });
      const leads = /;role=leader/.test(redirected.headers['x-confman-replica'] ?? '');
      context
        .expect([redirected.status, redirected.headers['location'] ?? null])
        .toEqual(leads ? [503, null] : [307, `${(await cluster.leader()).url}/api/v1${PATH.replace('/api/v1', '')}`]);
    },
  );

  test('folds repeated headers into one list', async () => {
    expect((await read(node(), ['0:0', put.token], { 'x-confman-max-wait': '20s' })).status).toBe(200);
    const bad = await read(node(), [put.token, '007:1']);
    expect([bad.status, (bad.json['errors'] as readonly { readonly element: number }[])[0]?.element]).toEqual([400, 2]);
    await expectSameHead(node(), '007:1', 400);
    const future = await read(node(), ['0:0', `${history}/${term}:999999999`], { 'x-confman-max-wait': '30s' });
    expect([future.status, future.code]).toEqual([409, 'version-from-the-future']);
  });

  test('decides on 304 and 404 by the requested state', async () => {
    const headers = { 'x-confman-min-version': put.token, 'x-confman-max-wait': '20s' };
    const same = await cluster.api(node(), PATH, { headers: { ...headers, 'if-none-match': `"${put.version}"` } });
    expect([same.status, same.text, same.token.startsWith(`${history}/`)]).toEqual([304, '', true]);
    const none = await cluster.api(node(), entryPath('tokens', 'none'), { headers });
    expect([none.status, none.code]).toEqual([404, 'entry-not-found']);
    expect(none.index).toBeGreaterThanOrEqual(put.index);
  });

  test('takes a write with the version of another node, and refuses one of another log', async () => {
    const key = `by-${id}`;
    const next = await cluster.put(node(), 'tokens', key, 'v', { headers: { 'x-confman-min-version': put.token } });
    expect(next.status).toBe(201);
    for (const other of cluster.nodes) {
      const response = await cluster.get(other, 'tokens', key, { 'x-confman-min-version': next.token, 'x-confman-max-wait': '20s' });
      expect([other.id, response.status, response.json['version']]).toEqual([other.id, 200, next.version]);
    }
    const refused = await cluster.put(node(), 'tokens', key, 'w', { headers: { 'x-confman-min-version': `${history}/${term}:999999999` } });
    expect([refused.status, refused.code]).toEqual([409, 'version-from-the-future']);
  });
});
