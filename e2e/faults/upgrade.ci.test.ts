/**
 * One finalized cluster of the previous release goes to this checkout, back, and forward again. The checkout is built with one more level,
 * to which the cluster rises in the end. The clients of each version meet the nodes of the other. The tests run in this order.
 */
import { cp, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type * as Library from '../../lib/client/node/index.ts';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { type Build, HAS_PREVIOUS_RELEASE, NEXT_LEVEL, type Release, nextLevelBuild, previousRelease } from '../cluster/builds.ts';
import { type CliResult, confman } from '../cluster/cli.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { rawRequest } from '../cluster/http.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { COMPARING, expectPending, install, setVariable, startRelease, statesAgree, untilLevel } from '../cluster/upgrade-steps.ts';
import { RAFT } from '../encryption/logs.ts';
import { CLI, Fleet } from '../rollouts/fleet.ts';

const LATEST = { 'x-confman-consistency': 'linearizable' } as const;
const MIN_UPTIME = ['--min-uptime', '1s'];

const cleanups: (() => Promise<void>)[] = [];
const onEnd = (end: () => Promise<void>): void => void cleanups.push(end);
let previous: Release;
let next: Build;
let cluster: RealCluster;
let n1: NodeProcess;
let n2: NodeProcess;
let n3: NodeProcess;
let subscribers: Subscribers;
/** Instances whose rollout lasts through the upgrades. */
let rolling: Fleet;

function beginLoad(): Load {
  const load = Load.begin(cluster, 4);
  load.pauseMs = TRICKLE_MS;
  onTestFinished(async () => load.end());
  return load;
}

interface Subscribers {
  readonly fleet: Fleet;
  /** Reads through the agent, which accepts a candidate only after a read. */
  readAgent(): Promise<string>;
  untilAllHave(value: string): Promise<void>;
  /** Writes with the library, and expects the value from all. */
  write(value: string): Promise<void>;
}

/** Starts the previous release's agent, and a subscription of its library that rejects `bad`. */
async function subscribe(): Promise<Subscribers> {
  const fleet = await Fleet.open(cluster, onEnd);
  const { namespace } = fleet;
  const { createNodeClient } = (await import(previous.library)) as typeof Library;
  const old = createNodeClient({ endpoints: cluster.nodes.map(({ url }) => url), key: cluster.adminKey, onNotice: () => undefined });
  onEnd(async () => old.close());
  let applied: string | undefined;
  await old.client.subscribe(namespace, {
    apply: ({ entries }) => {
      const value = entries.get('v')?.value;
      if (value === 'bad') throw new Error('the value is invalid');
      applied = value;
    },
  });
  const agent = await fleet.agent(MIN_UPTIME, previous.cli);
  const readAgent = async (): Promise<string> => (await rawRequest(`${agent}/v1/kv/${namespace}/v?raw`)).text;
  const untilAllHave = async (value: string): Promise<void> =>
    expect.poll(async () => [applied, await readAgent()]).toEqual([value, value]);
  const write = async (value: string): Promise<void> => {
    const { meta } = await old.client.config.put(namespace, 'v', { value });
    const headers = { 'x-confman-min-version': meta.token ?? '', 'x-confman-max-wait': '20s' };
    await expect.poll(async () => (await rawRequest(agent + entryPath(namespace, 'v'), { headers })).json).toMatchObject({ value });
    expect((await old.client.config.get(namespace, 'v')).data.value).toBe(value);
    await untilAllHave(value);
  };
  return { fleet, readAgent, untilAllHave, write };
}

/** Does the work of a pipeline, of a user who undoes its change and promotes a key, and of an operator, all below `prefix`. */
async function expectCliToWork(cli: string, prefix: string): Promise<void> {
  const folder = join(cluster.folder, prefix);
  const [base, prod] = [`${prefix}/base`, `${prefix}/prod`];
  await mkdir(folder);
  const run = async (exitCode: number, ...args: string[]): Promise<CliResult> => {
    const result = await confman(args, { HOME: cluster.folder, CONFMAN_ENDPOINT: n1.url, CONFMAN_KEY: cluster.adminKey }, cli);
    expect(result.code, `${args.join(' ')}: ${result.out}${result.err}`).toBe(exitCode);
    return result;
  };
  const apply = async (exitCode: number, files: Readonly<Record<string, string>>, ...options: string[]): Promise<string> => {
    for (const [name, text] of Object.entries(files)) await writeFile(join(folder, `${name}.env`), text);
    const { out, err } = await run(exitCode, 'apply', folder, '--documents', '--prefix', prefix, '--prune', '--yes', ...options);
    return out + err;
  };
  const values = async (): Promise<unknown> =>
    (await cluster.api(n1, `/namespaces/${encodeURIComponent(prod)}/resolved?format=json&plain=true`, { headers: LATEST })).json;
  const latestVersion = async (): Promise<string> => String((await cluster.get(n1, prod, 'pool', LATEST)).json['version']);

  await apply(0, { base: 'region=eu\n', prod: 'host=db1\npool=10\n' });
  await run(0, 'policy', 'set', base, `sharedWith=${prod}`, '--yes');
  await run(0, 'policy', 'set', prod, `inherits=${base}`, 'required=host', '--yes');
  // A required key moves into the source, so the requests need an order.
  const moved = await apply(0, { base: 'region=eu\nhost=db1\n', prod: 'pool=20\n' }, '--propose');
  expect(moved).toContain(`waits for ${base} #1`);
  expect((await apply(0, {}, '--when-approved')).match(/: published|superseded/g)).toEqual([': published', ': published']);
  const good = await latestVersion();

  await apply(0, { prod: 'pool=0\n' }, '--message', 'No connections');
  expect((await run(0, 'history', prefix)).out).toMatch(/pool 20 → 0 +No connections/);
  const bad = await latestVersion();
  await run(0, 'revert', prod, bad, '--yes');
  expect(await apply(7, { prod: 'pool=0\nport=80\n' }, '--when-approved')).toContain('pool is stopped');
  expect(await values()).toEqual({ region: 'eu', host: 'db1', pool: '20' });
  await apply(7, { prod: 'pool=30\nport=80\n' }, '--when-approved');
  await run(0, 'rollout', 'lift', prod, bad);
  await apply(0, { prod: 'pool=30\nport=80\n' }, '--when-approved');
  expect((await run(0, 'run', '-n', prod, '--', 'printenv', 'HOST', 'POOL')).out).toBe('db1\n30\n');
  await run(0, 'restore', prod, '--to', good, '--yes');
  expect(await values()).toEqual({ region: 'eu', host: 'db1', pool: '20' });

  // A promotion without keys fails, whichever side is the older one.
  const staging = `${prefix}/staging`;
  await run(0, 'set', staging, 'pool=40', 'debug=true');
  expect((await run(8, 'diff-env', staging, prod, '--exit-code')).out).toContain('debug');
  for (const options of [[], ['--create']])
    expect((await run(2, 'promote', staging, prod, '--yes', ...options)).err).toContain('name the keys to promote');
  await run(0, 'promote', staging, prod, 'pool', '--yes');
  expect(await values()).toEqual({ region: 'eu', host: 'db1', pool: '40' });

  expect((await run(0, 'status')).out).toContain('n3');
  await run(0, 'backup', `${folder}.confman-backup`);
}

/** Reads something of each kind that `expectCliToWork` has stored. */
async function readSamples(node: NodeProcess, prefix: string): Promise<readonly unknown[]> {
  const paths = ['config', 'config/pool/history', 'audit', 'policy', 'change-requests/1'];
  const read = async (path: string): Promise<unknown> => {
    const { status, json } = await cluster.api(node, `/namespaces/${prefix}%2Fprod/${path}`, { headers: LATEST });
    expect(status, path).toBe(200);
    return json;
  };
  return Promise.all(paths.map(read));
}

/** Has a node relay what it can to a leader of the other version. */
async function expectRelaying(node: NodeProcess, leader: NodeProcess): Promise<void> {
  await cluster.makeLeader(leader);
  const { json: document } = await cluster.api(node, '/openapi.json');
  for (const [template, { get }] of Object.entries(document['paths'] as Record<string, { get?: unknown }>)) {
    if (get === undefined || /event-stream|octet-stream/.test(JSON.stringify(get))) continue;
    const { status } = await cluster.api(node, template.replace('{namespace}', 'first%2Fprod').replaceAll(/\{\w+\}/g, '1'));
    expect(status, template).not.toBe(500);
    expect(leader.isRunning, `${template}: ${leader.output.slice(-1000)}`).toBe(true);
  }

  // A node that has not applied a new key asks the leader to authenticate it.
  await cluster.lab(node, { holdApply: true });
  const { json, token } = await cluster.api(leader, '/keys', { method: 'POST', body: { name: `late-${node.id}`, role: 'viewer' } });
  const request = { key: String(json['secret']), headers: { 'x-confman-min-version': token, 'x-confman-max-wait': '1s' } };
  // The relay times out after a second, which a busy machine can exceed.
  await until('the leader authenticates the key', async () => (await cluster.api(node, '/session', request)).status === 200);
  await cluster.lab(node, { holdApply: false });
}

async function raisesToNext(node: NodeProcess): Promise<number> {
  const { json } = await cluster.api(node, '/audit?action=cluster.level-raised', { headers: LATEST });
  return (json['items'] as readonly { readonly message: string }[]).filter(({ message }) => message === `to level ${NEXT_LEVEL}`).length;
}

/** The data of a node as it was before the level rose, as from a disk that somebody puts back. */
const aside = (node: NodeProcess): string => `${node.spec.data}.aside`;

describe.runIf(HAS_PREVIOUS_RELEASE)('with the git history, a cluster of the previous release', () => {
  beforeAll(async () => {
    [previous, next] = await Promise.all([previousRelease(), nextLevelBuild(onEnd)]);
    cluster = await startRelease(previous, RAFT, { flags: COMPARING, onEnd });
    [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
    subscribers = await subscribe();
    rolling = await Fleet.open(cluster, onEnd);
    rolling.run(2, MIN_UPTIME, previous.cli);
  });
  afterAll(async () => {
    for (const cleanUp of cleanups.toReversed()) await cleanUp();
  });

  test('serves the current CLI', async () => expectCliToWork(CLI, 'first'));

  test('is upgraded, returns, and rises once it is upgraded again, node by node under load and during a rollout', async () => {
    const samples = await readSamples(n3, 'first');
    await rolling.confirmed(2);
    await rolling.start('better', { stages: [50, 100], bake: 'manual' });
    const expectAccepted = async (count: number): Promise<void> => {
      await rolling.connected();
      expect(await rolling.until(({ counts }) => counts.accepted === count)).toMatchObject({ state: 'running' });
      expect(rolling.starts.filter((starts) => starts !== 'good')).toEqual(Array.from({ length: count }, () => 'good better'));
      expect(await rolling.revision()).toBe(1);
    };
    await expectAccepted(1);
    const load = beginLoad();

    await install(load, next.program, [n1]);
    expect((await cluster.api(n1, '/cluster/finalize-upgrade', { method: 'POST' })).code).toBe('upgrade-incomplete');
    await expectRelaying(n1, n2);
    await expectRelaying(n2, n1);
    // A new leader drives the second stage on old followers.
    await expectAccepted(1);
    await rolling.control('advance');
    await statesAgree(cluster);
    await expectAccepted(2);
    await install(load, next.program, [n2, n3]);
    await expectPending(load);
    await subscribers.write('upgraded');

    // From the next start on, only a member that does not know the next level keeps the cluster from it.
    setVariable(cluster, 'CONFMAN_AUTO_FINALIZE', 'true');
    await install(load, previous.program);
    await subscribers.write('returned');
    await expectAccepted(2);

    await install(load, next.program, [n1, n2]);
    await cluster.makeLeader(n1);
    await load.burst(25);
    expect([await raisesToNext(n1), (await cluster.status(n1)).cluster.level]).toEqual([0, COMMAND_LEVEL_FLOOR]);
    expect((await n3.terminate()).code).toBe(0);
    await cp(n3.spec.data, aside(n3), { recursive: true });
    n3.program = next.program;
    n3.start();
    await cluster.ready();
    await untilLevel(cluster, NEXT_LEVEL);
    // What is written now has the new spelling.
    await load.burst(25);
    expect(await raisesToNext(n3)).toBe(1);
    await untilSettled('every node shows its new version', async () =>
      (await cluster.status(n3)).nodes.every(({ version }) => version === next.version),
    );
    await subscribers.write('finalized');
    await expectAccepted(2);
    await rolling.control('advance');
    await load.end();
    await expectAllWritten(cluster, load);
    expect(await readSamples(n3, 'first')).toMatchObject(samples);
  });

  test("then serves that release's CLI", async () => expectCliToWork(previous.cli, 'second'));

  test("then has that release's library, agent and `run` take part in rollouts", async () => {
    const { fleet } = subscribers;
    fleet.run(1, MIN_UPTIME, previous.cli);
    await fleet.connected(3);
    const plan = { stages: [100], bake: 'manual', maxUnavailable: 3 };
    for (const [value, action, state] of [
      ['better', 'advance', 'published'],
      ['worse', 'rollback', 'rolled-back'],
    ] as const) {
      await fleet.start(value, plan);
      await subscribers.untilAllHave(value);
      expect(await fleet.until(({ counts }) => counts.accepted === 3)).toMatchObject({ state: 'running' });
      await fleet.control(action);
      expect(await fleet.until()).toMatchObject({ state });
      await subscribers.untilAllHave('better');
    }
    await expect.poll(() => fleet.starts[1]).toBe('finalized better worse better');
    await fleet.stop(1);
    await fleet.connected(2);
    await fleet.start('bad', plan);
    await until('the rollout ends', async () => {
      await subscribers.readAgent();
      return (await fleet.until(() => true)).state !== 'running';
    });
    expect(await fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
    await subscribers.write('last');
  });

  // A new leader gives the instances time to reconnect, which the tests in between have used.
  test('then publishes the rollout that it began before the upgrade', async () => {
    expect([(await rolling.until()).state, await rolling.revision()]).toEqual(['published', 2]);
    expect(rolling.starts).toEqual(['good better', 'good better']);
  });

  test('then takes no program back that does not know the level, whatever its data says', async () => {
    await n3.terminate();
    n3.program = PROGRAM;

    n3.start();
    expect((await n3.ended()).code).toBe(1);
    expect(n3.output).toContain(
      `this cluster has risen to level ${NEXT_LEVEL}, this program knows levels up to ${COMMAND_LEVEL_MAX}: start a newer version of Confman`,
    );

    // Data of before the rise knows nothing of it; the other members do.
    await rename(n3.spec.data, `${n3.spec.data}.new`);
    await rename(aside(n3), n3.spec.data);
    n3.start();
    expect((await n3.ended()).code).toBe(1);
    expect(n3.output).toMatch(
      new RegExp(`the cluster has risen to level ${NEXT_LEVEL}, as n[12] says.*: start a newer version of Confman on this data`),
    );

    await rm(n3.spec.data, { recursive: true });
    await rename(`${n3.spec.data}.new`, n3.spec.data);
    n3.program = next.program;
    n3.start();
    await cluster.ready();
    expect((await cluster.status(n3)).cluster.level).toBe(NEXT_LEVEL);
  });
});
