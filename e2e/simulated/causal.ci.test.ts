/** One order over several groups on nodes whose clocks disagree by seconds. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted, type RawResponse } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

/** By the group that leads them, for most of the test: each group has a leader with another clock. */
const PLACEMENTS = [
  { group: 'default', namespace: 'rest', leader: 'n1' },
  { group: 'g1', namespace: 'one', leader: 'n2' },
  { group: 'g2', namespace: 'two', leader: 'n3' },
] as const;

let cluster: RealCluster;

async function lead(group: string, node: string): Promise<void> {
  await until(`${node} leads ${group}`, async () => {
    const { groups } = await cluster.status(cluster.node('n1'));
    if (groups.find(({ id }) => id === group)?.leader === node) return true;
    await cluster.api(cluster.node('n1'), `/cluster/groups/${group}/leader`, { method: 'POST', body: { node } });
    return null;
  });
}

/** A write by somebody who has seen `clock`. */
async function write(by: NodeProcess, namespace: string, message: string, clock: string | null): Promise<RawResponse> {
  const headers = { 'x-confman-max-wait': '20s', 'idempotency-key': message, ...(clock === null ? {} : { 'x-confman-clock': clock }) };
  return accepted(`${message} is acknowledged`, async () => cluster.put(by, namespace, 'k', message, { headers }));
}

function clockOf(response: RawResponse): string {
  const { 'x-confman-clock': clock = '' } = response.headers;
  expect(clock).toMatch(/^\d{13}-[0-9a-f]{4}-n[123]$/);
  return clock;
}

const msOf = (clock: string): number => Number(clock.slice(0, 13));

/** Versions of the last writes, newest first, as the audit of a node has them. */
async function audited(by: NodeProcess, count: number): Promise<readonly string[]> {
  const versions: string[] = [];
  let cursor = '';
  do {
    const page = await cluster.api(by, `/audit?limit=20${cursor}`, { headers: { 'x-confman-consistency': 'linearizable' } });
    expect([page.status, page.text]).toEqual([200, page.text]);
    for (const { version, action } of page.json['items'] as { readonly version: string; readonly action: string }[])
      if (action.startsWith('config.')) versions.push(version);
    const next = page.json['nextCursor'] as string | null;
    cursor = next === null ? '' : `&cursor=${next}`;
  } while (cursor !== '' && versions.length < count);
  return versions.slice(0, count);
}

beforeAll(async () => {
  cluster = await RealCluster.start();
  for (const { group, namespace } of PLACEMENTS.slice(1)) {
    await changeRegistry(cluster, '/groups', 'POST', { id: group });
    await changeRegistry(cluster, '/routes', 'PUT', { prefix: namespace, group });
    await movesEnd(cluster, cluster.node('n1'));
  }
});

afterAll(async () => {
  await cluster?.stop();
});

test('puts a chain of writes over three groups and gateways in its order, the same from every node, with clocks seconds apart', async () => {
  for (const { group, leader } of PLACEMENTS) await lead(group, leader);
  await cluster.lab(cluster.node('n1'), { clockOffsetMs: 5_000 });
  await cluster.lab(cluster.node('n2'), { clockOffsetMs: -5_000 });
  const chain: string[] = [];
  let clock: string | null = null;
  for (let at = 0; at < 45; at += 1) {
    // Each group is written through each gateway, and the clocks are swapped on the way.
    if (at === 20) {
      await cluster.lab(cluster.node('n1'), { clockOffsetMs: -5_000 });
      await cluster.lab(cluster.node('n3'), { clockOffsetMs: 5_000 });
    }
    const placement = PLACEMENTS[(at * 2 + Math.floor(at / 3)) % PLACEMENTS.length] ?? PLACEMENTS[0];
    const by = cluster.nodes[at % 3] as NodeProcess;
    const response = await write(by, placement.namespace, `chain ${at}`, clock);
    const next = clockOf(response);
    if (clock !== null) expect(next > clock).toBe(true);
    clock = next;
    chain.push(String(response.json['version']));
  }
  expect(new Set(chain.map((version) => version.split('=')[0])).size).toBeGreaterThan(2);
  for (const node of cluster.nodes) expect(await audited(node, chain.length)).toEqual(chain.toReversed());
});

test('does not follow a node whose clock is an hour ahead', async () => {
  const [n1, n2, n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  for (const node of cluster.nodes) await cluster.lab(node, { clockOffsetMs: 0 });
  // A log adopts the timestamps of its own leader, so this node must not lead a group.
  for (const { group } of PLACEMENTS) await lead(group, 'n1');
  const ignored = await cluster.metric(n1, 'confman_clock_ignored_total');
  await cluster.lab(n3, { clockOffsetMs: 3_600_000 });
  await until('its clock was ignored', async () => (await cluster.metric(n1, 'confman_clock_ignored_total')) > ignored);
  for (const [at, by] of [n3, n1, n2, n3].entries()) {
    const response = await write(by, 'one', `ahead ${at}`, null);
    // Seconds at most: what the clocks of the test before have left.
    expect(msOf(clockOf(response))).toBeLessThan(Date.now() + 60_000);
  }
  const far = `${Date.now() + 3_600_000}-0000-n3`;
  const withClock = await write(n2, 'two', 'far ahead', far);
  expect(withClock.headers['x-confman-clock-status']).toBe('ignored');
  expect(msOf(clockOf(withClock))).toBeLessThan(Date.now() + 60_000);
  await cluster.lab(n3, { clockOffsetMs: 0 });
});

test('rises over a restart with a clock that has stepped back, in whatever group the next write is', async () => {
  const [n1, n2] = cluster.nodes as [NodeProcess, NodeProcess];
  await lead('default', 'n1');
  await lead('g1', 'n1');
  await cluster.lab(n1, { clockOffsetMs: 20_000 });
  const before = clockOf(await write(n2, 'one', 'before', null));
  expect(before.endsWith('-n1')).toBe(true);
  expect(msOf(before)).toBeGreaterThan(Date.now() + 10_000);
  await n1.kill();
  // With the clock of the machine again, seconds behind what it has stamped.
  n1.start();
  await cluster.ready();
  await lead('g2', 'n1');
  const after = clockOf(await write(n2, 'two', 'after', null));
  expect(after.endsWith('-n1')).toBe(true);
  expect(after > before).toBe(true);
});
