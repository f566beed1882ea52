/** Credentials rotate under `run`, `render` and an agent, while all three have the candidate of a rollout. They restart no program. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestIssuer } from '../../server/auth/testing/test-issuer.ts';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { Fleet } from './fleet.ts';

const OPENED_STREAMS = 'confman_http_request_duration_seconds_count{method="GET",route="/api/v1/watch",status="200"}';

function replace(file: string, text: string): void {
  writeFileSync(`${file}.new`, `${text}\n`, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}

/** Starts the three clients at one node, with other credentials than the administrator's. */
async function clientsOf(fleet: Fleet, node: NodeProcess, credential: Readonly<Record<string, string>>) {
  const admin = { ...fleet.env };
  Object.assign(fleet.env, { CONFMAN_KEY: '', CONFMAN_ENDPOINT: node.url, ...credential });
  writeFileSync(join(fleet.folder, 'v.tpl'), '{{ config.v }} {{ config.other }}');
  await fleet.client.config.put(fleet.namespace, 'other', { value: 'before' });
  await fleet.client.config.get(fleet.namespace, 'other', { node: node.id });
  const flags = ['--service', 'web', '--min-uptime', '100ms'];
  fleet.spawn('run', [...flags, '--', 'sh', '-c', 'echo "$V $OTHER"; exec cat']);
  fleet.spawn('render', [...flags, 'v.tpl:v.txt:true']);
  const agent = await fleet.agent(flags);
  Object.assign(fleet.env, admin);
  const served = async (key: string): Promise<string> => (await fetch(`${agent}/v1/kv/${fleet.namespace}/${key}?raw`)).text();
  const have = async (values: string): Promise<void> => {
    await until(`all clients have ${values}`, async () => {
      const printed = fleet.members[0]?.output.trim().split('\n').at(-1);
      const fetched = `${await served('v')} ${await served('other')}`;
      const all = [fetched, printed, readFileSync(join(fleet.folder, 'v.txt'), 'utf8')];
      if (all.some((one) => one !== values)) throw new Error([...all, ...fleet.members.map(({ log }) => log)].join('\n'));
      return true;
    });
  };
  /** The write reaches the clients only on new streams, and needs their permits. */
  const follow = async (value: string): Promise<void> => {
    await fleet.client.config.put(fleet.namespace, 'other', { value });
    await have(`next ${value}`);
    const rollout = await fleet.until(({ counts }) => counts.accepted === 3);
    expect([rollout.state, rollout.instances.length]).toEqual(['running', 3]);
  };
  await have('good before');
  return {
    async takeCandidate(): Promise<void> {
      await fleet.connected();
      await fleet.start('next', { stages: [100], bake: 'manual' });
      await have('next before');
      await fleet.until(({ counts }) => counts.accepted === 3);
    },
    follow,
    async finish(): Promise<void> {
      await follow('after');
      await fleet.control('advance');
      expect(await fleet.until()).toMatchObject({ state: 'published', total: 3 });
    },
  };
}

async function securedCluster(): Promise<{ readonly cluster: RealCluster; readonly caFile: string }> {
  const cluster = await RealCluster.prepare({ nodes: 2 });
  onTestFinished(async () => cluster.stop());
  const authority = new TestAuthority();
  const fileOf = (name: string, text: string): string => {
    replace(join(cluster.folder, name), text);
    return join(cluster.folder, name);
  };
  for (const node of cluster.nodes) {
    const { cert, key } = authority.issue(node.id);
    const files = ['--tls-cert', fileOf(`${node.id}.crt`, cert), '--tls-key', fileOf(`${node.id}.key`, key)];
    node.spec = { ...node.spec, ca: authority.ca, url: node.url.replace('http:', 'https:'), flags: [...node.spec.flags, ...files] };
    node.start();
  }
  await cluster.ready();
  return { cluster, caFile: fileOf('ca.pem', authority.ca) };
}

test('an API key file rotates with TLS, at a current node and at a lagging one', async () => {
  const { cluster, caFile } = await securedCluster();
  const leader = await cluster.leader();
  const [node] = cluster.others(leader) as [NodeProcess];
  const fleet = await Fleet.open(cluster, onTestFinished);
  const keyFile = join(fleet.folder, 'key');
  const installKey = async (): Promise<{ readonly id: string; readonly token: string }> => {
    const { json, token } = await cluster.api(leader, '/keys', { method: 'POST', body: { name: 'web', role: 'viewer' } });
    replace(keyFile, String(json['secret']));
    return { id: String(json['id']), token };
  };
  const old = await installKey();
  await cluster.getAt(old.token, node, fleet.namespace, 'v');
  const clients = await clientsOf(fleet, node, { CONFMAN_KEY_FILE: keyFile, CONFMAN_CA: caFile });
  await clients.takeCandidate();
  const revoke = async (id: string): Promise<unknown> =>
    cluster.getAt((await cluster.api(leader, `/keys/${id}`, { method: 'DELETE' })).token, node, fleet.namespace, 'v');

  const second = await installKey();
  await revoke(old.id);
  await clients.follow('between');

  // The node refuses the second key, and has not applied the third.
  await revoke(second.id);
  await cluster.lab(node, { holdApply: true });
  const streams = async (): Promise<number> => cluster.metric(node, OPENED_STREAMS);
  const before = await streams();
  await installKey();
  await until('the clients have new streams', async () => (await streams()) >= before + 3);
  await cluster.lab(node, { holdApply: false });
  await clients.finish();
  expect(fleet.starts[0]).toBe('good before next before next between next after');
});

test('a workload token file rotates, and its tokens expire', async () => {
  const issuer = await TestIssuer.start();
  onTestFinished(async () => issuer.stop());
  const cluster = await RealCluster.prepare({ nodes: 1 });
  onTestFinished(async () => cluster.stop());
  const node = cluster.nodes[0] as NodeProcess;
  const [issuers, tokenFile] = [join(cluster.folder, 'issuers.json'), join(cluster.folder, 'token')];
  replace(issuers, JSON.stringify([{ issuer: issuer.url, audience: 'confman' }]));
  node.start({ '--trusted-issuers': issuers });
  await cluster.ready();
  const fleet = await Fleet.open(cluster, onTestFinished);
  await fleet.client.accessRules.put('web', { issuer: issuer.url, when: [{ claim: 'sub', is: 'web' }], role: 'viewer' });
  /** A node accepts a token until a minute after its `exp`. */
  const installToken = async (seconds: number): Promise<string> => {
    const exp = Math.ceil(Date.now() / 1000) + seconds - 60;
    const token = await issuer.token({ sub: 'web', aud: 'confman', iat: exp - 600, exp });
    replace(tokenFile, token);
    return token;
  };
  await installToken(3600);
  const clients = await clientsOf(fleet, node, { CONFMAN_TOKEN_FILE: tokenFile });

  // The restart ends the streams of the first token.
  await node.terminate();
  let latest = await installToken(4);
  let renewal = Promise.resolve();
  const timer = setInterval(() => (renewal = renewal.then(async () => void (latest = await installToken(4)))), 500);
  onTestFinished(async () => {
    clearInterval(timer);
    await renewal;
  });
  node.start({ '--trusted-issuers': issuers });
  await cluster.ready();
  await clients.takeCandidate();
  const key = latest;
  await until('the tokens of all streams have expired', async () => (await cluster.api(node, '/session', { key })).status === 401);
  await clients.finish();
  expect(fleet.starts[0]).toBe('good before next before next after');
});
