/** Settings that change by rolling restart: addresses and the cluster secret. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { joinKey, requestProof, recoveryProof } from '../../server/auth/join-proof.ts';
import { hashSecret } from '../../server/auth/secret.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import type { NodeProcess, NodeSpec } from '../cluster/node-process.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { until } from '../../testing/harness/until.ts';

const [OLD, NEW] = ['the secret before the rotation', 'the secret after the rotation'];
type Change = (spec: NodeSpec) => NodeSpec;

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start({ env: { CONFMAN_CLUSTER_SECRET: OLD } });
});
afterAll(async () => {
  await cluster.stop();
});

function secrets(own: string, accepted?: string): Change {
  return (spec) => ({
    ...spec,
    env: {
      ...Object.fromEntries(Object.entries(spec.env).filter(([name]) => !name.startsWith('CONFMAN_CLUSTER_SECRET'))),
      CONFMAN_CLUSTER_SECRET: own,
      ...(accepted === undefined ? {} : { CONFMAN_CLUSTER_SECRET_ACCEPTED: accepted }),
    },
  });
}

async function newAddresses(): Promise<Change> {
  const ports = await freePorts(6);
  const address = (id: string, offset: number): string => `127.0.0.1:${ports[2 * cluster.nodes.indexOf(cluster.node(id)) + offset]}`;
  const list = cluster.nodes.map(({ id }) => `${id}=${address(id, 1)}`).join(',');
  return (spec) => {
    const [listen, peer] = [address(spec.id, 0), address(spec.id, 1)];
    const flags = [...spec.flags, '--listen', listen, '--peer-listen', peer, '--initial-cluster', list];
    return { ...spec, flags, peer, url: `http://${listen}` };
  };
}

/** Waits until every node reports a healthy cluster, with the addresses that the nodes really have. */
async function settled(): Promise<void> {
  await cluster.ready();
  const nodes = cluster.nodes.map(({ spec: { id, peer, url } }) => ({ id, peer, url }));
  const healthy = { cluster: { verdict: 'healthy', reasons: [], canLose: 1 }, nodes };
  for (const node of cluster.nodes) await vi.waitFor(async () => expect(await cluster.status(node)).toMatchObject(healthy));
}

async function roll(load: Load, nodes: readonly NodeProcess[], ...changes: readonly Change[]): Promise<void> {
  for (const node of nodes) {
    expect((await node.terminate()).code).toBe(0);
    await load.burst(2);
    for (const change of changes) node.spec = change(node.spec);
    node.start();
    await settled();
    // The writer takes the nodes in turn, so this reaches each of them.
    await load.burst(3);
  }
}

async function signIn(node: NodeProcess): Promise<string> {
  const { headers } = await cluster.api(node, '/session', {
    method: 'POST',
    key: null,
    body: { key: cluster.adminKey },
    headers: { origin: node.url },
  });
  return headers['set-cookie']?.split(';')[0] ?? '';
}

/** Response statuses for everything that derives from a secret: a session, a join, a key recovery. */
async function uses(node: NodeProcess, secret: string, cookie: string): Promise<readonly number[]> {
  const request = { id: 'n4', nonce: 'ab'.repeat(32) };
  const key = { name: `recovered-${node.id}`, secretHash: hashSecret(`${node.id} ${secret}`) };
  const post = async (path: string, body: object): Promise<number> =>
    (await cluster.api(node, path, { method: 'POST', key: null, body })).status;
  return [
    (await cluster.api(node, '/session', { key: null, headers: { cookie } })).status,
    await post('/cluster/join', { ...request, proof: requestProof(joinKey(secret), request) }),
    await post('/keys/recover', { ...key, proof: recoveryProof(joinKey(secret), key) }),
  ];
}

test('addresses and the cluster secret change by rolling restart under load', async () => {
  const [n1, n2] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const oldCookie = await signIn(n1);
  const load = Load.begin(cluster, 1);
  load.pauseMs = TRICKLE_MS;
  try {
    await roll(load, cluster.nodes, secrets(OLD, NEW), await newAddresses());
    await roll(load, cluster.nodes, secrets(NEW, OLD));
    const newCookie = await signIn(n1);
    expect(await uses(n2, OLD, oldCookie)).toEqual([200, 200, 201]);
    // The others drop the old secret at their start in the next test.
    await roll(load, [n1], secrets(NEW));
    expect(await uses(n1, OLD, oldCookie)).toEqual([401, 403, 403]);
    expect(await uses(n1, NEW, newCookie)).toEqual([200, 200, 201]);
  } finally {
    await load.end();
  }
  await expectAllWritten(cluster, load);
});

test('nodes that all move at once find each other by initial-cluster, and an unreachable peer address is not recorded', async () => {
  const [n1, , n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const [move, recorded] = [await newAddresses(), n3.spec.peer];
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  for (const node of cluster.nodes) node.spec = move(secrets(NEW)(node.spec));
  // A node responds at this address, but not the one that advertises it.
  for (const node of cluster.nodes) node.start(node === n3 ? { '--advertise-peer': n1.spec.peer } : {});
  const status = await until('all URLs are recorded', async () => {
    const seen = await cluster.status(n3);
    return seen.nodes.every(({ id, url }) => url === cluster.node(id).url) && seen;
  });
  expect(status.nodes.map(({ peer }) => peer)).toEqual(cluster.nodes.map((node) => (node === n3 ? recorded : node.spec.peer)));
  const reason = status.cluster.reasons.find(({ code, node }) => code === 'address-not-recorded' && node === n3.id);
  expect(reason?.text).toMatch(new RegExp(`${n1.spec.peer}.*${recorded}`));
});
