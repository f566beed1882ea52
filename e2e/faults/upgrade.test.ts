/** A rolling upgrade: node by node, under load, from each release to a program of the next level. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cp, rename, rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX, INHERITANCE_LEVEL, REVIEW_LEVEL } from '../../lib/contract/command-levels.ts';
import { casesOf, chosenSuite } from '../../scripts/suites.mjs';
import { expectAllWritten } from '../cluster/convergence.ts';
import { type Build, RELEASES, type Release, hasCommit, nextLevelBuild, releaseOf } from '../cluster/builds.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';

const COMMITS = Object.values(RELEASES);
/** CI starts from the oldest and the newest release. `CONFMAN_UPGRADE_FROM` names other commits. */
const FROM =
  process.env['CONFMAN_UPGRADE_FROM']?.split(',') ?? casesOf([...COMMITS.slice(0, 1), ...COMMITS.slice(-1)], COMMITS.slice(1, -1));
/** First commit whose leader authenticates a new key for a lagging node of this version. */
const RELAYED_AUTHENTICATION = 'e729e148';
const WRITERS = 4;
const NEXT = COMMAND_LEVEL_MAX + 1;

let cluster: RealCluster;
let previous: Release;
let next: Build;
/** Highest command level of the release. */
let level: number;

beforeAll(async () => {
  next = await nextLevelBuild(COMMAND_LEVEL_MAX);
});
afterAll(async () => next?.remove());

async function startFrom(commit: string): Promise<void> {
  previous = await releaseOf(commit);
  // Two nodes make every pair of versions meet. Three also keep their quorum, which does not depend on the release.
  const nodes = commit === FROM.at(-1) || chosenSuite() === 'all' ? 3 : 2;
  cluster = await RealCluster.prepare({ nodes, flags: ['--compare-interval', '2s'] });
  for (const node of cluster.nodes) {
    node.program = previous.program;
    node.start();
  }
  await cluster.ready();
  const levels = execFileSync('git', ['grep', '-h', 'COMMAND_LEVEL_MAX = ', commit, '--', 'lib', 'server'], { encoding: 'utf8' });
  level = Number(/= (\d+);/.exec(levels)?.[1]);
  await untilSettled(`the cluster is at level ${level}`, async () => (await levelAt(await cluster.leader())) === level);
}

/** Stores something of each kind that the release has. @returns the paths that read it */
async function storeSamples(node: NodeProcess): Promise<readonly string[]> {
  const operations = [{ op: 'put', key: 'size', value: '3' }];
  const samples = [
    [1, 'PUT', '/namespaces/kept/config/size', { value: '1', type: 'number' }, '/namespaces/kept/config'],
    [1, 'PUT', '/namespaces/kept/config/size', { value: '2', message: 'Größer' }, '/namespaces/kept/config/size/history'],
    [1, 'POST', '/keys', { name: 'reader', role: 'viewer', scope: ['kept'] }, '/namespaces/kept/audit'],
    [3, 'PUT', '/namespaces/kept/policy', { secret: ['password'] }, '/namespaces/kept/policy'],
    [REVIEW_LEVEL, 'POST', '/namespaces/kept/change-requests', { title: 'Three', operations }, '/namespaces/kept/change-requests/1'],
    [REVIEW_LEVEL, 'POST', '/users', { username: 'invited', role: 'editor' }, '/users'],
  ] as const;
  const supported = samples.filter(([since]) => since <= level);
  for (const [, method, path, body] of supported) expect((await cluster.api(node, path, { method, body })).status, path).toBeLessThan(300);
  return supported.map((sample) => sample[4]);
}

async function readSamples(node: NodeProcess, paths: readonly string[]): Promise<Record<string, unknown>> {
  const read = async (path: string) => cluster.api(node, path, { headers: { 'x-confman-consistency': 'linearizable' } });
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, (await read(path)).json] as const)));
}

async function setPolicy(node: NodeProcess, path: string, body: object): ReturnType<RealCluster['api']> {
  return cluster.api(node, `/namespaces/${path}/policy`, { method: 'PUT', body, headers: { 'x-confman-max-wait': '1s' } });
}

async function levelAt(node: NodeProcess): Promise<number> {
  return (await cluster.status(node)).cluster.level;
}

async function levelRaises(node: NodeProcess): Promise<readonly unknown[]> {
  const { json } = await cluster.api(node, '/audit?action=cluster.level-raised', { headers: { 'x-confman-consistency': 'linearizable' } });
  return (json['items'] as readonly Record<string, unknown>[]).map(({ message }) => message);
}

/** Has an upgraded node send what it can to nodes of the release. Up to 0.4.0, they exit on an unknown relayed method. */
async function relayToRelease(node: NodeProcess, commit: string): Promise<void> {
  const others = cluster.others(node);
  const expectRunning = (after: string): void => {
    for (const other of others) expect(other.isRunning, `${after}: ${other.output.slice(-1000)}`).toBe(true);
  };
  const leader = others[0] as NodeProcess;
  await cluster.makeLeader(leader);

  const { json: document } = await cluster.api(node, '/openapi.json');
  for (const [template, { get }] of Object.entries(document['paths'] as Record<string, { get?: unknown }>)) {
    if (get === undefined || /event-stream|octet-stream/.test(JSON.stringify(get))) continue;
    await cluster.api(node, template.replace('{namespace}', 'kept').replaceAll(/\{\w+\}/g, '1'));
    expectRunning(template);
  }

  // A node that has not applied a new key asks the leader to authenticate it.
  await cluster.lab(node, { holdApply: true });
  const { json, token } = await cluster.api(leader, '/keys', { method: 'POST', body: { name: 'late', role: 'viewer' } });
  const request = { key: String(json['secret']), headers: { 'x-confman-min-version': token, 'x-confman-max-wait': '1s' } };
  const canAuthenticate = spawnSync('git', ['merge-base', '--is-ancestor', RELAYED_AUTHENTICATION, commit]).status === 0;
  const status = async (): Promise<number> => (await cluster.api(node, '/session', request)).status;
  // The relay times out after a second, which a busy machine can exceed.
  if (canAuthenticate) await until('the leader authenticates the key', async () => (await status()) === 200);
  else expect(await status()).toBe(503);
  await cluster.lab(node, { holdApply: false });
  await until('the key works', async () => (await status()) === 200);
  expectRunning('a new key');
}

/** The data of n3 as it was before the level rose, as from a disk that somebody puts back. */
const aside = (node: NodeProcess): string => `${node.spec.data}.aside`;

describe.runIf(FROM.every(hasCommit)).each(FROM)('with the git history, a cluster of %s', (commit) => {
  beforeAll(async () => startFrom(commit));
  afterAll(async () => cluster?.stop());

  test('goes to the next level, node by node under load, without a failed write', async () => {
    const last = cluster.nodes.at(-1) as NodeProcess;
    const paths = await storeSamples(await cluster.leader());
    const samples = await readSamples(last, paths);
    const load = Load.begin(cluster, WRITERS);
    load.pauseMs = TRICKLE_MS;
    try {
      for (const node of cluster.nodes) {
        await load.burst(25);
        // A member still runs the old program, so nobody may propose what it would not understand.
        expect(await levelRaises(node)).not.toContain(`to level ${NEXT}`);
        expect((await node.terminate()).code).toBe(0);
        if (node === last) await cp(node.spec.data, aside(node), { recursive: true });
        node.program = next.program;
        node.start();
        await cluster.ready();
        if (node !== cluster.nodes[0]) continue;
        // A lagging follower would forward the request to a leader of the release, which does not know it.
        await cluster.makeLeader(node);
        expect((await setPolicy(node, 'shared', { sharedWith: ['heir'] })).code).toBe(level < INHERITANCE_LEVEL ? 'level-too-low' : null);
        await relayToRelease(node, commit);
        await load.burst(25);
        const all = cluster.nodes.map(({ id }) => id).join();
        const agreements = (): number => node.logged('states-equal').filter((line) => String(line['nodes']) === all).length;
        const before = agreements();
        await until('both versions compute the same state hash', () => agreements() > before);
      }
      await untilSettled(`every node is at level ${NEXT}`, async () => {
        const levels = await Promise.all(cluster.nodes.map(levelAt));
        return levels.every((one) => one === NEXT);
      });
      // What is written now has the new spelling.
      await load.burst(25);
    } finally {
      await load.end();
    }
    // This level is reached once. Lower levels may have been reached earlier, right after the cluster formed.
    expect((await levelRaises(last)).filter((message) => message === `to level ${NEXT}`)).toHaveLength(1);
    await untilSettled('every node shows its new version', async () =>
      (await cluster.status(last)).nodes.every(({ version }) => version === next.version),
    );
    await expectAllWritten(cluster, load);
    expect(await readSamples(last, paths)).toMatchObject(samples);
  });

  test('can then link namespaces, of which a client of the release keeps reading own entries', async () => {
    const node = cluster.node('n1');
    for (const namespace of ['shared', 'heir']) await cluster.put(node, namespace, namespace, 'v');
    await setPolicy(node, 'shared', { sharedWith: ['heir'] });
    await setPolicy(node, 'heir', { inherits: ['shared'] });
    expect((await cluster.api(node, '/namespaces/heir/resolved?format=json&plain=true')).json).toEqual({ heir: 'v', shared: 'v' });
    const env = { PATH: process.env['PATH'], HOME: cluster.folder, CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey };
    const args = [previous.cli, 'ls', 'heir', '-o', 'json', ...(level < INHERITANCE_LEVEL ? [] : ['--own'])];
    const listed = execFileSync(process.execPath, args, { env: env as unknown as NodeJS.ProcessEnv, encoding: 'utf8' });
    expect(JSON.parse(listed)).toMatchObject([{ key: 'heir' }]);
  });

  // What follows is between this program and the next, whichever release the cluster has come from.
  if (commit !== FROM.at(-1)) return;

  test('takes no program back that does not know the level, whatever its data says', async () => {
    const node = cluster.node('n3');
    await node.terminate();
    node.program = PROGRAM;

    node.start();
    expect((await node.ended()).code).toBe(1);
    expect(node.output).toContain(
      `this cluster has risen to level ${NEXT}, this program knows levels up to ${COMMAND_LEVEL_MAX}: start a newer version of Confman`,
    );

    // Data of before the rise knows nothing of it; the other members do.
    await rename(node.spec.data, `${node.spec.data}.new`);
    await rename(aside(node), node.spec.data);
    node.start();
    expect((await node.ended()).code).toBe(1);
    expect(node.output).toMatch(
      new RegExp(`the cluster has risen to level ${NEXT}, as n[12] says.*: start a newer version of Confman on this data`),
    );

    await rm(node.spec.data, { recursive: true });
    await rename(`${node.spec.data}.new`, node.spec.data);
    node.program = next.program;
    node.start();
    await cluster.ready();
    expect(await levelAt(node)).toBe(NEXT);
  });
});
