/**
 * Mixes commits, reruns, proposals of several users, approvals, pauses, rollbacks, undos, stopped services and elections in seeded orders,
 * under review and required rollouts. `shop/prod` and `pay/prod` inherit `shared/prod`. `CONFMAN_SEEDS=50` runs more seeds.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { type NodeClient, createNodeClient } from '../../lib/client/node/create-node-client.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { ChangeRequest, RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { modelSeeds } from '../../testing/harness/seeds.ts';
import { until } from '../../testing/harness/until.ts';
import { installProgram } from '../../testing/sim/host/spawn.ts';
import { Random } from '../../testing/sim/random.ts';
import { type CliResult, confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { signIn } from '../cluster/sign-in.ts';
import { CLI } from '../rollouts/fleet.ts';
import { SOURCE, isTrueExit, nameOf, orderViolations, restartViolations, untrueCause } from './life-cycle-rules.ts';

const STEPS = 40;
const [SHOP, PAY] = ['shop/prod', 'pay/prod'];
const NAMESPACES = [SOURCE, SHOP, PAY];
const LATEST = { consistency: 'linearizable' } as const;
const PLAN = { required: true, stages: [50, 100], bake: '3s', timeout: '15s' };
const WAIT_S = 30;

beforeAll(() =>
  installProgram('service', (process) => {
    if (Object.values(process.env).some((value) => value?.startsWith('bad'))) process.exit(1);
  }),
);

async function pass(ms: number): Promise<void> {
  await new Promise((resolve) => void setTimeout(resolve, ms));
}

class Team {
  readonly #cluster: RealCluster;
  readonly #random: Random;
  readonly #node: NodeClient;
  readonly #keys = new Map<string, string>();
  readonly #instances = new Map<string, ChildProcess[]>();
  /** The files of the pipeline, by namespace and key. */
  readonly #commit: Record<string, Record<string, string>> = { [SHOP]: { shop: '0' }, [PAY]: { pay: '0' } };
  readonly #waits: Promise<void>[] = [];
  /** Requests that a command has opened, but could not schedule. It has said why. */
  readonly #refused = new Set<string>();
  readonly violations: string[] = [];
  readonly log: string[] = [];
  #values = 0;

  constructor(cluster: RealCluster, seed: number) {
    this.#cluster = cluster;
    this.#random = new Random(seed, 'life cycle');
    this.#node = createNodeClient({ endpoints: cluster.nodes.map(({ url }) => url), key: cluster.adminKey });
  }

  async start(hasGroups: boolean): Promise<void> {
    const [cluster, { client }] = [this.#cluster, this.#node];
    const leader = await cluster.leader();
    if (hasGroups) {
      await client.shards.createGroup({ id: 'pay' });
      await client.shards.putRoute({ prefix: 'pay', group: 'pay' });
    }
    this.#keys.set('root', cluster.adminKey);
    this.#keys.set('ci', (await client.keys.create({ name: 'ci', role: 'editor' })).data.secret ?? '');
    for (const username of ['ann', 'bob', 'cat']) {
      const headers = await signIn(cluster, leader, username, (await this.#ok('root', `users add ${username} --role editor`)).out);
      const key = await cluster.api(leader, '/session/keys', { method: 'POST', key: null, headers, body: { name: 'cli', role: 'editor' } });
      this.#keys.set(username, (JSON.parse(key.text) as { secret: string }).secret);
    }
    await client.config.put(SOURCE, 'shared', { value: '0' });
    await this.#ok('ci', this.#applyLine());
    await client.policies.put(SOURCE, { sharedWith: ['shop', 'pay'] }, { confirm: true });
    for (const namespace of [SHOP, PAY]) await client.policies.put(namespace, { inherits: [SOURCE] }, { confirm: true });
    const review = { approvals: 1, trustedProposers: ['ci'] };
    for (const path of ['shared', 'shop', 'pay'])
      await client.policies.put(path, { review, rollout: { ...PLAN, ...(path === 'pay' && { minInstances: 1 }) } }, { confirm: true });
    for (const namespace of [SHOP, SHOP, PAY]) await this.#startInstance(namespace);
  }

  async stop(): Promise<void> {
    for (const namespace of this.#instances.keys()) await this.#stopInstances(namespace);
    await this.#node.close();
  }

  #env(user: string): Record<string, string> {
    const endpoints = this.#cluster.nodes.map(({ url }) => url).join();
    return {
      PATH: process.env['PATH'] ?? '',
      HOME: this.#cluster.folder,
      CONFMAN_ENDPOINT: endpoints,
      CONFMAN_KEY: this.#keys.get(user) ?? '',
    };
  }

  async #run(user: string, line: string): Promise<CliResult> {
    this.log.push(`${new Date().toISOString()} ${user}: ${line}`);
    const result = await confman(line.split(' '), this.#env(user));
    this.log.push(`${new Date().toISOString()} ${user}: ${line} exits with ${result.code}: ${result.err}`);
    return result;
  }

  /** @param races errors that another step of the search may cause */
  async #ok(user: string, line: string, races = /$^/): Promise<CliResult> {
    const result = await this.#run(user, line);
    if (result.code !== 0 && !races.test(result.err)) this.violations.push(`${line} exits with ${result.code}: ${result.err}`);
    return result;
  }

  async #startInstance(namespace: string): Promise<void> {
    const running = this.#instances.get(namespace) ?? [];
    const args = [CLI, 'run', '-n', namespace, '--name', `web-${(this.#values += 1)}`, '--min-uptime', '1s', '--', 'service'];
    this.#instances.set(namespace, [
      ...running,
      spawn(process.execPath, args, { cwd: this.#cluster.folder, env: this.#env('root') as never }),
    ]);
    const connected = async (): Promise<number> => (await this.#node.client.changeRequests.previewRollout(namespace)).data.instances;
    await until('the instance is connected', async () => (await connected()) > running.length);
  }

  async #stopInstances(namespace: string): Promise<void> {
    for (const child of this.#instances.get(namespace) ?? []) if (child.kill('SIGTERM')) await once(child, 'exit');
    this.#instances.set(namespace, []);
  }

  #lacksInstances = (namespace: string): boolean => this.#instances.get(namespace)?.length === 0;

  #applyLine(): string {
    const folder = join(this.#cluster.folder, `commit-${(this.#values += 1)}`);
    for (const [namespace, entries] of Object.entries(this.#commit)) {
      mkdirSync(join(folder, namespace, '..'), { recursive: true });
      writeFileSync(join(folder, `${namespace}.json`), JSON.stringify(entries));
    }
    return `apply ${folder} --documents --yes`;
  }

  #newValue(): string {
    return `${this.#random.chance(0.2) ? 'bad' : 'good'}${(this.#values += 1)}`;
  }

  async #requests(state?: 'open'): Promise<readonly RequestSummary[]> {
    return this.#node.client.changeRequests.list({ ...LATEST, state }).all();
  }

  async #read(name: RequestName): Promise<ChangeRequest> {
    return (await this.#node.client.changeRequests.get(name, LATEST)).data;
  }

  /** Runs a writing command with `--wait` in the background, and checks its result against the requests that it names. */
  async #write(user: string, line: string): Promise<void> {
    const startedMs = Date.now();
    const check = async ({ code, out, err }: CliResult): Promise<void> => {
      const printed = JSON.parse(out || '{}') as Partial<ChangeRequest> & { requests?: ChangeRequest[] };
      const names = printed.requests ?? (printed.number === undefined ? [] : [printed as ChangeRequest]);
      const own = await Promise.all(names.map(async (one) => this.#read(one)));
      const refused = [...err.matchAll(/confman requests show (\S+) (\d+)/g)].map(([, namespace, number]) => `${namespace} #${number}`);
      for (const name of refused) this.#refused.add(name);
      if (code === 4 && err.includes('no-instances')) return;
      const isOwn = own.every(({ author }) => author.name === user);
      if (!isOwn || !isTrueExit(code, own, startedMs, startedMs + WAIT_S * 1000))
        this.violations.push(`${line} exits with ${code} for ${own.map((one) => `${nameOf(one)} (${one.status})`).join()}: ${err}`);
    };
    this.#waits.push(this.#run(user, `${line} --wait ${WAIT_S}s --output json`).then(check));
    await pass(500);
    if (this.#random.chance(0.6)) await this.#approve('newest');
  }

  async #pick(matches: (request: RequestSummary) => boolean): Promise<string | null> {
    const requests = (await this.#requests('open')).filter(matches);
    return requests.length === 0 ? null : nameOf(this.#random.pick(requests)).replace('#', '');
  }

  async #control(action: string, phases: readonly string[]): Promise<void> {
    const name = await this.#pick((one) => phases.includes(phaseOf(one)));
    if (name !== null) await this.#ok('bob', `rollout ${action} ${name}`, /has ended|was published|was rolled back/);
  }

  async #approve(which: 'any' | 'newest' = 'any'): Promise<void> {
    const name = await this.#pick(({ approved, createdAt }) => !approved && (which === 'any' || Date.now() - Date.parse(createdAt) < 1000));
    if (name !== null) await this.#ok('bob', `requests approve ${name}`);
  }

  async #elect(): Promise<void> {
    const leader = await this.#cluster.leader();
    this.log.push(`${new Date().toISOString()} ${leader.id} is killed`);
    await leader.kill();
    await this.#cluster.leader(this.#cluster.others(leader));
    leader.start();
    await this.#cluster.ready();
  }

  async step(): Promise<void> {
    const random = this.#random;
    const commit = async (): Promise<void> => {
      for (const [namespace, entries] of Object.entries(this.#commit))
        if (random.chance(0.7)) entries[namespace.split('/')[0]!] = this.#newValue();
      return this.#write('ci', this.#applyLine());
    };
    const put = async (): Promise<void> =>
      this.#write(random.pick(['ann', 'cat']), `put ${random.pick(NAMESPACES)} key${random.int(4)} ${this.#newValue()}`);
    const approve = async (): Promise<void> => {
      for (let count = random.between(1, 4); count > 0; count--) await this.#approve();
    };
    const actions = {
      commit,
      put,
      putAgain: put,
      approve,
      approveAgain: approve,
      rerun: async () => this.#write('ci', this.#applyLine()),
      pause: async () => (random.chance(0.5) ? this.#control('pause', ['running']) : this.#control('resume', ['paused'])),
      rollback: async () => this.#control('rollback', ['running', 'paused', 'waiting']),
      undo: async () => this.#undo(),
      scale: async () => (this.#lacksInstances(PAY) ? this.#startInstance(PAY) : random.chance(0.4) && this.#stopInstances(PAY)),
      elect: async () => random.chance(0.4) && this.#elect(),
    };
    await random.pick(Object.values(actions))();
    await pass(random.pick([0, 0, 0, 500, 2000, 5000]));
    await this.#requireTrueCauses();
  }

  /** After the undo of a change, none of its requests is left open. */
  async #undo(): Promise<void> {
    const candidates = (await this.#requests('open')).filter((one) => ['waiting', 'running', 'paused'].includes(phaseOf(one)));
    if (candidates.length === 0) return;
    const request = this.#random.pick(candidates);
    const { namespace, change } = request;
    const { code } = await this.#ok('cat', `revert ${namespace} ${change} --yes --when-approved`, /has ended|is published/);
    const { state } = await this.#read(request);
    if (code === 0 && state === 'open') this.violations.push(`the undo has left ${nameOf(request)} open`);
  }

  /** The leader needs a moment to store a new cause. */
  async #requireTrueCauses(): Promise<void> {
    const check = async (): Promise<true> => {
      const open = await this.#requests('open');
      const isRefused = (one: RequestSummary): boolean => this.#refused.has(nameOf(one)) && one.whenApproved === null;
      const untrue = open.flatMap((one) => (isRefused(one) ? [] : (untrueCause(one, open, this.#lacksInstances) ?? [])));
      if (untrue.length > 0) throw new Error(untrue.join('\n'));
      return true;
    };
    await until('every approved request has a true cause', check, (WAIT_S + 20) * 1000);
  }

  /** Brings the instances back, approves everything, and resumes what only a user can. Every request then has to end. */
  async finish(): Promise<void> {
    if (this.#lacksInstances(PAY)) await this.#startInstance(PAY);
    const hasEnded = async (): Promise<true> => {
      await this.#approve();
      const left = (await this.#requests('open')).filter((one) => !['open', 'cancelled', 'rolled-back'].includes(phaseOf(one)));
      for (const one of left.filter((request) => phaseOf(request) === 'paused')) {
        const { resumes, cause } = (await this.#node.client.changeRequests.rollout(one)).data;
        if (resumes !== true)
          await this.#ok('bob', `rollout ${cause === 'unaffected' ? 'advance' : 'resume'} ${one.namespace} ${one.number}`);
      }
      if (left.length > 0) throw new Error(left.map((one) => `${nameOf(one)}: ${one.status}`).join('\n'));
      return true;
    };
    await until('all requests have ended', hasEnded, { timeoutMs: 900_000, intervalMs: 2000 });
    await Promise.all(this.#waits);
    await this.#requireTrueCauses();
    const requests = await Promise.all((await this.#requests()).map(async (one) => this.#read(one)));
    const events = (await this.#node.client.audit(LATEST).all()).toReversed();
    const isBad = ({ state, changes }: ChangeRequest): boolean =>
      state === 'published' && changes.some(({ value }) => value?.startsWith('bad'));
    // A bad value of the source harms nobody where both consumers override it.
    const bad = requests.filter((one) => one.namespace !== SOURCE && isBad(one)).map((one) => `${nameOf(one)} has published a bad value`);
    this.violations.push(...orderViolations(events, requests), ...restartViolations(requests), ...bad);
    this.log.push(...events.map(({ time, action, namespace, message }) => `${time} ${action} ${namespace} ${message}`));
  }
}

test.each(modelSeeds(2, 12))('every approved request ends in its turn, and --wait reports its own change, seed %i', async (seed) => {
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const team = new Team(cluster, seed);
  onTestFinished(async () => team.stop());
  try {
    await team.start(seed % 2 === 0);
    for (let step = 0; step < STEPS && team.violations.length === 0; step++) await team.step();
    await team.finish();
  } catch (error) {
    team.violations.push(String(error));
  }
  expect(team.violations, team.violations.length > 0 ? team.log.join('\n') : '').toEqual([]);
});
