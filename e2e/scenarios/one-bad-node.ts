/** Some rows of the table in `testing/sim/bad-node`, with the callers as processes and their own HTTP clients. */
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { createNodeClient, type NodeClient } from '../../lib/client/node/create-node-client.ts';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { until } from '../../testing/harness/until.ts';
import { startBalancer } from '../cluster/balancer.ts';
import { type CliResult, confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { rawRequest } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { Fleet } from '../rollouts/fleet.ts';

let cluster: RealCluster;

const idsOf = (nodes: readonly NodeProcess[]): string[] => nodes.map(({ id }) => id);
const urlsOf = (nodes: readonly NodeProcess[]): string[] => nodes.map(({ url }) => url);

const FAULTS = {
  'cut off from all': async (bad) => cluster.lab(bad, { dropPeers: idsOf(cluster.others(bad)) }),
  stalled: async (bad) => cluster.lab(bad, { holdApply: true }),
  frozen: (bad) => bad.pause(),
} satisfies Record<string, (bad: NodeProcess) => unknown>;

/** What one caller works with. Its namespace has `v=good` before the fault, and `v=new` after it. */
class Scene {
  readonly fleet: Fleet;
  readonly namespace: string;
  /** Lead to the bad node first. */
  readonly endpoints: readonly string[];

  constructor(fleet: Fleet, endpoints: readonly string[]) {
    this.fleet = fleet;
    this.namespace = fleet.namespace;
    this.endpoints = endpoints;
    fleet.env['CONFMAN_ENDPOINT'] = endpoints.join();
  }

  client(): NodeClient['client'] {
    const { client, close } = createNodeClient({ endpoints: this.endpoints, key: cluster.adminKey });
    onTestFinished(async () => close());
    return client;
  }

  /** Runs a command without a saved token, as a pipeline does. */
  async cli(...args: string[]): Promise<CliResult> {
    const home = mkdtempSync(join(this.fleet.folder, 'home-'));
    return confman(args, { ...this.fleet.env, HOME: home, XDG_STATE_HOME: home, CONFMAN_TIMEOUT: '2m' });
  }
}

/** Starts a caller before the fault. The function that it returns is called after the change, and expects the caller to see that. */
type Caller = (scene: Scene) => Promise<() => Promise<unknown>>;

const sees = async (what: string, current: () => unknown): Promise<unknown> => until(what, async () => (await current()) === 'new');

const CALLERS: Readonly<Record<string, Caller>> = {
  view: async (scene) => {
    const view = await scene.client().subscribe(scene.namespace);
    return async () => sees('the view', () => view.get('v'));
  },
  watch: async (scene) => {
    const { client } = scene.fleet;
    const changes = scene.client().watch({ namespace: scene.namespace, values: true, since: client.session.export().token });
    await client.config.put(scene.namespace, 'first', { value: 'opens the stream' });
    await changes.next();
    return async () => {
      for await (const item of changes) if (item.type === 'change') return expect(item.change.changes).toMatchObject([{ value: 'new' }]);
      return expect.unreachable('the watch has ended');
    };
  },
  agent: async ({ fleet, namespace }) => {
    const url = `${await fleet.agent()}${entryPath(namespace, 'v')}`;
    await fleet.connected();
    return async () => sees('the agent', async () => (await rawRequest(url)).json['value']);
  },
  run: async ({ fleet }) => {
    fleet.run(1);
    await fleet.confirmed(1);
    return async () => sees('the program', () => fleet.starts[0]?.replace('good ', ''));
  },
  get: async (scene) => async () => {
    expect(await scene.cli('get', scene.namespace, 'v')).toEqual({ code: 0, out: 'new', err: '' });
  },
  put: async (scene) => async () => {
    // The bad node has this value, and would call the write unnecessary.
    expect(await scene.cli('put', scene.namespace, 'v', 'good')).toMatchObject({
      code: 0,
      out: expect.stringContaining('revision 3') as unknown,
    });
  },
  promote: async (scene) => {
    const to = `${scene.namespace}-prod`;
    await scene.fleet.client.config.put(to, 'v', { value: 'good' });
    return async () => {
      expect(await scene.cli('promote', scene.namespace, to, 'v', '--yes')).toMatchObject({
        code: 0,
        out: expect.stringContaining('1 key') as unknown,
      });
    };
  },
  plan: async (scene) => async () => {
    const file = join(scene.fleet.folder, 'new.env');
    writeFileSync(file, 'v=new\n');
    expect(await scene.cli('plan', '--from', 'env', file, '-n', scene.namespace, '--exit-code')).toMatchObject({ code: 0 });
  },
};

/** A plain client cannot leave a node by itself, so it has to get an error. @returns the response, which must come before its wait ends */
async function blockingQuery(bad: NodeProcess, { namespace }: Fleet): Promise<() => Promise<unknown>> {
  const headers = { 'x-consul-token': cluster.adminKey };
  const url = `${bad.url}/v1/kv/${namespace}/v?raw`;
  const index = (await rawRequest(url, { headers })).headers['x-consul-index'];
  const response = rawRequest(`${url}&index=${index}&wait=10m`, { headers, timeoutMs: 600_000 });
  response.catch(() => undefined);
  return async () => expect([(await response).status, (await response).text]).toEqual([500, 'No cluster leader']);
}

/** Sends a request, and closes the connection without waiting for a response. */
async function sendAndLeave({ url }: NodeProcess, request: string, body: string, header = ''): Promise<void> {
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port) });
  await once(socket, 'connect');
  const headers = `host: node\r\nauthorization: Bearer ${cluster.adminKey}\r\ncontent-type: application/json\r\n${header}`;
  await new Promise(
    (resolve) => void socket.write(`${request} HTTP/1.1\r\n${headers}content-length: ${body.length}\r\n\r\n${body}`, resolve),
  );
  socket.destroy();
}

/** Callers give up on a frozen node, and write a newer value elsewhere. Then the node runs again, and finds their requests. */
async function abandonedWrites(role: 'follower' | 'leader'): Promise<void> {
  const leader = await cluster.leader();
  const bad = role === 'leader' ? leader : (cluster.others(leader)[0] as NodeProcess);
  const healthy = cluster.others(bad);
  const { namespace } = await Fleet.open(cluster, onTestFinished);
  const put = async (node: NodeProcess, key: string): Promise<unknown> =>
    until(`${node.id} writes ${key}`, async () => (await cluster.put(node, namespace, key, 'new')).status < 300);
  const late = JSON.stringify({ value: 'late' });
  bad.pause();
  onTestFinished(() => bad.resume());
  await sendAndLeave(bad, `PUT ${entryPath(namespace, 'put')}`, late);
  await sendAndLeave(bad, `DELETE ${entryPath(namespace, 'deleted')}`, '');
  await sendAndLeave(bad, `PUT ${entryPath(namespace, 'relayed')}`, late, `x-confman-node: ${healthy[0]?.id}\r\n`);
  await sendAndLeave(bad, `PUT /v1/kv/${namespace}/consul`, 'late');
  const keys = ['put', 'deleted', 'relayed', 'consul'];
  await until('a healthy node leads', async () => healthy.includes(await cluster.leader(healthy)));
  for (const key of keys) await put(await cluster.leader(healthy), key);
  bad.resume();
  await cluster.ready();
  await put(bad, 'later');
  const successor = await cluster.leader();
  const values = await Promise.all(keys.map(async (key) => [key, (await cluster.get(successor, namespace, key)).json['value']]));
  expect(values).toEqual(keys.map((key) => [key, 'new']));
}

/** Declares a test for each row. They leave the cluster healthy. */
export function badNodeTests(
  rows: readonly (readonly [role: 'follower' | 'leader', fault: keyof typeof FAULTS])[],
  take = async (): Promise<RealCluster> => RealCluster.start(),
  release = async (used: RealCluster): Promise<void> => used.stop(),
): void {
  beforeAll(async () => {
    cluster = await take();
  });
  afterEach(() => {
    for (const { isRunning, output } of cluster.nodes) if (!isRunning) throw new Error(`a node has ended: ${output.slice(-3000)}`);
  });
  afterAll(async () => {
    await release(cluster);
  });

  test.each(['follower', 'leader'] as const)('a %s that was frozen drops the writes whose callers have left', abandonedWrites);

  test.each(rows)('a %s that is %s harms no caller', async (role, fault) => {
    const leader = await cluster.leader();
    const bad = role === 'leader' ? leader : (cluster.others(leader)[0] as NodeProcess);
    const healthy = cluster.others(bad);
    const cells: { readonly name: string; readonly fleet: Fleet; readonly check: () => Promise<unknown>; spread(): void }[] = [];
    const open = async (): Promise<Fleet> => {
      const fleet = await Fleet.open(cluster, onTestFinished);
      await cluster.getAt(fleet.client.session.export().token, bad, fleet.namespace, 'v');
      return fleet;
    };
    for (const address of ['a list', 'a balancer'])
      for (const [name, caller] of Object.entries(CALLERS)) {
        const balancer = await startBalancer([bad.url]);
        onTestFinished(balancer.stop);
        const fleet = await open();
        const check = await caller(new Scene(fleet, address === 'a list' ? urlsOf([bad, ...healthy]) : [balancer.url]));
        cells.push({ name: `${name} by ${address}`, fleet, check, spread: () => balancer.route(urlsOf([bad, ...healthy])) });
      }
    if (fault !== 'frozen') {
      const fleet = await open();
      cells.push({ name: 'a blocking query', fleet, check: await blockingQuery(bad, fleet), spread: () => undefined });
    }

    await FAULTS[fault](bad);
    onTestFinished(async () => {
      bad.resume();
      await cluster.lab(bad, { holdApply: false, dropPeers: [] });
      await cluster.ready();
    });
    for (const cell of cells) cell.spread();
    // A stalled leader finds out by this write.
    await until('a healthy node leads', async () => (await cluster.put(await cluster.leader(healthy), 'probe', 'k', 'v')).status < 300);
    const successor = await cluster.leader(healthy);
    expect(healthy).toContain(successor);
    for (const { fleet } of cells) expect((await cluster.put(successor, fleet.namespace, 'v', 'new')).status).toBe(200);
    // Until then a read without a token may be outdated, as on any follower.
    if (fault !== 'frozen')
      await until('it says that it is stale', async () =>
        (await cluster.get(bad, 'probe', 'k')).headers['x-confman-replica']?.includes('stale'),
      );

    const results = await Promise.allSettled(cells.map(async ({ check }) => check()));
    expect(results.flatMap((result, at) => (result.status === 'rejected' ? [`${cells[at]?.name}: ${String(result.reason)}`] : []))).toEqual(
      [],
    );
  });
}
