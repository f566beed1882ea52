/** A burst of requests on new and on established connections, while 64 other connections keep the node busy. */
import { setTimeout as pause } from 'node:timers/promises';
import { Connection } from '../load/connection.ts';
import { requestFor } from '../load/plan.ts';
import type { Context } from '../parts/context.ts';
import { ratioOf, type Spread, spreadOf } from '../stats.ts';
import { POINT_READS, planOf } from './scenarios.ts';
import type { ConfmanStores } from './stores.ts';

const BURST = 200;
const LOAD_SECONDS = 3;
const PAUSE_MS = 200;

/** Time until the last response of a burst. */
export interface NewConnections {
  readonly newMs: Spread;
  readonly establishedMs: Spread;
  readonly ratio: Spread;
}

export async function measureNewConnections(
  { generator }: Pick<Context, 'generator'>,
  { cluster, byKey }: ConfmanStores,
): Promise<NewConnections> {
  const { port } = (await cluster.roles()).follower;
  const plan = planOf(byKey, POINT_READS);
  const connections: Connection[] = [];
  const burst = async (): Promise<number> => {
    await pause(PAUSE_MS);
    const startedMs = performance.now();
    await Promise.all(
      Array.from({ length: BURST }, async (_, n) => {
        connections[n] ??= await Connection.open(port);
        const { status } = await connections[n].send(requestFor(plan, port, { n, serial: n, token: plan.token }));
        if (status !== 200) throw new Error(`a read returned ${status}`);
      }),
    );
    return performance.now() - startedMs;
  };
  const [fresh, established]: [number[], number[]] = [[], []];
  const lastStartMs = performance.now() + (LOAD_SECONDS - 1) * 1_000;
  const busy = generator.run({ port, connections: POINT_READS.connections, seconds: LOAD_SECONDS, plan });
  while (performance.now() < lastStartMs) {
    fresh.push(await burst());
    established.push(await burst());
    for (const connection of connections.splice(0)) connection.close();
  }
  await busy;
  return { newMs: spreadOf(fresh), establishedMs: spreadOf(established), ratio: ratioOf(fresh, established) };
}
