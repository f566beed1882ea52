/** Nodes that come, go, and take the place of others while clients write. */
import { cp } from 'node:fs/promises';
import { afterEach, beforeEach, expect, onTestFailed, test } from 'vitest';
import { expectAllWritten } from '../cluster/convergence.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { RawResponse } from '../cluster/http.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

const EXIT_REMOVED = 6;
/** Writes just before a change, which then meets some in flight. */
const BURST = 10;

let cluster: RealCluster | null = null;

/** Maximum number of characters of a node's output that are shown when a test fails. */
const SHOWN_MAX = 6_000;

beforeEach(() => {
  cluster = null;
  onTestFailed(() => {
    for (const { id, output } of cluster?.nodes ?? []) console.error(`${id} said at last:\n${output.slice(-SHOWN_MAX)}`);
  });
});
afterEach(async () => {
  await cluster?.stop();
});

/** Returns the response to a change once there is a leader to decide on it. */
async function leaderResponse(what: string, change: () => Promise<RawResponse>): Promise<RawResponse> {
  return until(what, async () => {
    const response = await change();
    return response.status === 503 ? null : response;
  });
}

/** Retries a change, as an administrator would, if a leader was just elected or the response was lost. */
async function retryChange(what: string, change: () => Promise<RawResponse>): Promise<void> {
  const { status, text } = await leaderResponse(what, change);
  expect([200, 201], text).toContain(status);
}

async function expectVoters(real: RealCluster, seenBy: NodeProcess, names: readonly string[]): Promise<void> {
  await until(`the voters are ${names.join(', ')}`, async () => (await real.voters(seenBy)).join() === names.toSorted().join());
}

/** Expects the node to exit with the reason, and to refuse to start on its data again. */
async function expectRemoved(node: NodeProcess): Promise<void> {
  const why = new RegExp(`${node.id} was removed from the cluster`);
  expect(await node.ended()).toEqual({ code: EXIT_REMOVED, signal: null });
  expect(node.output).toMatch(why);
  node.start();
  expect(await node.ended()).toEqual({ code: EXIT_REMOVED, signal: null });
  expect(node.output).toMatch(why);
}

async function waitsFor(node: NodeProcess, detail: RegExp): Promise<void> {
  await until(`${node.id} waits: ${String(detail)}`, () =>
    node.logged('joining-waits').some((line) => detail.test(String(line['detail']))),
  );
}

async function lastAudited(real: RealCluster, node: NodeProcess, action: string): Promise<Readonly<Record<string, unknown>> | undefined> {
  const { json } = await real.api(node, `/audit?limit=1&action=${action}`, { headers: { 'x-confman-consistency': 'linearizable' } });
  return (json['items'] as readonly Readonly<Record<string, unknown>>[])[0];
}

test('grows from one node to three and shrinks to one while clients write, and loses and repeats nothing', async () => {
  const real = await RealCluster.prepare({ joining: 2 });
  cluster = real;
  const [n1, n2, n3] = real.nodes as [NodeProcess, NodeProcess, NodeProcess];
  n1.start();
  await real.ready([n1]);
  const load = Load.begin(real, 3);
  load.pauseMs = TRICKLE_MS;

  // Whoever comes first waits for the other: the node, or the administrator.
  n2.start();
  await waitsFor(n2, /n2 is not a member of this cluster yet/);
  await n2.listening();
  expect((await real.api(n2, '/cluster', {})).status).toBe(503);
  await load.burst(BURST);
  await retryChange('n2 is added', async () => real.addMember(n1, n2));
  n3.start({ '--cluster-secret': 'a-secret-of-somewhere-else' });
  await waitsFor(n3, /n3 does not know the secret of this cluster/);
  await n3.kill();
  await expectVoters(real, n1, ['n1', 'n2']);

  await retryChange('n3 is added', async () => real.addMember(n2, n3));
  expect((await leaderResponse('n3 is added once', async () => real.addMember(n1, n3))).status).toBe(200);
  const taken = await leaderResponse('n2 is taken', async () =>
    real.api(n1, '/cluster/members', { method: 'POST', body: { id: 'n2', peer: '127.0.0.1:9', url: 'http://127.0.0.1:9' } }),
  );
  expect([taken.status, taken.code]).toEqual([409, 'member-exists']);
  await until('n3 is awaited', async () => (await real.status(n1)).nodes.some(({ id, state }) => id === 'n3' && state === 'joining'));
  await load.burst(BURST);
  n3.start();
  await expectVoters(real, n1, ['n1', 'n2', 'n3']);
  await real.ready();
  await until('one may be lost', async () => (await real.status(n3)).cluster.canLose === 1);

  // A node that is cut off learns of its removal when it is reachable again.
  const leader = await real.leader();
  const [cut, last] = real.others(leader) as [NodeProcess, NodeProcess];
  await real.lab(cut, { dropPeers: [leader.id, last.id] });
  await load.burst(BURST);
  await retryChange('the one that is cut off is removed', async () => real.removeMember(leader, cut.id));
  await expectVoters(real, leader, [leader.id, last.id]);
  await real.lab(cut, { dropPeers: [] });
  await expectRemoved(cut);

  await load.burst(BURST);
  await retryChange('the leader is removed', async () => real.removeMember(last, leader.id));
  await expectRemoved(leader);
  await expectVoters(real, last, [last.id]);
  const none = await leaderResponse('the last one answers', async () => real.removeMember(last, last.id));
  expect([none.status, none.code]).toEqual([409, 'last-voter']);

  await load.end();
  expect(load.acknowledged).toBeGreaterThan(0);
  await expectAllWritten(real, load, [last]);
});

test.each(['follower', 'leader'])('a %s that is asked for its own removal confirms it', async (role) => {
  const real = await RealCluster.start();
  cluster = real;
  const leader = await real.leader();
  const node = role === 'leader' ? leader : (real.others(leader)[0] as NodeProcess);
  const { status, text } = await real.removeMember(node, node.id);
  expect(status, text).toBe(200);
  await expectRemoved(node);
});

test('replaces a killed and wiped node in one change, and lets its old disk never run again', async () => {
  const real = await RealCluster.start();
  cluster = real;
  const load = Load.begin(real, 3);
  load.pauseMs = TRICKLE_MS;
  const leader = await real.leader();
  const [lost, other] = real.others(leader) as [NodeProcess, NodeProcess];
  const alive = await leaderResponse('it is alive', async () => real.addMember(leader, lost, lost.id));
  expect([alive.status, alive.code]).toEqual([409, 'member-alive']);

  await load.burst(BURST);
  await lost.kill();
  const oldData = `${lost.spec.data}-old`;
  await cp(lost.spec.data, oldData, { recursive: true });
  await lost.wipe();
  const risky = await leaderResponse('the other one is needed', async () => real.removeMember(leader, other.id));
  expect([risky.status, risky.code]).toEqual([409, 'quorum-at-risk']);
  // Started with its usual flags, it may not return under the old identity. Once it is replaced, it joins by itself.
  lost.start();
  await until('it is refused', () => lost.logged('wiped-node').length > 0);
  await load.burst(BURST);
  await retryChange('it is replaced', async () => real.addMember(leader, lost, lost.id));
  await expectVoters(real, leader, ['n1', 'n2', 'n3']);
  await real.ready();
  const [added, removed] = await Promise.all(['member.added', 'member.removed'].map(async (action) => lastAudited(real, leader, action)));
  expect([added?.['version'], added?.['actor'], removed?.['actor']]).toEqual([removed?.['version'], 'admin', 'admin']);

  await lost.terminate();
  await lost.wipe();
  await cp(oldData, lost.spec.data, { recursive: true });
  lost.start();
  await expectRemoved(lost);

  // The replacement is lost with the second disk, and is abandoned.
  await load.burst(BURST);
  await retryChange('the lost one is removed', async () => real.removeMember(leader, lost.id));
  await load.end();
  await expectAllWritten(real, load, [leader, other]);
});
