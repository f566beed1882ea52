/**
 * The cost of a gateway: the same read and the same write at a node that leads the group, at one that follows, and at one without a
 * replica.
 */
import type { RequestPlan } from '../load/plan.ts';
import { getPlan, putPlan, seed } from '../payload.ts';
import { measurePoint, type Point, type Subject } from '../rounds.ts';
import { ConfmanCluster, type ConfmanNode } from '../subjects/confman.ts';
import { makeGroups } from '../subjects/groups.ts';
import type { Context } from './context.ts';

const CONNECTIONS = [1, 16] as const;
const WARM_UP_SECONDS = 3;
const KEYS_MAX = 1_000_000;

export interface Hop {
  readonly reads: readonly Point[];
  readonly writes: readonly Point[];
}

export async function measureHop(context: Context): Promise<Hop> {
  const { processes, root, options, log } = context;
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
  const [leader, follower, other] = cluster.nodes as readonly [ConfmanNode, ConfmanNode, ConfmanNode];
  await makeGroups(cluster, [{ id: 'near', prefix: 'bench', members: [leader.id, follower.id] }]);
  const { token } = await seed(cluster, leader);
  const targets = { 'at the leader': leader, 'at a follower': follower, 'at a node without a replica': other };
  const subjects = (planOf: (run: number) => RequestPlan): readonly Subject[] => {
    let runs = 0;
    return Object.entries(targets).map(([name, { port }]) => ({
      name,
      run: async (connections) => {
        await lead(cluster, leader);
        runs += 1;
        const seconds = runs <= 3 ? WARM_UP_SECONDS : options.seconds;
        return { load: await context.generator.run({ port, connections, seconds, plan: planOf(runs) }) };
      },
    }));
  };
  const measure = async (what: string, compared: readonly Subject[]): Promise<readonly Point[]> => {
    for (const subject of compared) await subject.run(16);
    const points: Point[] = [];
    for (const connections of CONNECTIONS) {
      log(`(gateway) ${what} over a gateway, ${connections} connections`);
      points.push(await measurePoint(compared, connections, options.rounds));
    }
    return points;
  };
  const reads = await measure(
    'reads',
    subjects(() => getPlan(cluster, token)),
  );
  const writes = await measure(
    'writes',
    subjects((run) => putPlan(cluster, `j${run}-`, KEYS_MAX)),
  );
  await cluster.stop();
  return { reads, writes };
}

/** Makes a node the leader of the measured group again, because the cluster spreads its leaders by itself. */
async function lead(cluster: ConfmanCluster, node: ConfmanNode): Promise<void> {
  await cluster.request(node, '/cluster/groups/near/leader', { method: 'POST', body: { node: node.id } });
}
