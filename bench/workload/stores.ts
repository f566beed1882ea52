/** Confman, etcd and Consul with the same data, and the requests with which each does the same job. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConsistencyMode } from '../../lib/contract/model.ts';
import { must } from '../../lib/kernel/assert.ts';
import { TestIssuer } from '../../server/auth/testing/test-issuer.ts';
import { openClient, sendChecked } from '../load/client.ts';
import { NAMESPACE_KEYS, paddedNumber, type RequestTemplate } from '../load/plan.ts';
import { VALUE } from '../payload.ts';
import type { Processes } from '../processes.ts';
import { ConfmanCluster } from '../subjects/confman.ts';
import { type ConsulCluster, startConsul } from '../subjects/consul.ts';
import { putAllCall, putCall, rangeCall } from '../subjects/etcd-calls.ts';
import { etcdVersion, startEtcd } from '../subjects/etcd.ts';

/** `local`: a follower reads its own state. `fresh`: the read sees every write that the client has had acknowledged. */
export type Freshness = 'local' | 'fresh' | Extract<ConsistencyMode, 'eventual' | 'linearizable'>;

export interface Store extends Pick<ConsulCluster, 'nodes' | 'leaderPort' | 'stop'> {
  readonly name: string;
  /** Number of stored keys. */
  readonly keys: number;
  /** Version token of the loaded data; undefined for stores without tokens. */
  readonly token?: string;
  readonly put: RequestTemplate;
  get(freshness: Freshness): RequestTemplate;
  list(freshness: Freshness): RequestTemplate;
}

const TRACE = { traceparent: '00-0af7651916cd43dd8448{serial}-b7ad{serial}-01' };
const BASE64_VALUE = Buffer.from(VALUE).toString('base64');
/** Consul allows 64 operations in a transaction. */
const BATCH = 50;
/** Keys that fit into one frame of HTTP/2. */
const GRPC_BATCH = 10;
const LOADERS = 4;
const ONE = { responseBytesMin: VALUE.length };
const ALL = { responseBytesMin: NAMESPACE_KEYS * VALUE.length };
const AUDIENCE = 'https://confman.example.com';

const isLocal = (freshness: Freshness): boolean => freshness === 'local' || freshness === 'eventual';

export async function followerOf(store: Pick<Store, 'name' | 'nodes' | 'leaderPort'>): Promise<Store['nodes'][number]> {
  const leaderPort = await store.leaderPort();
  return must(
    store.nodes.find(({ port }) => port !== leaderPort),
    `${store.name} has a follower`,
  );
}

async function load(keys: number, write: (namespace: string, keys: readonly string[]) => Promise<unknown>): Promise<void> {
  let next = 0;
  const loader = async (): Promise<void> => {
    while (next < keys) {
      const from = next;
      next += BATCH;
      await write(
        paddedNumber(Math.floor(from / NAMESPACE_KEYS)),
        Array.from({ length: BATCH }, (_, at) => paddedNumber(from + at)),
      );
    }
  };
  await Promise.all(Array.from({ length: LOADERS }, loader));
}

async function send(port: number, method: string, path: string, body: unknown): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${path} returned ${response.status}: ${text}`);
}

export interface ConfmanStores {
  readonly cluster: ConfmanCluster;
  readonly byKey: Store;
  readonly byToken: Store;
}

export async function loadConfman(cluster: ConfmanCluster, keys: number): Promise<void> {
  const { leader } = await cluster.roles();
  await load(keys, async (namespace, some) => {
    const operations = some.map((key) => ({ op: 'put', key, value: VALUE }));
    return cluster.request(leader, `/namespaces/bench%2F${namespace}/batch`, { method: 'POST', body: { operations } });
  });
}

export async function confmanStores(
  processes: Processes,
  root: string,
  name: string,
  keys: number,
  { isEncrypted = false, hasTls = false }: { readonly isEncrypted?: boolean; readonly hasTls?: boolean } = {},
): Promise<ConfmanStores> {
  const issuer = await TestIssuer.start();
  processes.atEnd(async () => issuer.stop());
  const issuers = join(processes.tempDir(), 'issuers.json');
  writeFileSync(issuers, JSON.stringify([{ issuer: issuer.url, audience: AUDIENCE }]));
  const keyFile = join(processes.tempDir(), 'keys');
  writeFileSync(keyFile, randomBytes(32).toString('base64'));
  const env = { CONFMAN_TRUSTED_ISSUERS: issuers, ...(isEncrypted ? { CONFMAN_ENCRYPTION_KEY_FILE: keyFile } : {}) };
  const cluster = hasTls
    ? await ConfmanCluster.startWithTls(processes, { root, env })
    : await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node', env });
  const { leader, follower } = await cluster.roles();
  if (isEncrypted && (await cluster.request<{ activeKeyId: string | null }>(leader, '/cluster/encryption')).activeKeyId === null)
    throw new Error(`${name} has no active encryption key`);
  await loadConfman(cluster, keys);
  const sub = 'system:serviceaccount:bench:web';
  const rule = { issuer: issuer.url, when: [{ claim: 'sub', is: sub }], role: 'editor', namespaces: ['bench'] };
  await cluster.request(follower, '/access-rules/bench', { method: 'PUT', body: rule });
  const { secret } = await cluster.request<{ secret: string }>(leader, '/keys', {
    method: 'POST',
    body: { name: 'web', role: 'editor', scope: ['bench'] },
  });
  const iat = Math.floor(Date.now() / 1_000);
  const jwt = await issuer.token({
    aud: [AUDIENCE],
    sub,
    iat,
    exp: iat + 86_400,
    'kubernetes.io': { namespace: 'bench', pod: { name: 'web-7d9f' } },
  });
  const list = `/api/v1/namespaces/bench%2F${paddedNumber(0)}/config?consistency=linearizable`;
  const token = (await cluster.fetch(follower, list, { method: 'HEAD' })).headers.get('x-confman-token') ?? '';

  const store = (title: string, credential: string): Store => {
    const headers = { Authorization: `Bearer ${credential}`, ...TRACE };
    const path = '/api/v1/namespaces/bench%2F{namespace}/config';
    const read = (rest: string, freshness: Freshness): RequestTemplate => {
      const mode =
        freshness === 'local' || freshness === 'fresh' ? { 'X-Confman-Min-Version': '{token}' } : { 'X-Confman-Consistency': freshness };
      return { method: 'GET', path: `${path}${rest}`, headers: { ...headers, ...mode }, ca: cluster.ca };
    };
    return {
      name: title,
      keys,
      token,
      nodes: cluster.nodes,
      leaderPort: async () => (await cluster.roles()).leader.port,
      stop: async () => cluster.stop(),
      put: {
        method: 'PUT',
        path: `${path}/{n}`,
        headers: { ...headers, 'Content-Type': 'application/json' },
        body: JSON.stringify({ value: VALUE }),
        ca: cluster.ca,
      },
      get: (freshness) => ({ ...read('/{n}', freshness), ...ONE }),
      list: (freshness) => ({ ...read('?values=true&limit=1000', freshness), ...ALL }),
    };
  };
  return { cluster, byKey: store(name, secret), byToken: store(`${name}, workload token`, jwt) };
}

/** @returns null if etcd is not installed */
export async function etcdStore(processes: Processes, keys: number): Promise<Store | null> {
  const version = await etcdVersion();
  if (version === null) return null;
  const etcd = await startEtcd(processes, version);
  const port = await etcd.leaderPort();
  await load(keys, async (namespace, some) => {
    const client = await openClient(port, { method: 'gRPC' });
    const names = some.map((key) => namespace + key);
    while (names.length > 0) await sendChecked(client, putAllCall(names.splice(0, GRPC_BATCH), VALUE));
    client.close();
  });
  return {
    ...etcd,
    name: `etcd ${version}`,
    keys,
    put: { ...putCall('{namespace}{n}', VALUE), headers: TRACE },
    get: (freshness) => ({ ...rangeCall('{namespace}{n}', { isPrefix: false, isLocal: isLocal(freshness) }), headers: TRACE, ...ONE }),
    list: (freshness) => ({ ...rangeCall('{namespace}', { isPrefix: true, isLocal: isLocal(freshness) }), headers: TRACE, ...ALL }),
  };
}

/** @returns null if Consul is not installed */
export async function consulStore(processes: Processes, keys: number): Promise<Store | null> {
  const consul = await startConsul(processes);
  if (consul === null) return null;
  const port = await consul.leaderPort();
  await load(keys, async (namespace, some) =>
    send(
      port,
      'PUT',
      '/v1/txn',
      some.map((key) => ({ KV: { Verb: 'set', Key: `${namespace}/${key}`, Value: BASE64_VALUE } })),
    ),
  );
  const read = (rest: string, freshness: Freshness): RequestTemplate => ({
    method: 'GET',
    path: `/v1/kv/{namespace}/${rest}${isLocal(freshness) ? 'stale' : 'consistent'}`,
    headers: TRACE,
  });
  return {
    ...consul,
    name: `Consul ${consul.version}`,
    keys,
    put: { method: 'PUT', path: '/v1/kv/{namespace}/{n}', headers: TRACE, body: VALUE },
    get: (freshness) => ({ ...read('{n}?', freshness), ...ONE }),
    list: (freshness) => ({ ...read('?recurse&', freshness), ...ALL }),
  };
}
