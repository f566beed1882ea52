/** A follower that is behind the start of the leader's log gets the state itself. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { namespacePath } from '../../lib/contract/api-paths.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { rawRequest, type RawResponse } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { IN_PROCESS, until } from '../../testing/harness/until.ts';

/** Retains little log, so that a node that was down for long needs a snapshot. Old history and audit events are pruned. */
const FLAGS = ['--log-tail-entries', '2', '--checkpoint-interval', '500ms', '--history-keep', '3/1h', '--audit-keep', '1h'];
const NAMESPACE = 'snapshot';
const BATCHES = 8;
const VALUES_PER_BATCH = 4;
const VALUE = 'x'.repeat(100_000);

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start({ flags: FLAGS });
});
afterAll(async () => {
  await cluster.stop();
});

async function writeMuch(node: NodeProcess, round: string): Promise<RawResponse> {
  let last: RawResponse | null = null;
  for (let batch = 0; batch < BATCHES; batch += 1) {
    const operations = Array.from({ length: VALUES_PER_BATCH }, (_, at) => ({
      op: 'put',
      key: `k${at}`,
      value: `${round} ${batch} ${at} ${VALUE}`,
    }));
    last = await cluster.api(node, `${namespacePath(NAMESPACE)}/batch`, { method: 'POST', body: { operations } });
    expect(last.status).toBe(200);
  }
  return last as RawResponse;
}

/** Waits until the leader gives up on the follower. It retains the log for one that has responded recently. */
async function givenUp(leader: NodeProcess, follower: NodeProcess): Promise<void> {
  await until('the leader no longer reaches the follower', async () => {
    return (await cluster.status(leader)).nodes.some(({ id, state }) => id === follower.id && state === 'unreachable');
  });
}

/** The log is compacted after a checkpoint, and a checkpoint is made after writes. */
async function behindTheLog(leader: NodeProcess, index: number): Promise<void> {
  await until('the log of the leader begins after what the follower has', async () => {
    await cluster.put(leader, NAMESPACE, 'later', 'v');
    const row = (await cluster.status(leader)).groups[0]?.members.find(({ node }) => node === leader.id);
    return row !== undefined && row.snapshotIndex > index;
  });
}

test('installs a snapshot in a follower that was away for too long, and lets waiting reads see it', async () => {
  const leader = await cluster.leader();
  const follower = cluster.others(leader)[0] as NodeProcess;
  const early = await cluster.put(leader, NAMESPACE, 'early', 'v');
  expect(
    (await cluster.get(follower, NAMESPACE, 'early', { 'x-confman-min-version': early.token, 'x-confman-max-wait': '20s' })).status,
  ).toBe(200);
  await follower.kill();
  await givenUp(leader, follower);
  // The follower may have entries after `early`, such as the one that raises the command level.
  const missed = await cluster.put(leader, NAMESPACE, 'missed', 'v');
  const last = await writeMuch(leader, 'first');
  await behindTheLog(leader, missed.index);

  follower.start();
  await follower.listening();
  const read = await cluster.getAt(last.token, follower, NAMESPACE, 'k1');
  expect([read.status, String(read.json['value']).slice(0, 10)]).toEqual([200, `first ${BATCHES - 1} 1`.padEnd(10, ' ').slice(0, 10)]);
  expect(await cluster.metric(follower, 'confman_raft_snapshots_installed_total')).toBeGreaterThan(0);
  await until('the leader counts it', async () => (await cluster.metric(leader, 'confman_raft_snapshots_sent_total')) > 0);
  // The snapshot includes the proof of old terms.
  expect((await cluster.get(follower, NAMESPACE, 'early', { 'x-confman-min-version': early.token })).json['value']).toBe('v');
  const wrong = await cluster.get(follower, NAMESPACE, 'early', { 'x-confman-min-version': `99:${early.index}` });
  expect([wrong.status, wrong.code]).toEqual([409, 'version-of-another-history']);

  // It is a full member again: with it, another may go.
  const other = cluster.others(leader, follower)[0] as NodeProcess;
  await other.kill();
  const after = await cluster.put(follower, NAMESPACE, 'after', 'v');
  expect(after.status).toBe(201);
  other.start();
  await cluster.ready();
  await expectEqualContents(cluster.nodes);
});

test('installs a snapshot in a follower whose links were cut, and survives a kill at any point of it', async () => {
  const leader = await cluster.leader();
  const follower = cluster.others(leader)[0] as NodeProcess;
  await cluster.lab(follower, { dropPeers: cluster.others(follower).map(({ id }) => id) });
  const before = await cluster.get(leader, NAMESPACE, 'k0');
  await givenUp(leader, follower);
  const last = await writeMuch(leader, 'second');
  await behindTheLog(leader, before.index);
  // Of another generation than the one before: links, waits and readers that are open now live through the change.
  const waiting = cluster.getAt(last.token, follower, NAMESPACE, 'k0');
  await cluster.lab(follower, { dropPeers: [] });
  const read = await waiting;
  expect([read.status, String(read.json['value']).startsWith('second')]).toEqual([200, true]);

  await follower.kill();
  await givenUp(leader, follower);
  const again = await writeMuch(leader, 'third');
  await behindTheLog(leader, again.index);
  const sent = leader.logged('snapshot-sending').length;
  follower.start();
  await until('a copy is on its way', () => leader.logged('snapshot-sending').length > sent, { ...IN_PROCESS, intervalMs: 1 });
  await follower.kill();
  follower.start();
  await cluster.ready();
  const seen = await cluster.getAt(again.token, follower, NAMESPACE, 'k0');
  expect([seen.status, String(seen.json['value']).startsWith('third')]).toEqual([200, true]);
  await expectEqualContents(cluster.nodes);
});

test.each(['killed', 'frozen'])('a follower that was %s does not claim to be current before it has its snapshot', async (outage) => {
  const leader = await cluster.leader();
  const follower = cluster.others(leader)[0] as NodeProcess;
  await cluster.getAt((await cluster.put(leader, NAMESPACE, outage, 'old')).token, follower, NAMESPACE, outage);
  if (outage === 'killed') await follower.kill();
  else follower.pause();
  await givenUp(leader, follower);
  await writeMuch(leader, outage);
  const missed = await cluster.put(leader, NAMESPACE, outage, 'new');
  await writeMuch(leader, 'filler');
  await behindTheLog(leader, missed.index);

  if (outage === 'killed') follower.start();
  else follower.resume();
  const claims = new Set<string>();
  const hasCaughtUp = async (): Promise<boolean> => {
    const { status } = await rawRequest(`${follower.url}/health/ready`);
    const { json, headers } = await cluster.get(follower, NAMESPACE, outage);
    if (json['value'] === 'old' && /;lag=0\b/.test(String(headers['x-confman-replica']))) claims.add('lag=0');
    if (json['value'] === 'old' && status === 200) claims.add('ready');
    return json['value'] === 'new' && status === 200;
  };
  await until('it has caught up', hasCaughtUp, { timeoutMs: 120_000, intervalMs: 1 });
  expect([...claims]).toEqual([]);
});
