/** Reads with a version token from a follower, compared with a bare `node:http` server and with the same route through Next.js. */
import type { LoadResult } from '../load/plan.ts';
import { getPlan, seed } from '../payload.ts';
import { measurePoint, type Point, type Subject } from '../rounds.ts';
import { startBare } from '../subjects/bare.ts';
import { ConfmanCluster } from '../subjects/confman.ts';
import type { Context, Expectation } from './context.ts';

const CONNECTIONS = [1, 16, 64] as const;
/** Duration of the load before the measurement. Some code is compiled only after thousands of calls. */
const WARM_UP_SECONDS = 3;

export const READS = { confman: 'confman', bare: 'node:http', next: 'confman by Next.js', against: 'other checkout' } as const;

interface EntryPoint {
  readonly cluster: ConfmanCluster;
  readonly body: string;
  readonly subject: (name: string) => Subject & { readonly warm: () => Promise<LoadResult> };
}

export async function measureReads(context: Context): Promise<readonly Point[]> {
  const { options, root, processes, generator } = context;
  const direct = await startEntryPoint(context, root, 'node');
  const { port: barePort } = await startBare(processes, direct.body);
  const barePlan = getPlan(direct.cluster, 'default/0:0');
  const bareLoad = async (connections: number, seconds: number): Promise<LoadResult> =>
    generator.run({ port: barePort, connections, seconds, plan: barePlan });
  const next = await startEntryPoint(context, root, 'next');
  const against = options.against === null ? null : await startEntryPoint(context, options.against, 'node');
  const subjects = [
    direct.subject(READS.confman),
    {
      name: READS.bare,
      run: async (connections: number) => ({ load: await bareLoad(connections, options.seconds) }),
      warm: async () => bareLoad(16, WARM_UP_SECONDS),
    },
    next.subject(READS.next),
    ...(against === null ? [] : [against.subject(READS.against)]),
  ];
  const points: Point[] = [];
  for (const subject of subjects) await subject.warm();
  for (const connections of CONNECTIONS) {
    context.log(`(http-overhead) token reads, ${connections} connections`);
    points.push(await measurePoint(subjects, connections, options.rounds));
  }
  for (const entryPoint of [direct, next, against]) await entryPoint?.cluster.stop();
  return points;
}

async function startEntryPoint(context: Context, root: string, entryPoint: 'node' | 'next'): Promise<EntryPoint> {
  const { processes, generator, options } = context;
  const cluster = await ConfmanCluster.start(processes, { root, web: entryPoint === 'next', entryPoint });
  const { leader, follower } = await cluster.roles();
  // Requests, also those that write the data, must go through Next.js, which starts later than the rest of the node.
  if (entryPoint === 'next') for (const node of cluster.nodes) await cluster.untilPages(node, '/api/v1/cluster');
  const { token, body } = await seed(cluster, leader);
  const load = async (connections: number, seconds: number): Promise<LoadResult> =>
    generator.run({ port: follower.port, connections, seconds, plan: getPlan(cluster, token) });
  return {
    cluster,
    body,
    subject: (name) => ({
      name,
      run: async (connections) => ({ load: await load(connections, options.seconds) }),
      warm: async () => load(16, WARM_UP_SECONDS),
    }),
  };
}

export function expectReads(points: readonly Point[]): readonly Expectation[] {
  const expected = [[READS.next, 8]] as const;
  return points
    .filter(({ connections }) => connections > 1)
    .flatMap(({ connections, ratios }) =>
      expected.map(([name, least]) => {
        const measured = ratios[name]?.median ?? Number.NaN;
        return {
          part: 'http-overhead',
          what: `token reads at ${connections} connections at least ${least} times ${name}`,
          measured,
          met: measured >= least,
        };
      }),
    );
}
