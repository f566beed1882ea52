/** A cluster on which a test causes a status reason, follows the manual's advice, and sees the reason clear. */
import { expect, onTestFinished } from 'vitest';
import type { Reason } from '../../lib/contract/cluster.ts';
import { confman } from './cli.ts';
import { RealCluster, type RealClusterOptions } from './cluster.ts';
import type { NodeProcess } from './node-process.ts';
import { until } from '../../testing/harness/until.ts';

export type Nodes = [NodeProcess, NodeProcess, NodeProcess, NodeProcess];

/** @param onEnd registers the cleanup, by default for the end of the current test */
export async function prepare(options: RealClusterOptions, onEnd: (stop: () => Promise<void>) => void = onTestFinished) {
  const cluster = await RealCluster.prepare(options);
  onEnd(async () => cluster.stop());
  const reasonsAt = async (node: NodeProcess): Promise<readonly Reason[]> => (await cluster.status(node)).cluster.reasons;
  return {
    cluster,
    nodes: cluster.nodes as Nodes,
    reports: async (node: NodeProcess, code: string): Promise<Reason> =>
      until(`${node.id} reports ${code}`, async () => {
        const reasons = await reasonsAt(node);
        const found = reasons.find((reason) => reason.code === code);
        if (found === undefined) throw new Error(JSON.stringify(reasons));
        return found;
      }),
    /** A node without a state can authenticate nobody, so it has no status. */
    isNotReady: async (node: NodeProcess, cause: string): Promise<void> => {
      await expect.poll(async () => (await cluster.api(node, '/health/ready', { key: null })).text).toContain(cause);
      expect((await cluster.api(node, '/cluster')).json['detail']).toContain('/health/ready');
    },
    /** Waits until each running node accepts a write, and reports nothing but the settings of a founder that began alone. */
    cleared: async (): Promise<void> => {
      for (const node of cluster.nodes.filter(({ isRunning }) => isRunning))
        await until(`${node.id} reports nothing`, async () => {
          const reasons = (await reasonsAt(node)).filter(({ code }) => code !== 'would-form-alone');
          if (reasons.length > 0) throw new Error(JSON.stringify(reasons));
          return (await cluster.put(node, 'shop', node.id, 'v')).status < 300;
        });
    },
    /** Runs a command until it succeeds, as the manual advises after a 503. */
    run: async (node: NodeProcess, ...args: readonly string[]): Promise<string> =>
      until(`confman ${args.join(' ')}`, async () => {
        const { code, out, err } = await confman([...args, '--endpoint', node.url], { CONFMAN_KEY: cluster.adminKey });
        if (code !== 0) throw new Error(err);
        return out;
      }),
  };
}

export const addressesOf = ({ url, spec }: NodeProcess): readonly string[] => ['--peer', spec.peer, '--url', url];
