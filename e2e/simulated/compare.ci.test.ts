/** Replicas compare what they hold, and say so when it differs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Database } from '../../server/libraries/sqlite/driver.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Load } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

let cluster: RealCluster;
/** The nodes that stay in service when one differs from them. */
let others: readonly NodeProcess[];
beforeAll(async () => {
  cluster = await RealCluster.start({ flags: ['--compare-interval', '1s'] });
});
afterAll(async () => {
  await cluster.stop();
});

/** Changes the author of stored data, which no checksum of a value or a page detects. */
function alter(node: NodeProcess): void {
  const dir = join(node.spec.data, 'state');
  const [pointer = ''] = readFileSync(join(dir, 'state-default.json'), 'utf8').split('\n');
  const { generation } = JSON.parse(pointer) as { readonly generation: number };
  const database = new Database(join(dir, `state-default-${generation}.db`));
  try {
    expect(database.prepare("UPDATE audit SET actor = 'nobody' WHERE id = (SELECT max(id) FROM audit)").run().changes).toBe(1);
  } finally {
    database.close();
  }
}

describe('replicas', () => {
  test('are compared at one applied index while writes go on, and one that differs from the majority goes out of service for good', async () => {
    const load = Load.begin(cluster, 3);
    load.pauseMs = 50;
    const { nodes } = cluster;
    await until('all three are found equal under load', () =>
      nodes.every((node) => node.logged('states-equal').some((line) => String(line['nodes']) === 'n1,n2,n3')),
    );
    await load.end();
    expect(load.violations).toEqual([]);

    const [odd] = cluster.others(await cluster.leader()) as [NodeProcess];
    await odd.terminate();
    alter(odd);
    odd.start();
    others = cluster.others(odd);
    await until('the others know it', () =>
      others.every((node) => node.logged('states-differ').some(({ odd: who }) => String(who) === odd.id)),
    );
    for (let start = 0; start < 2; start += 1) {
      const reasons = await until(`${odd.id} is out of service`, async () => {
        const { cluster: status } = await cluster.status(others[0] as NodeProcess);
        const found = status.reasons.filter(({ code, node }) => code === 'replica-quarantined' && node === odd.id);
        return found.length > 0 ? found : null;
      });
      expect(reasons[0]?.text).toContain('is not that of the majority');
      await until('it serves nothing', async () => (await cluster.api(odd, '/namespaces')).code === 'node-not-ready');
      // It stays so when it is started again.
      if (start > 0) break;
      await odd.terminate();
      odd.start();
    }
    await cluster.ready(others);
  });

  test('raise an alarm that stays, on every node, when no majority can tell which is wrong', async () => {
    for (const node of others)
      await until(`${node.id} is equal to the other one`, async () => (await cluster.metric(node, 'confman_state_differs')) === 0);
    const [right, wrong] = others as [NodeProcess, NodeProcess];
    await cluster.put(right, 'compare', 'a', 'v');
    await wrong.terminate();
    alter(wrong);
    wrong.start();
    await cluster.ready(others);
    for (const node of others) {
      const reason = await until(`${node.id} shows the alarm`, async () =>
        (await cluster.status(node)).cluster.reasons.find(({ code }) => code === 'replicas-differ'),
      );
      expect([reason.text, reason.help]).toEqual([expect.stringMatching(/^CRITICAL/), expect.stringContaining('backup')]);
      // The alarm on the page may be that of the other one.
      await until(`${node.id} counts it`, async () => (await cluster.metric(node, 'confman_state_differs')) === 1);
      expect((await cluster.get(node, 'compare', 'a')).status).toBe(200);
    }
    expect(await cluster.metric(await cluster.leader(others), 'confman_state_comparisons_total')).toBeGreaterThan(0);
  });
});
