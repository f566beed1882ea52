/** Every route on a node that applies nothing: a write succeeds, a read shows what its token names or fails, and a revocation holds. */
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { PostgresServer } from '../../../server/external-log/testing/postgres-server.ts';
import { WebhookReceiver } from '../../../server/features/webhooks/testing/webhook-receiver.ts';
import { ensureLog } from '../../../server/external-log/testing/ensure-log.ts';
import { until } from '../../../testing/harness/until.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { writeKeyFile } from '../../cluster/key-file.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { OLD_KEY } from '../../encryption/fixture.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { NODE_ROWS } from './node-rows.ts';
import { READ_ROWS } from './read-rows.ts';
import { bearer, type Credential, type RouteCall, type Row, Scene, type Stage, urlOf } from './scene.ts';
import { BRIEFLY, isBehind, type Response, ROUTES, send, succeeds, Trial } from './trial.ts';
import { NAMESPACE_WRITE_ROWS, WRITE_ROWS } from './write-rows.ts';

type Role = 'follower' | 'read replica' | 'follower on PostgreSQL';

/** Starts a cluster with encryption. With Raft there are three voters, and a second group for `far` of which a read replica has no copy. */
async function start(role: Role, stops: (() => Promise<void>)[]): Promise<readonly [Stage, NodeProcess]> {
  const store = role === 'follower on PostgreSQL' ? await PostgresServer.start() : undefined;
  stops.push(async () => store?.remove());
  if (store !== undefined) await ensureLog([store.url]);
  const [founders, joining] = [store === undefined ? 3 : 2, role === 'read replica' ? 1 : 0];
  const cluster = await RealCluster.prepare({ nodes: founders + joining, joining, log: store?.url, compares: false });
  const receiver = await WebhookReceiver.start();
  stops.push(
    async () => cluster.stop(),
    async () => receiver.stop(),
  );
  const keyFile = join(cluster.folder, 'keys');
  writeKeyFile(keyFile, [OLD_KEY]);
  const flags = ['--encryption-key-file', keyFile, '--webhook-allow', '127.0.0.1'];
  for (const node of cluster.nodes) node.spec = { ...node.spec, flags: [...node.spec.flags, ...flags] };
  const voters = cluster.nodes.slice(0, founders);
  for (const node of voters) node.start();
  await cluster.ready(voters);
  const leader = await cluster.leader(voters);
  const stage = { cluster, leader, receiver: receiver.url };
  const node = cluster.others(leader).at(-1) as NodeProcess;
  const scene = new Scene(stage, 'near');
  await until('encryption is on', async () => (await scene.callLeader('GET', '/cluster/encryption')).text.includes('"phase":"idle"'));
  if (store === undefined) {
    await scene.reshard('POST', '/cluster/groups', { id: 'g', members: voters.map(({ id }) => id) });
    const second = voters.find((one) => one !== leader && one !== node) as NodeProcess;
    await until('another node leads g', async () => scene.callLeader('POST', '/cluster/groups/g/leader', { node: second.id }));
    await scene.reshard('PUT', '/cluster/routes', { prefix: 'far', group: 'g' });
    await scene.reshard('PUT', '/cluster/routes', { prefix: 'near', group: 'default' });
  }
  if (joining > 0) await cluster.addReadReplica(leader, node);
  return [stage, node];
}

/** Declares the tests. They share a cluster, and those that read come first, while every list still fits on one page. */
export function laggingMatrix(role: Role): void {
  const stops: (() => Promise<void>)[] = [];
  let started: readonly [Stage, NodeProcess];
  let trial: Trial;

  beforeAll(async () => {
    started = await start(role, stops);
  });
  beforeEach(async () => {
    trial = new Trial(...started, role !== 'follower on PostgreSQL');
    await trial.signUp();
  });
  afterEach(async () => trial.stage.cluster.lab(trial.node, { holdApply: false, dropPeers: [] }));
  afterAll(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  // oxlint-disable-next-line vitest/no-conditional-tests -- only this role has a second group with another leader
  if (role === 'follower')
    test('returns nothing new of another group to a revoked key when it has lost only the leader of default', async () => {
      const { cluster, leader } = trial.stage;
      const setup = new Scene(trial.stage, 'near');
      const key = (await setup.callLeader('POST', '/keys', { name: 'revoked', role: 'admin' })).json;
      await cluster.getAt(setup.token, trial.node, 'near', 'k');
      await cluster.lab(trial.node, { dropPeers: [leader.id] });
      await setup.callLeader('DELETE', `/keys/${String(key['id'])}`);
      const { version, token } = await new Scene(trial.stage, 'far').put('unseen');
      await until('it has the value', async () => {
        const row = (await cluster.status(trial.node)).groups
          .find(({ id }) => id === 'g')
          ?.members.find(({ node }) => node === trial.node.id);
        return (row?.appliedIndex ?? 0) >= Number.parseInt(version.replace(/^g=\d+:/, ''), 10);
      });
      const rows = Object.entries(READ_ROWS).filter(([id, { needs }]) => needs !== 'user' && !id.startsWith('consul '));
      await trial.each(Object.fromEntries(rows), async (id, scene, row) => {
        const call = { shows: scene.mark, ...(await row.prepare(scene)) };
        const isOld = ({ status, text }: Response): boolean =>
          status !== 500 && (status >= 400 || !(text.includes(call.shows) || text.includes('g=')));
        const headers = { ...bearer(key['secret']), ...BRIEFLY, 'x-confman-consistency': 'eventual', 'x-confman-min-version': token };
        await trial.check(id, 'revoked', ROUTES.get(id)?.kind === 'stream' ? { ...call, shows: '' } : call, headers, isOld);
        return call;
      });
      expect(trial.findings).toEqual([]);
    });

  test('honours tokens and revocations that it has not applied', async () => {
    const setup = new Scene(trial.stage, 'near');
    const key = (await setup.callLeader('POST', '/keys', { name: `revoked-${setup.mark}`, role: 'admin' })).json;
    const user = await setup.signUp();
    await trial.hold();
    await setup.callLeader('DELETE', `/keys/${String(key['id'])}`);
    await setup.callLeader('DELETE', `/people/${user.id}`);
    // The node knows neither this user nor her session.
    await trial.signUp();
    const revokedFor = ({ needs }: Row): Credential => (needs === 'user' ? user.session : bearer(key['secret']));

    await trial.each(READ_ROWS, async (id, scene, row) => {
      const call = { shows: scene.mark, ...(await row.prepare(scene)) };
      const token = { 'x-confman-min-version': scene.token };
      const as = row.needs === 'user' ? scene.user : trial.admin;
      const forward = { ...token, ...BRIEFLY, 'x-confman-on-timeout': 'forward' };
      const isCurrent = (response: Response): boolean => isBehind(response, id) || succeeds(response, call);
      const isRelayed = ROUTES.get(id)?.kind === 'read' || ROUTES.get(id)?.kind === 'node';
      await trial.check(id, 'with a token', call, { ...as, ...token, ...BRIEFLY }, isCurrent);
      const isRefused = (response: Response): boolean => response.status === 401 || response.status === 403 || isBehind(response, id);
      await trial.check(id, 'revoked', call, { ...revokedFor(row), ...token, ...BRIEFLY }, isRefused);
      // Consul's protocol has none of the other headers, and its clients send no token.
      if (id.startsWith('consul ')) {
        await trial.check(id, 'without a token', call, as, isCurrent);
        await trial.check(id, 'revoked, without a token', call, revokedFor(row), isRefused);
        return call;
      }
      if (isRelayed && role === 'read replica') await trial.forwardedRead(id, call, { ...as, ...forward });
      else await trial.check(id, 'forwarded', call, { ...as, ...forward }, isRelayed ? (one) => succeeds(one, call) : isCurrent);
      for (const headers of [forward, { ...BRIEFLY, 'x-confman-consistency': 'linearizable' }])
        await trial.check(id, `revoked, ${JSON.stringify(headers)}`, call, { ...revokedFor(row), ...headers }, isRefused);
      return call;
    });
    await trial.each(WRITE_ROWS, async (id, scene, row) => {
      const call = await row.prepare(scene);
      if (call.as === undefined) await trial.check(id, 'revoked', call, revokedFor(row), ({ status }) => status === 401 || status === 403);
      await trial.write(id, 'with a token', scene, row, call, { 'x-confman-min-version': scene.token });
      return call;
    });
    await trial.each(NODE_ROWS, async (id, scene, row) => {
      const call = await row.prepare(scene);
      const { secret } = (await scene.callLeader('POST', '/keys', { name: scene.mark, role: 'admin' })).json;
      await trial.write(id, 'with a new key', scene, row, { as: bearer(secret), ...call }, { 'x-confman-min-version': scene.token });
      return call;
    });

    const revokedAt = (await setup.callLeader('GET', '/audit?action=key.revoked&limit=1000')).json['items'] as {
      readonly time: string;
    }[];
    const since = `from=${revokedAt.at(-1)?.time}`;
    expect((await setup.callLeader('GET', `/audit?actor=revoked-${setup.mark}&${since}`)).json['items']).toEqual([]);
    expect(trial.findings).toEqual([]);
  });

  test('serves writes when it stops applying before the preparation, or just before the request', async () => {
    // A read replica lags in `default` as a follower does, and has served every write above. What differs is the group that it lacks.
    const [rows, prefixes] = role === 'read replica' ? [NAMESPACE_WRITE_ROWS, ['far']] : [WRITE_ROWS];
    for (const when of ['behind', 'stopping']) {
      const write = async (id: string, scene: Scene, row: Row): Promise<RouteCall> => {
        if (when === 'behind') await trial.hold();
        const call = await row.prepare(scene);
        if (when === 'stopping') await trial.hold();
        await trial.write(id, when, scene, row, call);
        return call;
      };
      await trial.each(rows, write, prefixes);
    }
    expect(trial.findings).toEqual([]);
  });

  test('has an agent that changes nothing, and shows what a token names or fails', async () => {
    const fleet = await Fleet.open(trial.stage.cluster, onTestFinished);
    await trial.hold();
    fleet.env['CONFMAN_ENDPOINT'] = trial.node.url;
    const agent = { url: await fleet.agent() };
    const entry = `/namespaces/${fleet.namespace}/config/v`;
    await until('the agent serves', async () => (await fetch(urlOf(agent, entry))).ok);
    const scene = new Scene(trial.stage, 'near');
    const headers = { ...BRIEFLY, 'x-confman-min-version': (await scene.callLeader('PUT', entry, { value: scene.mark })).token };
    const served: string[] = [];
    for (const { id, method, path } of ROUTES.values()) {
      const call = { path: path.replace(':namespace', fleet.namespace).replace(':key', 'v'), body: method === 'GET' ? undefined : {} };
      const { status, text } = await send(agent, id, call, { ...trial.admin, ...headers });
      if (status === 500 || (status < 400 && path.startsWith('/api') && !text.includes(scene.mark))) served.push(`${id}: ${text}`);
    }
    expect(served).toEqual([]);
  });
}
