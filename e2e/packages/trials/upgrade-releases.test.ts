/** Checks the table of versions in the manual against builds of the releases: `npm run test:release -- upgrade`. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type * as Library from '../../../lib/client/node/index.ts';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import manifest from '../../../package.json' with { type: 'json' };
import { until } from '../../../testing/harness/until.ts';
import { type Build, RELEASES, buildOfCommit } from '../../cluster/builds.ts';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { rawRequest } from '../../cluster/http.ts';
import { type NodeProcess, PROGRAM } from '../../cluster/node-process.ts';
import { Fleet } from '../../rollouts/fleet.ts';

const MANUAL = readFileSync(join(import.meta.dirname, '..', '..', '..', 'docs', 'operating', 'upgrades.md'), 'utf8');
const [, OLDEST, OLDEST_CLIENT] = /directly from (\S+) or any later release.*clients of (\S+) or later/.exec(MANUAL) ?? [];
/** The cells of the rows that begin with a version. */
const TABLE = (MANUAL.match(/(?<=^\| )\d+\.\d+\.\d+ .*(?= \|$)/gm) ?? []).map((row) => row.split(' | '));
const VERSIONS = TABLE.map(([version]) => version!);
const LEVELS = new Map(TABLE.map(([version, level]) => [version, Number(level)]));
const UPGRADES = TABLE.flatMap(([to, , , rollback], at) =>
  VERSIONS.slice(at + 1, VERSIONS.indexOf(OLDEST!) + 1).map(
    (from) => [from, to!, OLDEST_CLIENT!, rollback!.includes(`to ${from} always`)] as const,
  ),
);

const builds = new Map<string, Build>();
/** The newest version is this checkout. */
const programOf = (version: string): string => (version === manifest.version ? PROGRAM : builds.get(version)!.program);
const cliOf = (version: string): string => join(dirname(programOf(version)), 'cli.mjs');
const libraryOf = async (version: string) => (await import(join(dirname(programOf(version)), 'client.mjs'))) as typeof Library;
const hasAgent = (version: string): boolean => VERSIONS.indexOf(version) <= VERSIONS.indexOf('0.3.0');

beforeAll(async () => {
  const modules = { client: 'lib/client/node/index.ts' };
  for (const [version, commit] of Object.entries(RELEASES)) builds.set(version, await buildOfCommit(commit, { modules }));
});
afterAll(async () => Promise.all([...builds.values()].map(async (build) => build.remove())));

async function restart(node: NodeProcess, program: string): Promise<void> {
  if (node.isRunning) expect((await node.terminate()).code).toBe(0);
  node.program = program;
  node.start();
}

async function untilLevel(cluster: RealCluster, level: number | undefined): Promise<void> {
  for (const node of cluster.nodes)
    await until(`${node.id} is at level ${level}`, async () => (await cluster.status(node)).cluster.level === level);
}

/** Runs a command that has to succeed with the CLI of a version. @returns its output */
async function cli(version: string, { folder, nodes, adminKey }: RealCluster, ...args: string[]): Promise<string> {
  const env = { HOME: join(folder, version), CONFMAN_ENDPOINT: nodes.map(({ url }) => url).join(), CONFMAN_KEY: adminKey };
  const { code, out, err } = await confman(args, env, cliOf(version));
  expect(code, `${args[0]} of ${version}: ${err}`).toBe(0);
  return out.trim();
}

async function expectHistory(cluster: RealCluster, values: readonly string[]): Promise<void> {
  for (const node of cluster.nodes) {
    const { items } = await cluster.history(node, 'app', 'v', { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '20s' });
    expect(items.map(({ value }) => value).toReversed()).toEqual(values);
  }
}

test('the table has an upgrade to every release but the first', () => {
  expect(VERSIONS).toEqual(expect.arrayContaining([...Object.keys(RELEASES), manifest.version]));
  expect(new Set(UPGRADES.map(([, to]) => to))).toEqual(new Set(VERSIONS.slice(0, -1)));
});

test.each(['0.5.0', '0.6.0', '0.7.0'])(
  'a rollout of %s continues through a rolling upgrade, and restarts each instance once',
  async (from) => {
    const cluster = await RealCluster.start({ program: programOf(from) });
    onTestFinished(async () => cluster.stop());
    await untilLevel(cluster, LEVELS.get(from));
    const fleet = await Fleet.open(cluster, onTestFinished);
    fleet.run(4, ['--min-uptime', '1s'], cliOf(from));
    await fleet.confirmed(4);
    await fleet.start('better', { stages: [25, 50, 100], bake: 'manual' });
    const expectAccepted = async (count: number): Promise<void> => {
      await fleet.connected();
      expect(await fleet.until(({ counts }) => counts.accepted === count)).toMatchObject({ state: 'running' });
      expect(fleet.starts.filter((starts) => starts !== 'good')).toEqual(Array.from({ length: count }, () => 'good better'));
      expect(await fleet.revision()).toBe(1);
    };
    await expectAccepted(1);

    for (const node of cluster.nodes) {
      await restart(node, PROGRAM);
      await cluster.ready();
      if (node.id === 'n1') {
        // A new leader drives the second stage on old followers.
        await cluster.makeLeader(node);
        await expectAccepted(1);
        await fleet.control('advance');
      }
      await expectAccepted(2);
    }
    await untilLevel(cluster, COMMAND_LEVEL_MAX);
    await fleet.control('advance');
    await expectAccepted(4);
    await fleet.control('advance');
    expect(await fleet.until()).toMatchObject({ state: 'published' });
    expect(await fleet.revision()).toBe(2);
  },
);

test.each(UPGRADES)(
  'data, backups and clients of %s work with %s, as do clients of %s; rollback afterwards: %s',
  async (from, to, client, canRollBack) => {
    const cluster = await RealCluster.start({ program: programOf(from) });
    onTestFinished(async () => cluster.stop());
    await untilLevel(cluster, LEVELS.get(from));
    const written: string[] = [];
    const write = async (version: string): Promise<void> => {
      const value = `größe-${written.length}`;
      await cli(version, cluster, 'put', 'app', 'v', value);
      written.push(value);
    };
    const replace = async (nodes: readonly NodeProcess[], version: string): Promise<void> => {
      for (const node of nodes) {
        await restart(node, programOf(version));
        await cluster.ready();
        await write(from);
      }
    };
    await write(from);
    const backup = join(cluster.folder, 'before.confman-backup');
    await cli(from, cluster, 'backup', backup);

    // While old members keep the level down, even a node that has led can go back.
    const first = cluster.node('n1');
    await replace([first], to);
    await cluster.makeLeader(first);
    await write(from);
    await replace([first], from);
    await expectHistory(cluster, written);

    await replace(cluster.nodes, to);
    await untilLevel(cluster, LEVELS.get(to));
    for (const version of new Set([client, from])) {
      await write(version);
      expect(await cli(version, cluster, 'get', 'app', 'v')).toBe(written.at(-1));
      expect(await cli(version, cluster, 'run', '-n', 'app', '--', 'printenv', 'V')).toBe(written.at(-1));
    }
    if (canRollBack) await replace(cluster.nodes, from);
    await expectHistory(cluster, written);
    if (!canRollBack) {
      await restart(first, programOf(from));
      await until('the old version exits', () => !first.isRunning);
      expect((await first.ended()).code).toBe(1);
      expect(first.output).toContain('start a newer version of Confman');
    }

    // Restoring with the old version is the way back without a rollback.
    for (const version of [to, from]) {
      const restored = await RealCluster.prepare({ nodes: 1, adminKey: cluster.adminKey, program: programOf(version) });
      onTestFinished(async () => restored.stop());
      const node = restored.node('n1');
      await cli(version, restored, 'restore-backup', backup, ...node.spec.flags);
      node.start();
      await restored.ready();
      await cli(version, restored, 'put', 'app', 'v', 'restored');
      await expectHistory(restored, [written[0]!, 'restored']);
    }
  },
);

test.each(UPGRADES)('the library and any agent of %s stay subscribed through an upgrade to %s, and join its rollouts', async (from, to) => {
  const cluster = await RealCluster.start({ program: programOf(from) });
  onTestFinished(async () => cluster.stop());
  await untilLevel(cluster, LEVELS.get(from));
  const fleet = await Fleet.open(cluster, onTestFinished);
  const { namespace } = fleet;
  const endpoints = cluster.nodes.map(({ url }) => url);
  const old = (await libraryOf(from)).createNodeClient({ endpoints, key: cluster.adminKey, onNotice: () => undefined });
  onTestFinished(async () => old.close());
  let applied: string | undefined;
  const view = await old.client.subscribe(namespace, {
    apply: ({ entries }) => {
      const value = entries.get('v')?.value;
      if (value === 'bad') throw new Error('the value is invalid');
      applied = value;
    },
  });
  const agents = hasAgent(from) ? [await fleet.agent(['--min-uptime', '1s'], cliOf(from))] : [];
  const readAgents = async () => Promise.all(agents.map(async (url) => (await rawRequest(`${url}/v1/kv/${namespace}/v?raw`)).text));
  const untilAllHave = async (value: string) =>
    until(`all have ${value}`, async () => {
      const values = [applied, view.entry('v')?.value, ...(await readAgents())];
      if (values.some((one) => one !== value)) throw new Error(values.join());
      return true;
    });
  const write = async (value: string): Promise<void> => {
    const { meta } = await old.client.config.put(namespace, 'v', { value });
    const headers = { 'x-confman-min-version': meta.token!, 'x-confman-max-wait': '20s' };
    for (const url of agents) expect((await rawRequest(url + entryPath(namespace, 'v'), { headers })).json).toMatchObject({ value });
    expect((await old.client.config.get(namespace, 'v')).data.value).toBe(value);
    await untilAllHave(value);
  };
  const replace = async (node: NodeProcess, version: string, value: string): Promise<void> => {
    await restart(node, programOf(version));
    await cluster.ready();
    await write(value);
  };

  await replace(cluster.node('n1'), to, 'tried');
  await replace(cluster.node('n1'), from, 'rolled-back');
  for (const node of cluster.nodes) await replace(node, to, node.id);
  await untilLevel(cluster, LEVELS.get(to));

  const instances = 1 + agents.length;
  await fleet.connected(instances);
  for (const [value, action, state] of [
    ['better', 'advance', 'published'],
    ['worse', 'rollback', 'rolled-back'],
  ] as const) {
    await fleet.start(value, { stages: [100], bake: 'manual' });
    await untilAllHave(value);
    expect(await fleet.until(({ counts }) => counts.accepted === instances)).toMatchObject({ state: 'running' });
    await fleet.control(action);
    expect(await fleet.until()).toMatchObject({ state });
    await untilAllHave('better');
  }
  await fleet.start('bad', { stages: [100], bake: 'manual' });
  await until('the rollout ends', async () => {
    // Instances are selected one at a time, and an agent accepts only after a read.
    await readAgents();
    return (await fleet.until(() => true)).state !== 'running';
  });
  expect(await fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
  await write('last');
});
