/** Members that come, go and get new disks in a cluster of several groups, some of which are on chosen nodes only. */
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { addressesOf, prepare } from '../cluster/advice.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';

const EXIT_REMOVED = 6;
const EVERYWHERE = ['orders', 'payments', 'stock'];
/** Each group stores the namespace of the same name. */
const CHOSEN = { trio: ['n1', 'n2', 'n3'], pair: ['n1', 'n4'], single: ['n3'] } as const;
type Chosen = keyof typeof CHOSEN;

let cluster: RealCluster;

const node = (id: string): NodeProcess => cluster.node(id);

beforeAll(async () => {
  cluster = await RealCluster.prepare({ nodes: 4, joining: 1 });
});
afterAll(async () => {
  await cluster?.stop();
});

/** Every group that is on all nodes has a leader, and these nodes as voters that have applied all of it. */
async function expectCaughtUp(seenBy: NodeProcess, voters: readonly string[]): Promise<void> {
  await vi.waitFor(async () => {
    const groups = (await cluster.status(seenBy)).groups.filter(({ id }) => !(id in CHOSEN));
    expect(groups.map(({ id }) => id)).toEqual(['default', ...EVERYWHERE]);
    for (const { leader, commitIndex, members } of groups) {
      expect(leader).not.toBeNull();
      expect(members.filter(({ voter }) => voter).map((row) => row.node)).toEqual(voters);
      expect(members.every(({ appliedIndex }) => appliedIndex === commitIndex)).toBe(true);
    }
  });
}

test('groups are kept when all nodes are killed at once, and follow a node that joins', async () => {
  const founders = ['n1', 'n2', 'n3'].map(node);
  for (const each of founders) each.start();
  await cluster.ready(founders);
  for (const id of EVERYWHERE) await changeRegistry(cluster, '/groups', 'POST', { id });
  await expectCaughtUp(node('n3'), ['n1', 'n2', 'n3']);
  await Promise.all(founders.map(async (each) => each.kill()));
  for (const each of founders) each.start();
  await cluster.ready(founders);
  await expectCaughtUp(node('n1'), ['n1', 'n2', 'n3']);
  node('n4').start();
  await accepted('n4 is added', async () => cluster.addMember(node('n1'), node('n4')));
  await expectCaughtUp(node('n2'), ['n1', 'n2', 'n3', 'n4']);
  await cluster.ready();
  expect(await cluster.voters(node('n4'))).toEqual(['n1', 'n2', 'n3', 'n4']);
});

describe('with groups on chosen nodes, a cluster', () => {
  beforeAll(async () => {
    for (const [id, members] of Object.entries(CHOSEN)) {
      await changeRegistry(cluster, '/groups', 'POST', { id, members });
      await changeRegistry(cluster, '/routes', 'PUT', { prefix: id, group: id });
      await movesEnd(cluster, node('n1'));
    }
  });

  async function write(group: Chosen, value: string, by: NodeProcess): Promise<void> {
    await accepted(`${group} takes ${value}`, async () =>
      cluster.put(by, group, 'key', value, { headers: { 'x-confman-max-wait': '10s' } }),
    );
  }

  async function expectRead(group: Chosen, value: string, by: NodeProcess): Promise<void> {
    const { status, json, text } = await cluster.get(by, group, 'key', {
      'x-confman-consistency': 'linearizable',
      'x-confman-max-wait': '20s',
    });
    expect([status, json['value'], text]).toEqual([200, value, text]);
  }

  async function votersAre(group: Chosen, names: readonly string[], seenBy: NodeProcess): Promise<void> {
    await vi.waitFor(async () => {
      const { groups } = await cluster.status(seenBy);
      const voters = groups.find(({ id }) => id === group)?.members.filter(({ voter }) => voter) ?? [];
      expect(voters.map((row) => row.node).toSorted()).toEqual(names);
    });
  }

  test('keeps a node that has the only replica of a group, and says which', async () => {
    await write('single', 'kept', node('n1'));
    const refused = await cluster.removeMember(node('n2'), 'n3');
    expect([refused.status, refused.code]).toEqual([409, 'last-voter']);
    expect(refused.text).toContain('the only replica of the group single');
    const successor = { id: 'n5', peer: '127.0.0.1:9', url: 'http://127.0.0.1:9', replaces: 'n3' };
    const replaced = await cluster.api(node('n1'), '/cluster/members', { method: 'POST', body: successor });
    expect([replaced.status, replaced.code]).toEqual([409, 'quorum-at-risk']);
    expect(await cluster.voters(node('n1'))).toEqual(['n1', 'n2', 'n3', 'n4']);
    await expectRead('single', 'kept', node('n4'));
    // The node rejoins the groups that it had left before the refusal.
    await votersAre('trio', CHOSEN.trio, node('n1'));
  });

  test('gives a group a member with a new disk back', async () => {
    await write('trio', 'before', node('n4'));
    await node('n2').kill();
    await node('n2').wipe();
    await accepted('n2 is replaced', async () => cluster.addMember(node('n1'), node('n2'), 'n2'));
    node('n2').start();
    await cluster.ready();
    await votersAre('trio', CHOSEN.trio, node('n1'));
    await write('trio', 'after', node('n4'));
    await expectRead('trio', 'after', node('n2'));
    await expectCaughtUp(node('n1'), ['n1', 'n2', 'n3', 'n4']);
    expect(await cluster.voters(node('n1'))).toEqual(['n1', 'n2', 'n3', 'n4']);
  });

  test('removes a node from all groups, even from a group of two that the contacted node has no replica of, which still takes writes', async () => {
    await write('pair', 'before', node('n2'));
    await accepted('n4 is removed', async () => cluster.removeMember(node('n2'), 'n4'));
    expect(await node('n4').ended()).toEqual({ code: EXIT_REMOVED, signal: null });
    await expectRead('pair', 'before', node('n3'));
    await write('pair', 'after', node('n2'));
    await votersAre('pair', ['n1'], node('n1'));
    await expectCaughtUp(node('n3'), ['n1', 'n2', 'n3']);
  });
});

test.each(['runs', 'is dead'])('a successor takes the place of a node that %s in a group on chosen nodes', async (state) => {
  const { cluster: real, nodes, run, cleared } = await prepare({ nodes: 4, joining: 1 });
  const [n1, n2, n3, n4] = nodes;
  for (const each of [n1, n2, n3]) each.start();
  await cleared();
  await run(n1, 'groups', 'create', 'trio', '--nodes', 'n1,n2,n3');
  await run(n1, 'routes', 'set', 'trio', 'trio');
  await movesEnd(real, n1);
  await run(n1, 'put', 'trio', 'key', 'before');
  if (state === 'is dead') await n2.kill();
  await run(n1, 'members', 'replace', 'n2', '--by', 'n4', ...addressesOf(n4), '--yes');
  n4.start();
  await vi.waitFor(async () => {
    const { groups, cluster: whole } = await real.status(n1);
    const voters = groups.map(({ members }) => members.flatMap((row) => (row.voter ? row.node : [])).join());
    expect([...voters, whole.canLose]).toEqual(['n1,n3,n4', 'n1,n3,n4', 1]);
  });
  expect((await real.api(n4, '/cluster/registry')).json['groups']).toMatchObject([{}, { id: 'trio', members: ['n1', 'n3', 'n4'] }]);
  await n3.kill();
  await run(n4, 'put', 'trio', 'other', 'after');
  expect(await run(n4, 'get', 'trio', 'key')).toContain('before');
});
