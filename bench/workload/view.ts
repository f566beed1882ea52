/** Reads from a subscribed view, compared with HTTP reads by the same client. */
import { createNodeClient } from '../../lib/client/node/index.ts';
import { NAMESPACE_KEYS, paddedNumber } from '../load/plan.ts';
import { VALUE } from '../payload.ts';
import { ratioOf, type Spread, spreadOf } from '../stats.ts';
import type { ConfmanCluster } from '../subjects/confman.ts';

/** Passes over the namespace in each round. */
const PASSES = { http: 5, view: 5_000 } as const;

/** Mean time of one read. */
export interface ViewReads {
  readonly viewUs: Spread;
  readonly httpUs: Spread;
  readonly ratio: Spread;
}

export async function measureView(cluster: ConfmanCluster, rounds: number): Promise<ViewReads> {
  const { follower } = await cluster.roles();
  const node = createNodeClient({ endpoints: [`http://127.0.0.1:${follower.port}`], key: cluster.adminKey });
  const { client } = node;
  const namespace = `bench/${paddedNumber(0)}`;
  const keys = Array.from({ length: NAMESPACE_KEYS }, (_, n) => paddedNumber(n));
  const view = await client.subscribe(namespace);
  const check = (value: unknown): void => {
    if (typeof value !== 'string' || value.length !== VALUE.length) throw new Error('a read did not return the stored value');
  };
  const timed = async (passes: number, pass: () => unknown): Promise<number[]> => {
    const times: number[] = [];
    for (let round = 0; round <= rounds; round += 1) {
      const startedMs = performance.now();
      for (let done = 0; done < passes; done += 1) await pass();
      times.push(((performance.now() - startedMs) * 1_000) / (passes * keys.length));
    }
    // The first round is the warm-up.
    return times.slice(1);
  };
  try {
    const http = await timed(PASSES.http, async () => {
      for (const key of keys) check((await client.config.get(namespace, key)).data.value);
    });
    const local = await timed(PASSES.view, () => {
      for (const key of keys) check(view.get(key));
    });
    return { viewUs: spreadOf(local), httpUs: spreadOf(http), ratio: ratioOf(http, local) };
  } finally {
    view.close();
    await node.close();
  }
}
