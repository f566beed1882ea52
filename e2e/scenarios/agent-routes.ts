/** Every route of the agent, while it lacks the latest value: no response may contradict its token, its consistency mode or its stale mark. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { includesVersion } from '../../lib/client/view/freshness.ts';
import type { AgentRoute } from '../../server/cli/commands/applications/agent/routes.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { type RawResponse, rawRequest } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';
import type { LogKind, Store } from '../encryption/logs.ts';
import { Fleet } from '../rollouts/fleet.ts';

interface Request {
  /** `NS` stands for the namespace. */
  readonly path: string;
  /** What the response shows: the entry `v`, the state of the namespace, or neither. */
  readonly shows: 'value' | 'state' | 'nothing';
  readonly headers?: Readonly<Record<string, string>>;
  readonly method?: 'POST';
}

const REST = '/api/v1/namespaces/NS';

export const ROWS: Readonly<Record<AgentRoute, readonly Request[]>> = {
  entry: [{ path: `${REST}/config/v`, shows: 'value' }],
  list: [{ path: `${REST}/config`, shows: 'value' }],
  resolved: [
    { path: `${REST}/resolved?format=env`, shows: 'value' },
    { path: `${REST}/resolved`, shows: 'value', headers: { 'if-none-match': '"another"', prefer: 'wait=1' } },
  ],
  kv: [
    { path: '/v1/kv/NS/v?raw', shows: 'value' },
    { path: '/v1/kv/NS/v?raw&index=1&wait=1s', shows: 'value' },
    { path: '/v1/kv/NS/?recurse', shows: 'value' },
  ],
  leader: [{ path: '/v1/status/leader', shows: 'nothing' }],
  peers: [{ path: '/v1/status/peers', shows: 'nothing' }],
  self: [{ path: '/v1/agent/self', shows: 'nothing' }],
  catalog: [{ path: '/v1/catalog/services', shows: 'nothing' }],
  health: [{ path: '/health', shows: 'state' }],
  ready: [{ path: '/health/ready', shows: 'state' }],
  metrics: [{ path: '/metrics', shows: 'state' }],
  reject: [{ path: '/agent/reject?rollout=another', shows: 'nothing', method: 'POST' }],
};

/** The latest change, and what the agent may do about it. */
interface Expected {
  readonly token: string;
  readonly state: 'current' | 'behind' | 'unavailable' | 'refused';
  /** Value of a read without a requirement. */
  readonly served: string;
  /** Value of a read that requires the change; null if that has to fail. */
  readonly required: string | null;
}

function valueIn({ text }: RawResponse): string | undefined {
  const decoded = text.replaceAll(/"Value":"([^"]*)"/g, (_, value: string) => atob(value));
  return /\b(?:good|bad|newer)\b/.exec(decoded)?.[0];
}

function isStale({ headers }: RawResponse): boolean {
  return String(headers['x-confman-replica']).includes('stale=?1') || headers['x-consul-knownleader'] === 'false';
}

async function stateOf(url: string): Promise<{ readonly state: string; readonly rollout: string | null } | undefined> {
  return ((await rawRequest(`${url}/health`)).json['namespaces'] as { state: string; rollout: string | null }[])[0];
}

async function expectRoutes(url: string, namespace: string, { token, state, served, required }: Expected): Promise<void> {
  const check = async ({ path, shows, headers, method }: Request): Promise<void> => {
    const send = async (more: Request['headers'] = {}, query = ''): Promise<RawResponse> =>
      rawRequest(url + path.replace('NS', namespace) + query, { method, headers: { ...headers, ...more } });
    const plain = await send();
    expect([path, plain.status, valueIn(plain)]).toEqual([path, method === 'POST' ? 409 : 200, shows === 'value' ? served : undefined]);
    if (shows === 'state') expect(plain.text).toMatch(new RegExp(`state"?[:=]"${state}"`));
    if (shows !== 'value') return;
    expect([path, isStale(plain), 'age' in plain.headers]).toEqual([path, state !== 'current', state !== 'current']);
    if (path.startsWith('/v1/')) {
      // Only the served state has Consul indexes, so newer values cannot be returned before their switch.
      const confirmed = await send({}, '&consistent');
      expect([path, confirmed.status, valueIn(confirmed)]).toEqual(state === 'current' ? [path, 200, served] : [path, 500, undefined]);
      return;
    }
    if (state !== 'current') expect([path, includesVersion(plain.token, token)]).toEqual([path, false]);
    for (const demand of [{ 'x-confman-min-version': token }, { 'x-confman-consistency': 'linearizable' }]) {
      const read = await send({ ...demand, 'x-confman-max-wait': required === null ? '1s' : '30s' });
      const seen = read.status === 200 ? { value: valueIn(read), isStale: isStale(read) } : read.status;
      expect([path, demand, seen]).toEqual([path, demand, required === null ? 503 : { value: required, isStale: false }]);
    }
  };
  await Promise.all(Object.values(ROWS).flat().map(check));
}

export function agentRouteTests({ startStore }: LogKind): void {
  let cluster: RealCluster;
  let store: Store | undefined;

  beforeAll(async () => {
    store = await startStore?.();
    if (store !== undefined) await confman(['log', 'create', '--log', store.url], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD });
    cluster = await RealCluster.start({ log: store?.url, compares: false });
    if (store === undefined) await changeRegistry(cluster, '/groups', 'POST', { id: 'g' });
  });
  afterAll(async () => {
    await cluster.stop();
    await store?.remove();
  });

  /** With embedded Raft, its namespace is in another group than the credentials. */
  async function openFleet(): Promise<Fleet> {
    const fleet = await Fleet.open(cluster, onTestFinished);
    if (store !== undefined) return fleet;
    await changeRegistry(cluster, '/routes', 'PUT', { prefix: fleet.namespace, group: 'g' });
    await movesEnd(cluster, cluster.node('n1'));
    return fleet;
  }

  async function reaches(url: string, state: Expected['state']): Promise<void> {
    await until(`the agent is ${state}`, async () => (await stateOf(url))?.state === state);
  }

  test('an agent that waits for the permit of a rollback', async () => {
    const fleet = await openFleet();
    const { namespace, client } = fleet;
    await client.config.put(namespace, 'a', { value: 'first page' });
    // A switch keeps its permit until the application has fetched the values.
    const agents = [await fleet.agent(['--fetch-timeout', '1h']), await fleet.agent(['--fetch-timeout', '1h'])];
    const read = async (url: string, rest: string): Promise<RawResponse> => rawRequest(url + REST.replace('NS', namespace) + rest);
    await fleet.connected();
    await fleet.start('bad', { stages: [100], bake: 'manual', maxUnavailable: 1 });
    await until('both have accepted the candidate', async () => {
      await Promise.all(agents.map(async (url) => read(url, '/config/v')));
      return (await fleet.until(() => true)).instances.filter(({ status }) => status === 'accepted').length === 2;
    });
    const pages = await Promise.all(agents.map(async (url) => read(url, '/config?limit=1')));
    const { id } = await fleet.until(() => true);
    const { meta } = await client.changeRequests.controlRollout({ namespace, number: 1 }, { id, action: 'rollback' });
    const token = meta.token ?? '';
    const waiting = await until('one has switched', async () => {
      const states = await Promise.all(agents.map(stateOf));
      return states.some((one) => one?.rollout === null) && agents[states.findIndex((one) => one?.rollout !== null)];
    });
    await read(waiting, `/config/a?minVersion=${encodeURIComponent(token)}&maxWait=30s`);
    await expectRoutes(waiting, namespace, { token, state: 'behind', served: 'bad', required: 'good' });

    for (const url of agents.filter((one) => one !== waiting)) await read(url, '/config/v');
    await reaches(waiting, 'current');
    await expectRoutes(waiting, namespace, { token, state: 'current', served: 'good', required: 'good' });
    const first = pages[agents.indexOf(waiting)];
    const second = await read(waiting, `/config?limit=1&cursor=${String(first?.json['nextCursor'])}`);
    expect([valueIn(second), second.token, isStale(second)]).toEqual(['bad', first?.token, true]);
  });

  test('an agent whose node applies nothing', async () => {
    const fleet = await openFleet();
    const { groups } = await cluster.status(cluster.node('n1'));
    const late = cluster.nodes.find(({ id }) => groups.every(({ leader }) => leader !== id)) as NodeProcess;
    const url = await fleet.agent(['--endpoint', late.url]);
    await reaches(url, 'current');
    await cluster.lab(late, { holdApply: true });
    onTestFinished(async () => cluster.lab(late, { holdApply: false }));
    const { token } = await cluster.put(cluster.others(late)[0] as NodeProcess, fleet.namespace, 'v', 'newer');
    await reaches(url, 'unavailable');
    expect((await rawRequest(`${url}/health`)).json).toMatchObject({ status: 'degraded' });
    await expectRoutes(url, fleet.namespace, { token, state: 'unavailable', served: 'good', required: null });
    await cluster.lab(late, { holdApply: false });
    await reaches(url, 'current');
    await expectRoutes(url, fleet.namespace, { token, state: 'current', served: 'newer', required: 'newer' });
  });

  test('an agent whose key was revoked before the change', async () => {
    const fleet = await openFleet();
    const { data: key } = await fleet.client.keys.create({ name: 'agent', role: 'viewer' });
    fleet.env['CONFMAN_KEY'] = key.secret ?? '';
    const url = await fleet.agent();
    await reaches(url, 'current');
    await fleet.client.keys.revoke(key.id);
    const { meta } = await fleet.client.config.put(fleet.namespace, 'v', { value: 'newer' });
    await reaches(url, 'refused');
    expect((await rawRequest(`${url}/health`)).json).toMatchObject({ status: 'degraded', namespaces: [{ error: 'unauthenticated' }] });
    await expectRoutes(url, fleet.namespace, { token: meta.token ?? '', state: 'refused', served: 'good', required: null });
  });
}
