/**
 * Queries to all groups, compared with the read of one entry, while groups are added to the cluster and the same data spreads over them.
 */
import type { RequestPlan } from '../load/plan.ts';
import { measurePoint, type Point, type Subject } from '../rounds.ts';
import { ConfmanCluster, type ConfmanNode } from '../subjects/confman.ts';
import { makeGroups, rebalance } from '../subjects/groups.ts';
import type { Context } from './context.ts';

const GROUPS = [1, 2, 4, 8, 16, 32] as const;
const CONNECTIONS = 4;
const WARM_UP_SECONDS = 3;
const NAMESPACES = 200;
const KEYS_PER_NAMESPACE = 10;
const PAGE = 50;

export interface Scatter {
  readonly groups: number;
  /** Rates of the queries. A ratio says how many reads of one entry a query costs. */
  readonly point: Point;
}

const QUERIES: Readonly<Record<string, string>> = {
  'an entry': '/namespaces/team7%2Fservice107/config/key3',
  'a page of namespaces': `/namespaces?limit=${PAGE}`,
  'a search': `/configs?search=needle&in=value&limit=${PAGE}`,
  'a page of the audit': `/audit?limit=${PAGE}`,
};

export async function measureScatter(context: Context): Promise<readonly Scatter[]> {
  const { processes, root, options, log } = context;
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
  const node = cluster.nodes[0] as ConfmanNode;
  await fill(cluster, node);
  const subjects = Object.entries(QUERIES).map(([name, path]) => subjectOf(context, cluster, node, name, path));
  for (const subject of subjects) await subject.run(CONNECTIONS);
  const found: Scatter[] = [];
  for (const [at, groups] of GROUPS.entries()) {
    const before = GROUPS[at - 1] ?? groups;
    if (groups > before) {
      await makeGroups(
        cluster,
        Array.from({ length: groups - before }, (_, offset) => ({ id: `g${before + offset}` })),
      );
      await rebalance(cluster);
    }
    log(`(scatter) questions to ${groups} groups`);
    found.push({ groups, point: await measurePoint(subjects, CONNECTIONS, options.rounds) });
  }
  await cluster.stop();
  return found;
}

async function fill(cluster: ConfmanCluster, node: ConfmanNode): Promise<void> {
  for (let at = 0; at < NAMESPACES; at += 1) {
    const operations = Array.from({ length: KEYS_PER_NAMESPACE }, (_, key) => ({
      op: 'put',
      key: `key${key}`,
      // Every tenth entry contains the word that the search looks for.
      value: `value ${key} of ${at}${key === 0 ? ', a needle' : ''}`,
    }));
    await cluster.request(node, `/namespaces/team${at % 10}%2Fservice${at}/batch`, { method: 'POST', body: { operations } });
  }
}

function subjectOf({ generator, options }: Context, cluster: ConfmanCluster, node: ConfmanNode, name: string, path: string): Subject {
  const plan: RequestPlan = { method: 'GET', path: `/api/v1${path}`, headers: cluster.headers, first: 0, count: 1 };
  let runs = 0;
  return {
    name,
    run: async (connections) => {
      runs += 1;
      const seconds = runs === 1 ? WARM_UP_SECONDS : options.seconds;
      return { load: await generator.run({ port: node.port, connections, seconds, plan }) };
    },
  };
}
