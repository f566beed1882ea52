/** Steps of an upgrade from the previous release that is finalized by hand, and of its rollback. */
import { expect, onTestFinished } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import { PREVIOUS_RELEASE } from '../../lib/contract/upgrades.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import type { LogKind } from '../encryption/logs.ts';
import { LEVEL_VARIABLE, NEXT_LEVEL, type Release } from './builds.ts';
import { confman } from './cli.ts';
import { RealCluster } from './cluster.ts';
import type { Load } from './load.ts';
import type { NodeProcess } from './node-process.ts';

/** Flags that `statesAgree` needs. */
export const COMPARING = ['--compare-interval', '2s'] as const;
/** Flags with which a node with an empty disk installs a snapshot of the other version. */
export const SHORT_LOG = ['--checkpoint-interval', '1s', '--log-tail-entries', '100'] as const;

interface StartOptions {
  readonly flags?: readonly string[];
  /** Level at which the cluster stays, by default the release's own. Nodes know no higher one until they restart. */
  readonly level?: number;
  /** Registers the cleanup. By default the cluster ends with the current test. */
  readonly onEnd?: (end: () => Promise<void>) => void;
}

/** Starts three nodes of a release with `auto-finalize: false`, and waits until they have their level. */
export async function startRelease(
  release: Release,
  { startStore }: LogKind,
  { flags, level = COMMAND_LEVEL_FLOOR, onEnd = onTestFinished }: StartOptions = {},
): Promise<RealCluster> {
  const store = await startStore?.();
  onEnd(async () => store?.remove());
  if (store !== undefined) await confman(['log', 'create', '--log', store.url], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD }, release.cli);
  const cluster = await RealCluster.start({
    program: release.program,
    log: store?.url,
    env: { CONFMAN_AUTO_FINALIZE: 'false', [LEVEL_VARIABLE]: String(level) },
    flags,
  });
  onEnd(async () => cluster.stop());
  await untilLevel(cluster, level);
  setVariable(cluster, LEVEL_VARIABLE, String(COMMAND_LEVEL_FLOOR));
  return cluster;
}

/** Takes effect at each node's next start. */
export function setVariable({ nodes }: RealCluster, name: string, value: string): void {
  for (const node of nodes) node.spec = { ...node.spec, env: { ...node.spec.env, [name]: value } };
}

export async function untilLevel(cluster: RealCluster, level: number): Promise<void> {
  for (const node of cluster.nodes)
    await untilSettled(`${node.id} is at level ${level}`, async () => (await cluster.status(node)).cluster.level === level);
}

/** Stops a node like an operator, and starts it with a program. Does not wait until it is ready. */
export async function restartWith(node: NodeProcess, program: string): Promise<void> {
  expect((await node.terminate()).code).toBe(0);
  node.program = program;
  node.start();
}

/** Restarts nodes with a program one by one, each while writes are in flight. */
export async function install(load: Load, program: string, nodes: readonly NodeProcess[] = load.cluster.nodes): Promise<void> {
  for (const node of nodes) {
    await load.burst(25);
    await restartWith(node, program);
    await load.cluster.ready();
  }
}

/** Expects a healthy cluster of `nextLevelBuild` that can return to the previous release. */
export async function expectPending(load: Load): Promise<void> {
  const { cluster } = load;
  await load.burst(50);
  const upgrade = { rollbackTo: PREVIOUS_RELEASE, canFinalize: true };
  await expect
    .poll(async () => (await cluster.status(cluster.node('n1'))).cluster)
    .toMatchObject({ level: COMMAND_LEVEL_FLOOR, verdict: 'healthy', upgrade });
}

/** Finalizes the upgrade of all nodes to `nextLevelBuild`, and waits until each has its level. */
export async function finalize(cluster: RealCluster): Promise<void> {
  const n1 = cluster.node('n1');
  const env = { HOME: cluster.folder, CONFMAN_ENDPOINT: n1.url, CONFMAN_KEY: cluster.adminKey };
  const { out, err } = await confman(['finalize-upgrade', '--yes'], env);
  expect(out, err).toContain('The upgrade is finalized');
  // A node that has a later write has the new level too. The status shows the highest level of any node.
  const token = await until('a later write', async () => {
    const written = await cluster.put(n1, 'marker', 'finalized', 'yes');
    return written.status < 300 && written.token;
  });
  for (const node of cluster.nodes) await cluster.getAt(token, node, 'marker', 'finalized');
  // A node caches its status for a moment.
  await untilLevel(cluster, NEXT_LEVEL);
}

/** Waits for the next comparison in which all nodes have the same state hash. */
export async function statesAgree({ nodes }: RealCluster): Promise<void> {
  const agreements = (): number =>
    nodes.flatMap((node) => node.logged('states-equal')).filter((line) => String(line['nodes']).split(',').length === nodes.length).length;
  const before = agreements();
  await until('all nodes compute the same state hash', () => agreements() > before);
}
