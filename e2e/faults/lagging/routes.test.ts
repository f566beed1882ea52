/** Every route on a node that applies nothing: a write succeeds, a read shows what its token names or fails, and a revocation holds. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { routeTable } from '../../../server/features/route-table.ts';
import { WebhookReceiver } from '../../../server/features/webhooks/testing/webhook-receiver.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { until } from '../../../testing/harness/until.ts';
import { EncryptionFixture, LATEST, OLD_KEY } from '../../encryption/fixture.ts';
import { type LogKind, POSTGRES, RAFT } from '../../encryption/logs.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { NODE_ROWS } from './node-rows.ts';
import { READ_ROWS } from './read-rows.ts';
import { bearer, type Credential, type RouteCall, type Row, Scene, type Stage, urlOf } from './scene.ts';
import { WRITE_ROWS } from './write-rows.ts';

const ROUTES = new Map(routeTable(true).map((route) => [route.id, route]));
/** `CONFMAN_ROUTES` names the rows to run. */
const ONLY = process.env['CONFMAN_ROUTES']?.split(',');
const BRIEFLY = { 'x-confman-max-wait': '20ms' };

interface Response {
  readonly status: number;
  /** The version, and the body. Of a stream, as much as it takes to show what the call expects. */
  readonly text: string;
}

async function send(node: Pick<NodeProcess, 'url'>, id: string, call: RouteCall, headers: Credential): Promise<Response> {
  const { path, body, shows = '' } = call;
  const response = await fetch(urlOf(node, path), {
    method: ROUTES.get(id)?.method ?? id.split(' ')[1] ?? '',
    redirect: 'manual',
    headers: { origin: node.url, ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...call.headers, ...headers },
    body: body === undefined ? null : JSON.stringify(body),
  });
  let text = `${response.headers.get('x-confman-version')} `;
  const isEndless = response.headers.get('content-type')?.includes('event-stream') === true;
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk as Uint8Array).toString();
    if (isEndless && text.includes(shows)) break;
  }
  return { status: response.status, text };
}

const succeeds = ({ status, text }: Response, { shows = '', refusal }: RouteCall): boolean =>
  (status < 400 && text.includes(shows)) || (refusal !== undefined && text.includes(`"${refusal}"`));

class Trial {
  /** What went wrong, one line each. */
  readonly findings: string[] = [];
  readonly stage: Stage;
  readonly node: NodeProcess;
  readonly admin: Credential;
  readonly #isRaft: boolean;
  #user: Credential = {};

  constructor(stage: Stage, node: NodeProcess, isRaft: boolean) {
    this.stage = stage;
    this.node = node;
    this.admin = bearer(stage.cluster.adminKey);
    this.#isRaft = isRaft;
  }

  async signUp(): Promise<void> {
    this.#user = (await new Scene(this.stage, 'near').signUp()).session;
  }

  /** Lets the node catch up, and stops it from applying more. */
  async hold(): Promise<void> {
    const { cluster } = this.stage;
    await cluster.lab(this.node, { holdApply: false });
    await until('it has caught up', async () => (await cluster.api(this.node, '/namespaces?limit=1', { headers: LATEST })).status === 200);
    await cluster.lab(this.node, { holdApply: true });
  }

  /** Runs each row for a namespace of `default`, and those that use it also for one of another group. */
  async each(rows: Readonly<Record<string, Row>>, run: (id: string, scene: Scene, row: Row) => Promise<RouteCall>): Promise<void> {
    for (const [id, row] of Object.entries(rows)) {
      if (ONLY?.includes(id) === false || (row.needs === 'raft' && !this.#isRaft)) continue;
      for (const prefix of this.#isRaft ? ['near', 'far'] : ['near']) {
        const scene = new Scene(this.stage, prefix, this.#user);
        const call = await run(id, scene, row);
        for (const cleanup of scene.cleanups) await cleanup();
        if (!JSON.stringify(call).includes(prefix)) break;
      }
    }
  }

  async check(id: string, what: string, call: RouteCall, headers: Credential, isRight: (response: Response) => boolean): Promise<void> {
    const response = await send(this.node, id, call, headers);
    if (!isRight(response)) this.findings.push(`${id} ${what}: ${call.path}: ${response.status} ${response.text.slice(0, 400)}`);
  }

  /** A group that the node lacks is read within the caller's wait. If that is too brief for a quorum, a longer one has to succeed. */
  async forwardedRead(id: string, call: RouteCall, headers: Credential): Promise<void> {
    let isTooBrief = false;
    await this.check(id, 'forwarded', call, headers, (response) => {
      isTooBrief = response.text.includes('read of g needs a quorum') && !response.text.includes(`"node":"${this.node.id}"`);
      return isTooBrief || succeeds(response, call);
    });
    if (isTooBrief) await this.check(id, 'given time', call, { ...headers, 'x-confman-max-wait': '10s' }, (one) => succeeds(one, call));
  }

  async write(id: string, what: string, scene: Scene, row: Row, call: RouteCall, headers: Credential = {}): Promise<void> {
    const as = call.as ?? (row.needs === 'user' ? scene.user : this.admin);
    await this.check(id, what, call, { ...as, ...headers }, (response) => succeeds(response, call));
  }
}

/** Three voters with encryption. With Raft there is a second group for `far`, and a read replica that has no copy of it. */
async function start(log: LogKind, role: 'follower' | 'read replica'): Promise<Trial> {
  const joining = role === 'read replica' ? 1 : 0;
  const { cluster } = await EncryptionFixture.start(log, {
    nodes: 3 + joining,
    joining,
    keys: [OLD_KEY],
    compares: false,
    flags: ['--webhook-allow', '127.0.0.1'],
  });
  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  const voters = cluster.nodes.slice(0, 3);
  const leader = await cluster.leader(voters);
  const stage = { cluster, leader, receiver: receiver.url };
  const node = cluster.others(leader).at(-1) as NodeProcess;
  const scene = new Scene(stage, 'near');
  await until('encryption is on', async () => (await scene.callLeader('GET', '/cluster/encryption')).text.includes('"phase":"idle"'));
  if (log === RAFT) {
    await scene.reshard('POST', '/cluster/groups', { id: 'g', members: voters.map(({ id }) => id) });
    const second = voters.find((one) => one !== leader && one !== node) as NodeProcess;
    await until('another node leads g', async () => scene.callLeader('POST', '/cluster/groups/g/leader', { node: second.id }));
    await scene.reshard('PUT', '/cluster/routes', { prefix: 'far', group: 'g' });
    await scene.reshard('PUT', '/cluster/routes', { prefix: 'near', group: 'default' });
  }
  if (joining > 0) await cluster.addReadReplica(leader, node);
  const trial = new Trial(stage, node, log === RAFT);
  await trial.signUp();
  return trial;
}

test('every route has a row', () => {
  const ids = [READ_ROWS, WRITE_ROWS, NODE_ROWS].flatMap((rows) => Object.keys(rows)).filter((id) => !id.startsWith('consul '));
  expect(ids.toSorted()).toEqual([...ROUTES.keys()].toSorted());
});

test('a follower that has lost only the leader of default returns nothing new of another group to a revoked key', async () => {
  const trial = await start(RAFT, 'follower');
  const { cluster, leader } = trial.stage;
  const setup = new Scene(trial.stage, 'near');
  const key = (await setup.callLeader('POST', '/keys', { name: 'revoked', role: 'admin' })).json;
  await cluster.getAt(setup.token, trial.node, 'near', 'k');
  await cluster.lab(trial.node, { dropPeers: [leader.id] });
  await setup.callLeader('DELETE', `/keys/${String(key['id'])}`);
  const { version, token } = await new Scene(trial.stage, 'far').put('unseen');
  await until('it has the value', async () => {
    const row = (await cluster.status(trial.node)).groups.find(({ id }) => id === 'g')?.members.find(({ node }) => node === trial.node.id);
    return (row?.appliedIndex ?? 0) >= Number.parseInt(version.replace(/^g=\d+:/, ''), 10);
  });
  const rows = Object.entries(READ_ROWS).filter(([id, { needs }]) => needs !== 'user' && !id.startsWith('consul '));
  await trial.each(Object.fromEntries(rows), async (id, scene, row) => {
    const call = { shows: scene.mark, ...(await row.prepare(scene)) };
    const isOld = ({ status, text }: Response): boolean => status >= 400 || !(text.includes(call.shows) || text.includes('g='));
    const headers = { ...bearer(key['secret']), ...BRIEFLY, 'x-confman-consistency': 'eventual', 'x-confman-min-version': token };
    await trial.check(id, 'revoked', ROUTES.get(id)?.kind === 'stream' ? { ...call, shows: '' } : call, headers, isOld);
    return call;
  });
  expect(trial.findings).toEqual([]);
});

for (const [log, role] of [
  [RAFT, 'follower'],
  [RAFT, 'read replica'],
  [POSTGRES, 'follower'],
] as const)
  describe.runIf(log.isInstalled)(`a ${role} ${log.title}`, () => {
    test('serves every write when it stops applying before the preparation, or just before the request', async () => {
      const trial = await start(log, role);
      await trial.each(WRITE_ROWS, async (id, scene, row) => {
        await trial.hold();
        const call = await row.prepare(scene);
        await trial.write(id, 'behind', scene, row, call);
        return call;
      });
      await trial.each(WRITE_ROWS, async (id, scene, row) => {
        const call = await row.prepare(scene);
        await trial.hold();
        await trial.write(id, 'stopping', scene, row, call);
        return call;
      });
      expect(trial.findings).toEqual([]);
    });

    test('honours tokens and revocations that it has not applied', async () => {
      const trial = await start(log, role);
      const setup = new Scene(trial.stage, 'near');
      const key = (await setup.callLeader('POST', '/keys', { name: 'revoked', role: 'admin' })).json;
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
        const isCurrent = (response: Response): boolean => response.status >= 500 || succeeds(response, call);
        const isRelayed = ROUTES.get(id)?.kind === 'read' || ROUTES.get(id)?.kind === 'node';
        await trial.check(id, 'with a token', call, { ...as, ...token, ...BRIEFLY }, isCurrent);
        const isRefused = ({ status }: Response): boolean => status === 401 || status === 403 || status >= 500;
        await trial.check(id, 'revoked', call, { ...revokedFor(row), ...token, ...BRIEFLY }, isRefused);
        // Consul's protocol has none of these headers.
        if (id.startsWith('consul ')) return call;
        if (isRelayed && role === 'read replica') await trial.forwardedRead(id, call, { ...as, ...forward });
        else await trial.check(id, 'forwarded', call, { ...as, ...forward }, isRelayed ? (one) => succeeds(one, call) : isCurrent);
        for (const headers of [forward, { ...BRIEFLY, 'x-confman-consistency': 'linearizable' }])
          await trial.check(id, `revoked, ${JSON.stringify(headers)}`, call, { ...revokedFor(row), ...headers }, isRefused);
        return call;
      });
      await trial.each(WRITE_ROWS, async (id, scene, row) => {
        const call = await row.prepare(scene);
        if (call.as === undefined)
          await trial.check(id, 'revoked', call, revokedFor(row), ({ status }) => status === 401 || status === 403);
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
      expect((await setup.callLeader('GET', `/audit?actor=revoked&${since}`)).json['items']).toEqual([]);
      expect(trial.findings).toEqual([]);
    });

    test('has an agent that changes nothing, and shows what a token names or fails', async () => {
      const trial = await start(log, role);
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
        if (status < 400 && path.startsWith('/api') && !text.includes(scene.mark)) served.push(`${id}: ${text}`);
      }
      expect(served).toEqual([]);
    });
  });
