/**
 * Durable writes that are spread over 1, 2, 4 and 8 groups of a cluster. One node leads all of them, so they share its log and its
 * syncs.
 */
import { putPlan } from '../payload.ts';
import { measurePoint, type Point, type Subject } from '../rounds.ts';
import { ConfmanCluster } from '../subjects/confman.ts';
import { colocateLeaders, makeGroups } from '../subjects/groups.ts';
import { metricOf } from '../subjects/metrics.ts';
import type { Context, Expectation } from './context.ts';
import { FSYNCS } from './writes.ts';

const GROUPS = [1, 2, 4, 8] as const;
const GROUPS_MAX = 8;
const CLIENTS = [16, 64] as const;
const WARM_UP_SECONDS = 3;
/** Number of keys. No run writes so many, so every key is new. */
const KEYS_MAX = 1_000_000;
/**
 * Smallest accepted share of the writes that one group achieves. More groups need more appends, more transactions and more messages to
 * followers.
 */
const SHARE_MIN = 0.7;

const nameOf = (groups: number): string => `${groups} ${groups === 1 ? 'group' : 'groups'}`;

export async function measureGroups(context: Context): Promise<readonly Point[]> {
  const { processes, root, options, log } = context;
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
  log('(groups) eight groups are made');
  await makeGroups(
    cluster,
    Array.from({ length: GROUPS_MAX - 1 }, (_, at) => ({ id: `g${at + 1}`, prefix: `bench${at + 1}` })),
  );
  const subjects = GROUPS.map((groups) => subjectOf(context, cluster, groups));
  for (const subject of subjects) await subject.run(16);
  const points: Point[] = [];
  for (const clients of CLIENTS) {
    log(`(groups) writes over groups, ${clients} clients`);
    points.push(toFirst(await measurePoint(subjects, clients, options.rounds)));
  }
  await cluster.stop();
  return points;
}

function subjectOf({ generator, options }: Context, cluster: ConfmanCluster, groups: number): Subject {
  let runs = 0;
  return {
    name: nameOf(groups),
    run: async (connections) => {
      const leader = await colocateLeaders(cluster);
      runs += 1;
      const path = `/api/v1/namespaces/{place}/config/w${groups}-${runs}-{n}`;
      const places = Array.from({ length: groups }, (_, at) => `bench${at === 0 ? '' : at}`);
      const plan = { ...putPlan(cluster, '', KEYS_MAX), path, places };
      const appends = async (): Promise<number> => metricOf(await cluster.metrics(leader), 'confman_log_appends_total');
      const before = await appends();
      const load = await generator.run({
        port: leader.port,
        connections,
        seconds: runs === 1 ? WARM_UP_SECONDS : options.seconds,
        plan,
      });
      return { load, extra: { [FSYNCS]: ((await appends()) - before) / load.requests } };
    },
  };
}

/** Inverts the ratios, so that each number of groups is a multiple of the first. */
function toFirst(point: Point): Point {
  const ratios = Object.entries(point.ratios).map(
    ([name, { median, min, max }]) => [name, { median: 1 / median, min: 1 / max, max: 1 / min }] as const,
  );
  return { ...point, ratios: Object.fromEntries(ratios) };
}

export function expectGroups(points: readonly Point[]): readonly Expectation[] {
  return points.map(({ connections, ratios }) => {
    const measured = ratios[nameOf(GROUPS_MAX)]?.median ?? Number.NaN;
    return {
      part: 'groups',
      what: `at ${connections} clients ${GROUPS_MAX} groups take at least ${SHARE_MIN} of the writes of one`,
      measured,
      met: measured >= SHARE_MIN,
    };
  });
}
