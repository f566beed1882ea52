/** Steps of an upgrade from the previous release that is finalized by hand, and of its rollback. */
import { expect, onTestFinished } from 'vitest';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { PREVIOUS_RELEASE } from '../../lib/contract/upgrades.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import type { LogKind } from '../encryption/logs.ts';
import type { Release } from './builds.ts';
import { confman } from './cli.ts';
import { RealCluster } from './cluster.ts';
import type { Load } from './load.ts';
import type { NodeProcess } from './node-process.ts';

/** Whether this checkout has a level that the previous release lacks. Otherwise there is nothing to finalize, and a rollback stays possible. */
export const HAS_NEW_LEVEL: boolean = COMMAND_LEVEL_MAX > COMMAND_LEVEL_FLOOR;

/** Flags that `statesAgree` needs. */
export const COMPARING = ['--compare-interval', '2s'] as const;
/** Flags with which a node with an empty disk installs a snapshot of the other version. */
export const SHORT_LOG = ['--checkpoint-interval', '1s', '--log-tail-entries', '100'] as const;

interface StartOptions {
  readonly flags?: readonly string[];
  /** Registers the cleanup. By default the cluster ends with the current test. */
  readonly onEnd?: (end: () => Promise<void>) => void;
}

/** Starts three nodes of a release with `auto-finalize: false`, and waits until they have its level. */
export async function startRelease(
  release: Release,
  { startStore }: LogKind,
  { flags, onEnd = onTestFinished }: StartOptions = {},
): Promise<RealCluster> {
  const store = await startStore?.();
  onEnd(async () => store?.remove());
  if (store !== undefined) await confman(['log', 'create', '--log', store.url], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD }, release.cli);
  const cluster = await RealCluster.start({
    program: release.program,
    log: store?.url,
    env: { CONFMAN_AUTO_FINALIZE: 'false' },
    flags,
  });
  onEnd(async () => cluster.stop());
  await untilLevel(cluster, release.level);
  return cluster;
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

/** Expects a healthy cluster that can return to the previous release. */
export async function expectPending(load: Load): Promise<void> {
  const { cluster } = load;
  await load.burst(50);
  const upgrade = { rollbackTo: PREVIOUS_RELEASE, canFinalize: true };
  await expect
    .poll(async () => (await cluster.status(cluster.node('n1'))).cluster)
    .toMatchObject({ level: COMMAND_LEVEL_FLOOR, verdict: 'healthy', ...(HAS_NEW_LEVEL && { upgrade }) });
}

/** Finalizes the upgrade of all nodes to this checkout, and waits until each has its level. */
export async function finalize(cluster: RealCluster): Promise<void> {
  const n1 = cluster.node('n1');
  const env = { HOME: cluster.folder, CONFMAN_ENDPOINT: n1.url, CONFMAN_KEY: cluster.adminKey };
  const { out, err } = await confman(['finalize-upgrade', '--yes'], env);
  expect(out, err).toContain(HAS_NEW_LEVEL ? 'The upgrade is finalized' : 'Nothing to finalize');
  // A node that has a later write has the new level too. The status shows the highest level of any node.
  const token = await until('a later write', async () => {
    const written = await cluster.put(n1, 'marker', 'finalized', 'yes');
    return written.status < 300 && written.token;
  });
  for (const node of cluster.nodes) await cluster.getAt(token, node, 'marker', 'finalized');
  // A node caches its status for a moment.
  await untilLevel(cluster, COMMAND_LEVEL_MAX);
}

/** Waits for the next comparison in which all nodes have the same state hash. */
export async function statesAgree({ nodes }: RealCluster): Promise<void> {
  const agreements = (): number =>
    nodes.flatMap((node) => node.logged('states-equal')).filter((line) => String(line['nodes']).split(',').length === nodes.length).length;
  const before = agreements();
  await until('all nodes compute the same state hash', () => agreements() > before);
}
